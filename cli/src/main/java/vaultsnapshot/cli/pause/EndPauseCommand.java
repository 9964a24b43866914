package vaultsnapshot.cli.pause;

import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import vaultsnapshot.cli.advice.CommandRenderer;
import vaultsnapshot.cli.cluster.RestoreStageTexts;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.cli.context.ExitCode;
import vaultsnapshot.cli.context.Trait;
import vaultsnapshot.cli.context.Traits;
import vaultsnapshot.cli.options.ClusterLogin;
import vaultsnapshot.cli.options.YesOption;
import vaultsnapshot.core.config.Environment;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.text.TerminalText;
import vaultsnapshot.core.vault.VaultClient;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.core.vault.http.VaultResponse;
import vaultsnapshot.core.vault.login.VaultToken;
import vaultsnapshot.recovery.cluster.ActiveNodeRoute;
import vaultsnapshot.recovery.cluster.PollTimer;
import vaultsnapshot.recovery.cluster.TargetCluster;
import vaultsnapshot.recovery.cluster.UploadWatch;
import vaultsnapshot.recovery.gate.ClientPause;
import vaultsnapshot.recovery.gate.PauseState;
import vaultsnapshot.recovery.gate.StandbyCheck;
import vaultsnapshot.recovery.gate.UnpausePlan;
import vaultsnapshot.recovery.snapshot.items.Quotas;
import vaultsnapshot.vault.LogicalApi;
import vaultsnapshot.vault.VaultVariables;

/** Ends a pause that a killed {@code recover} or {@code undo} left behind. */
@Traits(Trait.WITHOUT_AWS)
@Command(
    name = "end-pause",
    mixinStandardHelpOptions = true,
    header = "Unblock clients after 'recover' or 'undo' was killed.",
    footer = {"  vault-snapshot end-pause", "  vault-snapshot end-pause --yes"},
    description =
        "An interrupted 'recover' or 'undo' can leave rate limit quotas that block all clients. This command shows who started that run and when, lists the quotas to reset, and resets them after you confirm. Requires VAULT_ADDR and an administrator's token.")
public final class EndPauseCommand implements Callable<Integer> {
  private static final String GLOBAL_QUOTA_PATH = "sys/" + Quotas.PAUSE_QUOTA_PREFIX;

  private static final String LOGIN_ADVICE =
      "A pause rejects logins too, except for the first one with a password from each IP address. If you have no such token, log in with a password from a machine that hasn't contacted Vault since the downtime began, and not through a proxy or load balancer. Each machine has one attempt. Without a password, generate a root token, as in docs/outage/root-token-lost.md";

  private static final String LATE_RESTORE_RISK =
      "If a restore arrives after the pause has ended, it erases what clients have written in between.";

  private static final Duration SEARCH_TIMEOUT = Duration.ofSeconds(15);

  private final CommandContext context;

  @Mixin private final YesOption yes = new YesOption();

  public EndPauseCommand(CommandContext context) {
    this.context = context;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    Environment environment = context.environmentWithToken();
    // Both calls only collect problems, so that one error reports them all.
    environment.textOrAddProblem(
        "VAULT_TOKEN", "an administrator's existing token. " + LOGIN_ADVICE);
    VaultVariables.readSettings(environment);
    environment.problems().throwIfAny("Configuration error");
    try (VaultClient vault = ClusterLogin.newClient(context)) {
      try {
        return endAnyPause(vault);
      } catch (VaultException.PermissionDenied denied) {
        throw new ExplainedException(
            "Vault denied the request (HTTP 403), because your token has expired or can't manage sys/quotas/. Set VAULT_TOKEN to an administrator's existing token. "
                + LOGIN_ADVICE
                + ".",
            denied);
      } catch (VaultException failure) {
        if (hasGatewayError(vault)) {
          context.printStderr(PauseTexts.EJECTION_ADVICE);
        }
        throw failure;
      }
    }
  }

