package vaultsnapshot.cli.recover;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import vaultsnapshot.cli.options.SecretPath;
import vaultsnapshot.cli.options.SnapshotOption;
import vaultsnapshot.cli.options.YesOption;
import vaultsnapshot.cli.terminal.CommandContext;
import vaultsnapshot.cli.terminal.ExitCode;
import vaultsnapshot.cli.terminal.ScriptInput;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.core.vault.VaultClient;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.core.vault.discovery.SealStatus;
import vaultsnapshot.recovery.cluster.ClientPause;
import vaultsnapshot.recovery.cluster.RateLimits;
import vaultsnapshot.recovery.recover.plan.RecoveryRequest;
import vaultsnapshot.recovery.recover.plan.RecoveryRequest.Permission;
import vaultsnapshot.recovery.recover.plan.Selection;
import vaultsnapshot.recovery.recover.plan.WantedPath;
import vaultsnapshot.recovery.snapshot.unseal.SnapshotUnsealer;
import vaultsnapshot.recovery.write.api.LiveEngine;

/** Writes secrets, keys, CAs and policies from a snapshot back to Vault. */
@Command(
    name = "recover",
    mixinStandardHelpOptions = true,
    header = "Bring back the secrets, roles or engines that you name.",
    footer = {
      "  vault-snapshot recover secret/app/db",
      "  vault-snapshot recover secret/app/ --snapshot 2026-11-22 --dry-run",
      "  vault-snapshot recover auth/approle/role/web --overwrite"
    },
    description =
        "Asks before it writes. You need VAULT_ADDR, a token, and the snapshot's unseal keys.  See docs/recover.md.")
public final class RecoverCommand implements Callable<Integer> {
  private final CommandContext context;

  @Mixin private final SnapshotOption snapshot = new SnapshotOption();

  @Parameters(
      paramLabel = "PATH",
      arity = "0..*",
      description =
          "A secret, role or key, as 'diff' prints it. A folder or an engine ends with a slash.")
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

  @Option(
      names = "--overwrite",
      description = "Also replace items that exist, but differ from the snapshot.")
  private boolean overwrite;

  @Option(
      names = "--whole",
      description =
          "Recover all of a disabled engine. Vault's clients then briefly get errors. Asks for today's unseal keys.")
  private boolean whole;

  @Option(
      names = "--exact",
      description =
          "Give entities, groups and CAs their old IDs. Vault's clients then briefly get errors.")
  private boolean exact;

  @Mixin private final PlanOptions planOptions = new PlanOptions();
  @Mixin private final YesOption yes = new YesOption();

  @Mixin private final PauseStep pause;

  private final ScriptInput input;

  public RecoverCommand(CommandContext context) {
    this.input = new ScriptInput(context.in());
    this.context = context.with(input);
    this.pause = new PauseStep(this.context);
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    List<WantedPath> typed =
        SecretPath.readAll(paths).stream().map(path -> WantedPath.of(path, target)).toList();
    List<WantedPath> all = new ArrayList<>(typed);
    if (pathFile.isPresent()) {
      for (WantedPath line : PathList.read(pathFile.get())) {
        all.add(line.onlyPlace() ? line : WantedPath.of(line.path(), target));
      }
    }
    List<WantedPath> exclusions = excluded.stream().map(WantedPath::of).toList();
    requireFittingOptions(all, exclusions);
    try (VaultClient vault = ClusterAccess.connect(context);
        SnapshotUnsealer unsealer = snapshot.unsealer(context)) {
      ClusterAccess access = new ClusterAccess(context, input, vault, unsealer);
      SealStatus cluster = vault.system().sealStatus(access.address());
      ClientPause.requireNone(access.api().in(""));
      // An expired token must show before the user enters unseal keys.
      LiveEngine.find(access.api(), all.getFirst().target());
      if (whole && context.terminal()) {
        VaultSession session = access.logIn();
        ClientPause.checkToken(session, RateLimits.read(session.data("")));
      }
      pause.checkConfirmation(access);
      RecoveryRequest request =
          new RecoveryRequest(
              access.api(),
              new Selection(
                  all.stream().map(access::complete).toList(),
                  exclusions.stream().map(access::complete).map(WantedPath::path).toList()),
              Selection.of(typed.stream().map(access::complete).toList()),
              Selection.of(
                  oldCredentials ? typed.stream().map(access::complete).toList() : List.of()),
              version,
              permissions());
      // A script has its keys at hand, and gets this refusal with the exit code 3.
      if (context.terminal()
          && target.isPresent()
          && all.getFirst().isCopy()
          && all.getFirst().path().startsWith("auth/")) {
        throw new InvalidInputException(
            "--to",
            "doesn't work for login methods, whose items come back only at their old paths");
      }
      RecoverDialog dialog = new RecoverDialog(access, pause, planOptions, yes);
      try (SnapshotSearch search =
          new SnapshotSearch(dialog, snapshot.argument(), cluster, whole)) {
        return search.recover(request) ? ExitCode.SUCCESS : ExitCode.FAILED;
      }
    }
  }

  private void requireFittingOptions(List<WantedPath> all, List<WantedPath> exclusions)
      throws InvalidInputException {
    if (all.isEmpty()) {
      throw new InvalidInputException(
          "Arguments",
          "nothing to recover. Type a PATH, such as secret/app/db, or add --paths FILE");
    }
    if (version.isPresent() && (all.size() > 1 || all.getFirst().isFolder())) {
      throw new InvalidInputException(
          "--secret-version", "needs the path of one secret, but this is a folder");
    }
    if (target.isPresent() && all.size() > 1) {
      throw new InvalidInputException("--to", "needs a single PATH");
    }
    if (whole && (target.isPresent() || version.isPresent())) {
      throw new InvalidInputException(
          "--whole",
          "brings an engine back as it was, at its old path. Omit --to and --secret-version");
    }
    if (version.isPresent() && all.getFirst().path().matches("(?s)(auth|sys|identity)/.*")) {
      throw new InvalidInputException("--secret-version", "needs the path of one KV secret");
    }
    if (oldCredentials && (paths.isEmpty() || !overwrite)) {
      throw new InvalidInputException(
          "--old-credentials",
          "needs --overwrite and a typed PATH. It doesn't apply to the file of --paths");
    }
    if (!exclusions.stream()
        .allMatch(
            part -> all.stream().anyMatch(path -> path.contains(part) || path.mayLinkTo(part)))) {
      throw new InvalidInputException(
          "--exclude", "needs a whole path that begins with a PATH, such as secret/app/web");
    }
  }

  private Set<Permission> permissions() {
    Set<Permission> permissions = EnumSet.noneOf(Permission.class);
    if (overwrite) {
      permissions.add(Permission.OVERWRITE);
    }
    if (whole) {
      permissions.add(Permission.WHOLE);
    }
    if (exact) {
      permissions.add(Permission.EXACT);
    }
    return permissions;
  }
}
