package vaultsnapshot.cli;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.nio.channels.ClosedByInterruptException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import vaultsnapshot.cli.selection.KmsKeyChange;
import vaultsnapshot.cli.selection.OlderSnapshots;
import vaultsnapshot.cli.selection.SnapshotFile;
import vaultsnapshot.cli.selection.SnapshotSelector;
import vaultsnapshot.cli.selection.SnapshotUnsealer;
import vaultsnapshot.cli.selection.TemporarySnapshot;
import vaultsnapshot.cli.terminal.CommandContext;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.core.vault.VaultClient;
import vaultsnapshot.core.vault.discovery.SealStatus;
import vaultsnapshot.recovery.contents.OpenSnapshot;
import vaultsnapshot.recovery.contents.SealedSnapshot;
import vaultsnapshot.recovery.recover.Advice;
import vaultsnapshot.recovery.recover.Recovery;
import vaultsnapshot.recovery.recover.RecoveryRequest;
import vaultsnapshot.recovery.recover.Selection;

/** Writes secrets, keys, CAs and policies from a snapshot back to Vault. */
@Command(
    name = "recover",
    mixinStandardHelpOptions = true,
    abbreviateSynopsis = true,
    header = "Bring secrets, keys, policies or engines back from a snapshot.",
    description =
        "Asks before it writes. You need VAULT_ADDR, a token, and the snapshot's unseal keys. --whole needs today's keys. See docs/recover.md.")
final class RecoverCommand implements Callable<Integer> {
  private final CommandContext context;

  @Mixin private final SnapshotOption snapshot = new SnapshotOption();

  @Parameters(
      paramLabel = "PATH",
      arity = "1..*",
      converter = SecretPath.class,
      description = {
        "secret/app/db          a secret",
        "secret/app/            a folder, or an engine",
        "transit/keys/payments  a transit key",
        "pki/                   CAs, roles and settings",
        "sys/policies/acl/apps  a policy",
        "auth/userpass/         a whole login method"
      })
  private List<String> paths = List.of();

  @Option(
      names = "--exclude",
      paramLabel = "PATH",
      converter = SecretPath.class,
      description = "Leave out this path. You can repeat this option.")
  private List<String> excluded = List.of();

  @Option(
      names = "--to",
      paramLabel = "PATH",
      converter = SecretPath.class,
      description = "Write to this path instead of the old one.")
  private Optional<String> target = Optional.empty();

  @Option(
      names = "--secret-version",
      paramLabel = "NUMBER",
      description = "Recover this version instead of the newest.")
  private Optional<Long> version = Optional.empty();

  @Option(names = "--overwrite", description = "Also replace values that Vault would lose.")
  private boolean overwrite;

  @Option(names = "--whole", description = "Recover all of a disabled engine, with a pause.")
  private boolean whole;

  @Mixin private final WholeMounts wholeMounts;

  /** With {@code --whole}, these open all snapshots. */
  private Optional<OpenSnapshot> presentKeys = Optional.empty();

  private final SnapshotUnsealer unsealer;

  /** When the last snapshot was taken. */
  private Instant takenAt = Instant.EPOCH;

  /** Whether everything that was found came back. */
  private boolean complete = true;