  /**
   * Skips the usual check for a wrapping token. A pause refuses that request, and Vault Proxy would
   * retry it for a minute while the clients stay blocked.
   */
  private VaultSession openSession(VaultClient vault) throws IOException, InterruptedException {
    return new VaultSession(
        vault,
        ClusterLogin.awaitLeader(context, vault::findActiveNodeOrDiagnose),
        VaultToken.fromUser(ClusterLogin.token(context)));
  }

  private int endAnyPause(VaultClient vault) throws IOException, InterruptedException {
    VaultSession session = openSession(vault);
    Optional<ClientPause> pause = findPause(session);
    UploadWatch watch = new UploadWatch(session, new PollTimer(context.clock(), Thread::sleep));
    UploadWatch.Status upload = pause.isPresent() ? watch.check() : UploadWatch.Status.NO_UPLOAD;
    if (upload == UploadWatch.Status.UPLOADING) {
      context.print(
          "The node is still receiving a snapshot, so a restore may still arrive. Waiting up to %d s for the upload, because the restore would erase new writes."
              .formatted(UploadWatch.MAX_WAIT.toSeconds()));
      upload = watch.awaitQuiet(/* onUpload= */ () -> {});
      // The late restore may have ended the pause, and another node may be active now.
      session = openSession(vault);
      pause = findPauseAfterUpload(session);
    }

    if (pause.isEmpty()) {
      context.print(
          "The cluster at %s is not paused: no 'recover' or 'undo' is blocking client requests. If one node still rejects them and the others don't, restart that node."
              .formatted(session.node().address()));
      return ExitCode.SUCCESS;
    }
    warnIfRestoreMayArrive(upload);
    return confirmAndEnd(session, pause.get());
  }

  private static Optional<ClientPause> findPause(VaultSession session)
      throws IOException, InterruptedException {
    LogicalApi api = LogicalApi.of(session, "");
    Optional<ClientPause> pause = ClientPause.readCurrent(api);
    return pause.isEmpty() && api.isOpenBao() ? StandbyCheck.findLeftoverPause(session) : pause;
  }

  /** A token from a login during the pause isn't in the restored snapshot. */
  private static Optional<ClientPause> findPauseAfterUpload(VaultSession session)
      throws IOException, InterruptedException {
    try {
      return findPause(session);
    } catch (VaultException.PermissionDenied denied) {
      throw new ExplainedException(
          "Vault no longer accepts your token (HTTP 403). The restore has probably arrived, which drops the tokens that were issued during the pause. Log in again, and rerun 'end-pause' to finish.",
          denied);
    }
  }

  /** Only warns, because this command is the last way to unblock the clients. */
  private void warnIfRestoreMayArrive(UploadWatch.Status status) {
    switch (status) {
      case NO_UPLOAD -> {}
      case UPLOADING ->
          context.warn(
              "Warning: The upload hasn't finished within %d s. %s To prevent that, stop the proxy that sends the snapshot."
                  .formatted(UploadWatch.MAX_WAIT.toSeconds(), LATE_RESTORE_RISK));
      case UNKNOWN ->
          context.warn(
              "Warning: The CLI couldn't read sys/in-flight-req, so it can't tell whether a proxy is still uploading a snapshot. "
                  + LATE_RESTORE_RISK);
    }
  }

