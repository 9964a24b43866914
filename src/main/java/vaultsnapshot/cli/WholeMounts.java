package vaultsnapshot.cli;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import picocli.CommandLine.Option;
import vaultsnapshot.cli.selection.SnapshotUnsealer;
import vaultsnapshot.cli.terminal.CommandContext;
import vaultsnapshot.cli.terminal.Deadlines;
import vaultsnapshot.core.stream.StagedFile;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.core.vault.DataApi;
import vaultsnapshot.core.vault.VaultClient;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.recovery.contents.Mount;
import vaultsnapshot.recovery.contents.OpenSnapshot;
import vaultsnapshot.recovery.contents.rewrite.MountMerge;
import vaultsnapshot.recovery.recover.PausedRestore;
import vaultsnapshot.recovery.recover.RestoredMount;
import vaultsnapshot.recovery.restore.Restore;
import vaultsnapshot.recovery.restore.TargetCluster;

/**
 * The options, the question and the messages for engines and login methods that come back as a
 * whole.
 */
final class WholeMounts {

  private final CommandContext context;
  private final SnapshotUnsealer unsealer;

  @Option(
      names = "--confirm",
      paramLabel = "HOST",
      description = "Confirm the pause with the cluster's host name.")
  private Optional<String> confirmed = Optional.empty();

  @Option(
      names = "--allow-lost-writes",
      description = "Go on although writes during the pause are lost.")
  private boolean mayLoseWrites;

  WholeMounts(CommandContext context, SnapshotUnsealer unsealer) {
    this.context = context;
    this.unsealer = unsealer;
  }

  /**
   * Returns the cluster's present keys, which also open its snapshots from before a rekey. The
   * caller closes the result, and can't read its data.
   */
  OpenSnapshot presentKeys(VaultClient vault) throws IOException, InterruptedException {
    try (StagedFile fresh = StagedFile.createIn(context.temporaryFolder())) {
      return PresentData.open(context, logIn(vault), fresh, unsealer);
    }
  }

  private VaultSession logIn(VaultClient client) throws IOException, InterruptedException {
    return ClusterLogin.logIn(context, client.until(Deadlines.transfer()));
  }

  /** Asks, and brings the mounts back. Returns whether all of them work. */
  boolean recover(VaultClient vault, OpenSnapshot older, Instant takenAt, List<Mount> mounts)
      throws IOException, InterruptedException {
    String namespace = context.namespace();
    VaultSession cluster = logIn(vault);
    TargetCluster target = TargetCluster.read(cluster);
    PausedRestore restore =
        new PausedRestore(
            cluster, target, context.temporaryFolder(), mayLoseWrites, context::print);
    try (StagedFile fresh = StagedFile.createIn(context.temporaryFolder());
        OpenSnapshot present = PresentData.open(context, cluster, fresh, unsealer)) {
      MountMerge merge = new MountMerge(present, older, namespace, mounts);
      RestoredMount.requirePlugins(target.plugins(), mounts);
      printPlan(takenAt, mounts);
      HostConfirmation.require(context, target, confirmed, "pause this cluster", Optional.empty());
      run(restore, merge, present, target.address());
    }
    context.print("The data is back. Checking that it works.");
    DataApi api = logIn(vault).data(namespace);
    List<String> problems = new ArrayList<>();
    for (Mount mount : mounts) {
      problems.addAll(RestoredMount.activate(api, mount));
      context.print("Recovered %s.".formatted(name(mount)));
    }
    problems.stream().map(Printable::line).forEach(context::note);
    return problems.isEmpty();
  }

  /** Several namespaces can have the same path. */
  private String name(Mount mount) {
    return Printable.line((context.namespace() + "/" + mount.path()).replaceFirst("^/", ""));
  }

  private void printPlan(Instant takenAt, List<Mount> mounts) {
    String names =
        mounts.stream()
            .map(mount -> Printable.line("  %s (%s)".formatted(name(mount), mount.type())))
            .collect(Collectors.joining("\n"));
    String plan =
        """
        These come back as a whole, as they were at %s:
        %s
        Use the last snapshot before they were disabled. Users, SecretIDs and certificates that were deleted or revoked after it work again.
        Leases, tokens and rate limits that Vault deleted with them don't come back. All other data stays.
        The cluster pauses, and its clients get errors: for seconds, or for minutes if it has gigabytes of data. Avoid the time of a scheduled backup, which would contain the pause.
        Vault lets one request from each address pass the pause. If one writes, the command takes another snapshot. Only a write in the last moment before the restore is lost unnoticed.\
        """
            .formatted(takenAt, names);
    context.print(plan);
    if (mounts.stream().anyMatch(mount -> mount.type().equals("database"))) {
      context.print(
          "If a database's root password was changed since then, the engine can't log in until you set it again. Static roles show their old passwords until you rotate them.");
    }
  }

  private void run(PausedRestore restore, MountMerge merge, OpenSnapshot present, URI node)
      throws IOException, InterruptedException {
    Path backup = PresentData.createFile(context);

    try {
      restore.run(merge, present, backup);
    } catch (IOException | InterruptedException failure) {
      context.note(restore.effect().message());
      throw failure;
    } finally {
      if (restore.effect() == Restore.Effect.UNCHANGED) {
        Files.delete(backup);
      } else {
        context.print(
            "To go back, and lose all later writes, run: VAULT_ADDR=%s vault-snapshot restore %s"
                .formatted(
                    Printable.shellWord(node.toString()), Printable.shellWord(backup.toString())));
      }
    }
  }
}