  RecoverCommand(CommandContext context) {
    this.context = context;
    this.unsealer = new SnapshotUnsealer(context);
    this.wholeMounts = new WholeMounts(context, unsealer);
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (version.isPresent() && (paths.size() > 1 || paths.getFirst().endsWith("/"))) {
      throw new InvalidInputException(
          "--secret-version", "needs the path of one secret, but this is a folder");
    }
    if (target.isPresent() && paths.size() > 1) {
      throw new InvalidInputException("--to", "needs a single PATH");
    }
    List<Selection> selections = paths.stream().map(path -> Selection.of(path, target)).toList();
    List<Selection> exclusions =
        excluded.stream().map(path -> Selection.of(path, Optional.empty())).toList();
    if (!exclusions.stream()
        .allMatch(part -> selections.stream().anyMatch(all -> all.contains(part)))) {
      throw new InvalidInputException(
          "--exclude", "needs a whole path that begins with a PATH, such as secret/app/web");
    }
    try (VaultClient vault = ClusterLogin.connect(context)) {
      SealStatus cluster = vault.system().sealStatus(vault.addresses().getFirst());
      RecoveryRequest request =
          new RecoveryRequest(
              vault.data(ClusterLogin.token(context), context.namespace()),
              selections,
              exclusions,
              version,
              overwrite,
              whole);
      request.checkToken();
      if (whole) {
        presentKeys = Optional.of(wholeMounts.presentKeys(vault));
      }
      return recover(request, cluster, vault) ? ExitCode.SUCCESS : ExitCode.FAILED;
    } finally {
      presentKeys.ifPresent(OpenSnapshot::close);
      unsealer.close();
    }
  }

  /** Returns whether everything came back. */
  private boolean recover(RecoveryRequest request, SealStatus cluster, VaultClient vault)
      throws IOException, InterruptedException {
    List<Selection> absent;
    String location;
    try (TemporarySnapshot file = TemporarySnapshot.fetch(context, snapshot.argument())) {
      location = file.location();
      SealedSnapshot sealed = file.read();
      Optional<Advice> advice =
          file.isFrom(cluster.clusterId()) ? request.adviceFor(sealed.takenAt()) : Optional.empty();
      if (advice.isPresent()) {
        context.print(paths.getFirst() + ": " + advice.get().text());
        return advice.get().isUnchanged();
      }
      try (OpenSnapshot opened = unseal(file, sealed)) {
        describeOtherCluster(opened, cluster, vault.addresses().getFirst())
            .ifPresent(context::print);
        Recovery recovery = recover(request, file, opened, vault);
        recovery.absent().values().forEach(context::note);
        absent = List.copyOf(recovery.absent().keySet());
        if (!absent.isEmpty() && context.namespace().isEmpty() && !opened.namespaces().isEmpty()) {
          context.note(
              "For a path in a namespace, set VAULT_NAMESPACE, and omit the namespace from the path.");
        }
      }
    }
    return (absent.isEmpty() || searchOlder(request.with(absent), location, vault)) && complete;
  }

  /** Asks for the unseal keys only once, unless the cluster was rekeyed between the snapshots. */
  private OpenSnapshot unseal(TemporarySnapshot file, SealedSnapshot sealed)
      throws IOException, InterruptedException {
    takenAt = sealed.takenAt();
    if (presentKeys.isPresent()) {
      return unsealer.unsealWith(sealed, presentKeys.get());
    }
    Optional<String> otherKey = KmsKeyChange.describe(context, file.location(), sealed.seal());
    if (otherKey.isPresent() && !isConfirmed(otherKey.get() + "\nUse this snapshot? [y/N]")) {
      throw new ExplainedException("The snapshot wasn't used. Choose another one with --snapshot.");
    }
    return unsealer.unseal(sealed, "unseal key");
  }

  /**
   * Searches older snapshots if the user wants that. A chosen file or snapshot has none.
   *
   * @return whether they have all paths
   */
  private boolean searchOlder(RecoveryRequest request, String location, VaultClient vault)
      throws IOException, InterruptedException {
    if (SnapshotFile.find(snapshot.argument()).isPresent()
        || SnapshotSelector.until(snapshot.argument()).isEmpty()) {
      return false;
    }
    OlderSnapshots older = OlderSnapshots.before(context, location);
    if (older.isEmpty()
        || !isConfirmed("Search %s, the newest first? [y/N]".formatted(older.describe()))) {
      return false;
    }
    List<Selection> absent = new ArrayList<>(request.selections());
    older.search(key -> {
      absent.retainAll(recoverFromOlder(request.with(List.copyOf(absent)), key, vault));
      return absent.isEmpty();
    });
    for (Selection each : absent) {
      String hint = each.path().matches("[^/]+/?") ? ". For a login method, begin with auth/." : "";
      context.note("None of the searched snapshots has " + each.path() + hint);
    }
    return absent.isEmpty();
  }