  private int confirmAndEnd(VaultSession session, ClientPause pause)
      throws IOException, InterruptedException {
    LogicalApi api = LogicalApi.of(session, "");
    boolean isOpenBao = api.isOpenBao();
    context.print(
        "Clients of %s are blocked by temporary rate limit quotas from 'recover' or 'undo' (started by %s at %s). If that command is still running, let it finish. Otherwise, these changes will unblock the clients:"
            .formatted(api.node(), pause.startedBy(), pause.startedAt()));
    URI ownAddress = TargetCluster.readAdvertisedAddress(session);
    UnpausePlan plan = pause.planEnd(api);
    plan.steps().stream()
        .filter(UnpausePlan.Step::changesActiveNode)
        .map(EndPauseCommand::describe)
        .distinct()
        .forEach(context::print);
    if (isOpenBao) {
      context.print("  each quota: write it again, so that the standbys reload it");
    }
    if (!yes.askFinalConfirmation(context, "End the pause?")) {
      context.print("Nothing was changed. Client requests may still be paused.");
      return ExitCode.FAILED;
    }

    String vaultOrBao = isOpenBao ? "bao" : "vault";
    PauseState state;
    try {
      state =
          ActiveNodeRoute.runDespiteGateway(
              session,
              List.of(ownAddress),
              SEARCH_TIMEOUT,
              node -> pause.end(LogicalApi.of(node, ""), /* connections= */ 1, this::printRefusal));
    } catch (VaultException failure) {
      if (!plan.blockingQuotas().isEmpty()) {
        context.printStderr(
            RestoreStageTexts.unblockByHandAdvice(plan.blockingQuotas(), vaultOrBao));
      }
      throw failure;
    }
    context.print(RestoreStageTexts.describePauseState(state, vaultOrBao));
    if (pause.originalLimits().isEmpty()) { // The original settings are lost.
      context.print(quotaRecoveryAdvice());
    }
    context.print(
        (isOpenBao
                ? "Restart and unseal the standbys now, one at a time, so that they don't serve stale data. "
                : "")
            + "To see whether the data was recovered, rerun the interrupted 'recover' or 'undo' with the same snapshots and --dry-run: it lists any changes that are still needed.");
    return state.mayBePaused() || !state.quotasLeftUnlimited().isEmpty()
        ? ExitCode.FAILED
        : ExitCode.SUCCESS;
  }

  private void printRefusal(VaultException refusal) {
    context.printStderr(refusal.messageWithoutAdvice().orElse(refusal.getMessage()));
  }

  private String quotaRecoveryAdvice() {
    return """
    The pause's copy of your quota settings is gone, so the CLI couldn't put back rate_limit_exempt_paths. To recover all quota settings, use a snapshot taken before the downtime:%s
    This overwrites any later quota changes. The interrupted command may have left a suitable snapshot in its working directory, named *-before-restore.snap.\
    """
        .formatted(
            CommandRenderer.of(context)
                .inRootNamespace()
                .onNewLine("recover", "sys/quotas/", "--overwrite", "--snapshot", "SNAPSHOT"));
  }

  private static String describe(UnpausePlan.Step step) {
    String change =
        switch (step.action()) {
          case DELETE -> "delete, because these quotas were only added for the pause";
          case LIFT_LIMIT ->
              "make it unlimited, because its original rate is unknown (set your own rate again afterwards)";
          case REVERT ->
              step.body().has("rate")
                  ? "reset it to %s requests per %s s, for %s"
                      .formatted(
                          step.body().get("rate"),
                          step.body().get("interval"),
                          Json.text(step.body(), "path")
                              .filter(path -> !path.isEmpty())
                              .orElse("all paths"))
                  : "reset the exempt paths";
        };
    // A pause adds so many quotas that a line for each would push the cluster's name off the
    // screen.
    String subject =
        step.action() == UnpausePlan.Action.DELETE && step.path().startsWith(GLOBAL_QUOTA_PATH)
            ? GLOBAL_QUOTA_PATH + "*"
            : TerminalText.shellQuote(step.path());
    return "  %s: %s".formatted(subject, TerminalText.escapeLine(change));
  }

  /** Asks each configured address, because a gateway may reject the search for a node. */
  private boolean hasGatewayError(VaultClient vault) throws IOException, InterruptedException {
    for (URI address : vault.addresses()) {
      try {
        LogicalApi api = LogicalApi.of(vault, address, ClusterLogin.token(context), "");
        VaultResponse response = api.readResponse(GLOBAL_QUOTA_PATH);
        // A 5xx from Vault itself, as from a sealed node, has its own advice.
        if (Set.of(502, 503).contains(response.status()) && !response.hasVaultErrors()) {
          return true;
        }
      } catch (VaultException unreachable) {
        // Another node may respond.
      }
    }
    return false;
  }
}
