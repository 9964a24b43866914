package vaultsnapshot.cli.recover;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import vaultsnapshot.cli.options.ClusterLogin;
import vaultsnapshot.cli.options.SecretPath;
import vaultsnapshot.cli.options.SnapshotOption;
import vaultsnapshot.cli.terminal.CommandContext;
import vaultsnapshot.cli.terminal.ExitCode;
import vaultsnapshot.cli.terminal.ScriptInput;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.core.vault.VaultClient;
import vaultsnapshot.core.vault.discovery.SealStatus;
import vaultsnapshot.core.vault.http.RateLimitWait;
import vaultsnapshot.recovery.cluster.ClientPause;
import vaultsnapshot.recovery.recover.online.RecoveryRequest;
import vaultsnapshot.recovery.recover.online.Selection;
import vaultsnapshot.recovery.snapshot.unseal.SnapshotUnsealer;

/** Writes secrets, keys, CAs and policies from a snapshot back to Vault. */
@Command(
    name = "recover",
    mixinStandardHelpOptions = true,
    abbreviateSynopsis = true,
    header = "Bring secrets, roles, users or engines back from a snapshot.",
    description =
        "Asks before it writes. You need VAULT_ADDR, a token, and the snapshot's unseal keys. --whole needs today's keys. See docs/recover.md.")
public final class RecoverCommand implements Callable<Integer> {
  /** The command's own requests can exceed the cluster's rate limit quotas. */
  private static final Duration QUOTA_WAIT = Duration.ofMinutes(1);

  private final CommandContext context;

  @Mixin private final SnapshotOption snapshot = new SnapshotOption();

  @Parameters(
      paramLabel = "PATH",
      arity = "0..*",
      description = "An item, a folder or an engine, as 'diff' prints it.")
  private List<String> paths = List.of();

  @Option(
      names = "--paths",
      paramLabel = "FILE",
      description = "Take the paths from a file with lines of 'diff'.")
  private Optional<Path> pathFile = Optional.empty();

  @Option(
      names = "--old-credentials",
      description = "Also bring back the passwords and keys of PATH.")
  private boolean oldCredentials;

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

  @Option(names = "--dry-run", description = "Show the plan, and change nothing.")
  private boolean dryRun;

  @Mixin private final PauseStep pause;

  private final ScriptInput input;

  public RecoverCommand(CommandContext context) {
    this.input = new ScriptInput(context.in());
    this.context = context.with(input);
    this.pause = new PauseStep(this.context);
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    List<String> typed = SecretPath.readAll(paths);
    List<String> all = new ArrayList<>(typed);
    if (pathFile.isPresent()) {
      PathList.read(pathFile.get()).stream()
          .filter(path -> !SecretPath.strip(path).isEmpty())
          .map(new SecretPath()::convert)
          .forEach(all::add);
    }
    if (all.isEmpty()) {
      throw new InvalidInputException(
          "Arguments",
          "nothing to recover. Type a PATH, such as secret/app/db, or add --paths FILE");
    }
    if (version.isPresent() && (all.size() > 1 || all.getFirst().endsWith("/"))) {
      throw new InvalidInputException(
          "--secret-version", "needs the path of one secret, but this is a folder");
    }
    if (target.isPresent() && all.size() > 1) {
      throw new InvalidInputException("--to", "needs a single PATH");
    }
    if (oldCredentials && (paths.isEmpty() || !overwrite)) {
      throw new InvalidInputException(
          "--old-credentials",
          "needs --overwrite and a typed PATH. It doesn't apply to the file of --paths");
    }
    List<Selection> selections =
        all.stream().distinct().map(path -> Selection.of(path, target)).toList();
    List<Selection> withCredentials =
        typed.stream().filter(_ -> oldCredentials).map(path -> Selection.of(path, target)).toList();
    List<Selection> exclusions =
        excluded.stream().map(path -> Selection.of(path, Optional.empty())).toList();
    if (!exclusions.stream()
        .allMatch(part -> selections.stream().anyMatch(each -> each.contains(part)))) {
      throw new InvalidInputException(
          "--exclude", "needs a whole path that begins with a PATH, such as secret/app/web");
    }
    try (VaultClient vault =
            ClusterLogin.connect(context).with(new RateLimitWait(QUOTA_WAIT, this::noteQuota));
        SnapshotUnsealer unsealer = snapshot.unsealer(context)) {
      SealStatus cluster = vault.system().sealStatus(vault.addresses().getFirst());
      ClientPause.requireNone(vault.data(ClusterLogin.token(context), ""));
      RecoveryRequest request =
          new RecoveryRequest(
              vault.data(ClusterLogin.token(context), context.namespace()),
              selections,
              exclusions,
              version,
              overwrite,
              withCredentials,
              whole);
      request.checkToken();
      RecoverDialog dialog = new RecoverDialog(context, input, vault, unsealer, pause, dryRun);
      try (SnapshotSearch search = SnapshotSearch.of(dialog, snapshot.argument(), whole)) {
        return search.recover(request, cluster) ? ExitCode.SUCCESS : ExitCode.FAILED;
      }
    }
  }

  private void noteQuota() {
    context.note(
        "A rate limit quota of the cluster slows this command down. Each request is retried for up to %d s."
            .formatted(QUOTA_WAIT.toSeconds()));
  }
}