  /** Returns the paths that the snapshot doesn't have. Names it if it can't be read. */
  private List<Selection> recoverFromOlder(RecoveryRequest request, String key, VaultClient vault)
      throws IOException, InterruptedException {
    boolean read = false;
    try (TemporarySnapshot file = TemporarySnapshot.fetch(context, key);
        OpenSnapshot opened = unseal(file, file.read())) {
      read = true;
      return List.copyOf(recover(request, file, opened, vault).absent().keySet());
    } catch (ExplainedException failure) {
      if (read) {
        throw failure;
      }
      context.note("Not searched: %s: %s".formatted(key, failure.getMessage()));
      return request.selections();
    }
  }

  /** Shows what will change, and writes it if the user confirms that. */
  private Recovery recover(
      RecoveryRequest request, TemporarySnapshot file, OpenSnapshot opened, VaultClient vault)
      throws IOException, InterruptedException {
    Recovery recovery =
        request.compare(
            opened.namespace(context.namespace()), file.count("Comparing", Optional.empty()));
    file.endCount();
    if (!recovery.isEmpty()) {
      write(recovery, file, vault.addresses().getFirst());
    }
    if (!recovery.wholeMounts().isEmpty()) {
      complete &= wholeMounts.recover(vault, opened, takenAt, recovery.wholeMounts());
    }
    return recovery;
  }

  private void write(Recovery recovery, TemporarySnapshot file, URI address)
      throws IOException, InterruptedException {

    context.print("Compared with the snapshot of %s:".formatted(takenAt));
    context.print(recovery.describe());
    if (recovery.size() > 0) {
      if (!recovery.unrecovered().isEmpty()) {
        context.print(recovery.unrecovered().describe());
      }
      if (!isConfirmed("Write %s to %s? [y/N]".formatted(recovery.subject(), address))) {
        context.print("Nothing was changed.");
        complete = false;
        return;
      }
      try {
        String result = recovery.write(file.count("Writing", Optional.of(recovery.size())));
        file.endCount();
        context.print(result);
      } catch (InterruptedException | ClosedByInterruptException interrupted) {
        file.endCount();
        throw new InterruptedException("Interrupted. " + recovery.describeRest());
      }
    }
    if (!recovery.unrecovered().isEmpty()) {
      context.note((recovery.unrecovered().describe() + "\n" + recovery.describeRest()).strip());
      complete = false;
    }
  }

  private boolean isConfirmed(String question) throws IOException, InterruptedException {
    return context.ask(question + "\n", "yes or no").matches("(?i)y|yes");
  }

  /**
   * Returns a warning if the snapshot comes from another cluster. This is right after a rebuild,
   * but wrong if the variables of two clusters are mixed up.
   */
  private static Optional<String> describeOtherCluster(
      OpenSnapshot snapshot, SealStatus live, URI address) throws IOException {
    String liveId = live.clusterId().orElse("");
    return snapshot
        .cluster()
        .filter(cluster -> !liveId.isEmpty() && !id(cluster).equals(liveId))
        .map(cluster ->
            """
            The snapshot comes from another cluster:
              Snapshot: ID %s, name '%s'
              Vault:    ID %s, name '%s', address %s
            If you haven't rebuilt the cluster, check VAULT_ADDR and the snapshot.\
            """
                .formatted(
                    id(cluster),
                    Printable.line(cluster.get("name").getAsString()),
                    liveId,
                    live.clusterName(),
                    address));
  }

  private static String id(JsonObject cluster) {
    return cluster.get("id").getAsString();
  }
}
