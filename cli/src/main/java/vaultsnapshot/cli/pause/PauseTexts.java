package vaultsnapshot.cli.pause;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import vaultsnapshot.cli.cluster.RestoreStageTexts;
import vaultsnapshot.cli.cluster.RestoreWarningTexts;
import vaultsnapshot.cli.plan.PlanReport;
import vaultsnapshot.cli.plan.text.PlanRenderer;
import vaultsnapshot.core.errors.InputProblems;
import vaultsnapshot.core.text.Amounts;
import vaultsnapshot.core.text.TerminalText;
import vaultsnapshot.recovery.cluster.TargetCluster;
import vaultsnapshot.recovery.gate.PauseState;
import vaultsnapshot.recovery.gate.StandbyCheck;
import vaultsnapshot.recovery.pause.PauseItem;
import vaultsnapshot.recovery.pause.PausePlan;
import vaultsnapshot.recovery.pause.PauseResult;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;

/** The messages about a pause, in which clients are blocked while data is written. */
public final class PauseTexts {
  static final String EJECTION_ADVICE =
      "If VAULT_ADDR is a load balancer, it may have taken the nodes out, because they respond with 500 during a pause. In that case, set VAULT_ADDR to the active node's own address, and run this command again.";

  private PauseTexts() {}

  public static PlanReport.Downtime downtime(PausePlan plan) {
    List<String> lines = new ArrayList<>(PauseScheduleTexts.planWarnings(plan.schedule()));
    lines.add(loginWarning(plan.passwordLoginMounts()));
    if (!plan.auditDevices().isEmpty()) {
      lines.add(
          TerminalText.escapeLine(
              "The active node will reopen its audit devices during the downtime, and seals itself if that fails. Before you continue, check that these devices work: "
                  + String.join(", ", plan.auditDevices())));
    }
    if (!plan.canListInFlightRequests()) {
      lines.add(
          "Warning: The recovery could overwrite a client write that is still in progress when the downtime starts. The CLI normally waits for such writes, but can't list them. To fix this, give your token the 'read' capability on sys/in-flight-req (Vault 1.10 or later).");
    }
    if (!plan.snapshotMerge().provenance().isAuthentic()) {
      lines.add(
          "Warning: The snapshot's seal key is no longer available, so the file couldn't be checked for tampering. Continue only if you trust where the file came from.");
    }
    plan.warnings().forEach(warning -> lines.add(RestoreWarningTexts.riskAndAdvice(warning)));
    plan.uncheckableStandbys().forEach(problem -> lines.add(standbyAdvice(plan.target(), problem)));
    standbyRestartNotice(plan).ifPresent(lines::add);
    plan.namespacesWithSeal()
        .forEach(namespace -> lines.add(RestoreStageTexts.namespaceSealWarning(namespace)));
    long roundedSeconds = plan.schedule().expectedDowntime().plusMillis(500).toSeconds();
    return new PlanReport.Downtime(roundedSeconds, lines);
  }

  private static String loginWarning(List<String> passwordMounts) {
    if (passwordMounts.isEmpty()) {
      return "Nobody can log in meanwhile, so keep your token: if this command is killed, 'end-pause' needs it.";
    }
    return TerminalText.escapeLine(
        "During the pause, each IP address can try one login at %s. Its token may stop working afterwards."
            .formatted(InputProblems.joinFirstTen(passwordMounts, ", ")));
  }

  /** Returns why a pause can't rule out a lost write, and so needs {@code --allow-lost-writes}. */
  public static Optional<String> lostWritesRefusal(PausePlan plan) {
    if (plan.isDeniedInFlightRequests()) {
      return Optional.of(
          """
          The recovery didn't start. The CLI must first wait for the writes that are in progress, but your token can't list them. To skip the check and risk losing a write, add --allow-lost-writes. Otherwise, add this to the token's policy:
            path "sys/in-flight-req" { capabilities = ["read"] }\
          """);
    }
    return Optional.empty();
  }

  /** Says what {@code --allow-lost-writes} has allowed in this pause. */
  static List<String> lostWriteWarnings(PausePlan plan, PauseResult result) {
    List<String> lines = new ArrayList<>();
    if (result.usedFallback()) {
      lines.add(
          "The CLI couldn't block all client requests on %s, so the first request from each address passed. To find such writes, check your audit log."
              .formatted(plan.target().version()));
    }
    if (!result.revertedRotations().isEmpty()) {
      lines.add(
          "The recovery may have overwritten these rotated passwords, so rotate them again:"
              + asLines(result.revertedRotations()));
    }
    return lines;
  }

  static String asLines(List<String> paths) {
    return paths.stream()
        .map(path -> "\n  " + TerminalText.escapeLine(path))
        .collect(Collectors.joining());
  }

  static String describeEnd(PauseResult result, String vaultOrBao) {
    String message = RestoreStageTexts.describePauseState(result.pauseState(), vaultOrBao);
    if (result.pauseState().status() != PauseState.ClientStatus.PAUSE_ENDED
        || result.pauseState().mayBePaused()) {
      return message;
    }
    return "%s It lasted %s.".formatted(message, PlanRenderer.formatDuration(result.duration()));
  }

  static Optional<String> standbyRestartNotice(PausePlan plan) {
    return Optional.of(plan.pathsStaleOnStandbys())
        .filter(items -> !items.isEmpty())
        .map(items ->
            TerminalText.escapeLine(
                "Until they restart, the standbys keep an outdated copy of %s. When the recovery has finished, restart and unseal these nodes, one at a time: %s"
                    .formatted(
                        InputProblems.joinFirstTen(items, ", "),
                        String.join(", ", plan.target().standbyAddresses().keySet()))));
  }

  /** For a command that stopped early, and may have skipped the steps after a pause's restore. */
  static List<String> remainingStepsAdvice(PausePlan plan) {
    List<String> lines = new ArrayList<>();
    if (plan.items().stream().anyMatch(PauseItem::needsUnlockOrRotation)) {
      lines.add(
          "Failed logins may have locked out the recovered users and roles, so check sys/locked-users after the recovery. Also rotate any recovered static roles, because their passwords may be outdated.");
    }
    for (NamespacedMount moved : plan.snapshotMerge().movedAsideMounts()) {
      lines.add(
          "A mount was moved to %s. If it has rate limit quotas, check that they have that path."
              .formatted(TerminalText.escapeLine(moved.fullPathText())));
    }
    if (plan.standbysServeReads()) {
      lines.add(
          "Once the cluster responds, restart and unseal these standbys, one at a time, so that they don't serve outdated data: "
              + TerminalText.escapeLine(
                  String.join(", ", plan.target().standbyAddresses().keySet())));
    }
    plan.namespacesWithSeal()
        .forEach(namespace -> lines.add(RestoreStageTexts.namespaceSealWarning(namespace)));
    return lines;
  }

  static Optional<String> unreadableWarning(List<String> paths) {
    if (paths.isEmpty()) {
      return Optional.empty();
    }
    String countPrefix =
        paths.size() == 1 ? "" : Amounts.pluralize(paths.size(), "item") + ", such as ";
    return Optional.of(
        TerminalText.escapeLine(
            "Couldn't verify %s: your token lacks the 'read' capability, or the server didn't respond. To confirm the recovery, read %s yourself."
                .formatted(
                    countPrefix + paths.getFirst(), paths.size() == 1 ? "the item" : "the items")));
  }

  static String standbyAdvice(TargetCluster target, StandbyCheck.StandbyProblem problem) {
    if (problem.isStale()) {
      return "The node %s still rejects client requests or doesn't serve the recovered data. Restart and unseal it."
          .formatted(problem.label());
    }
    return "The node %s is down, sealed or unreachable from this machine, so it can't be checked for the recovered data. %s"
        .formatted(
            problem.label(),
            target.isOpenBao()
                ? "After the recovery, make sure that it is running and has caught up with the leader. Then restart and unseal it to clear its caches, even if you have just started it. Until then, it may reject requests or serve outdated data."
                : "It will catch up automatically once it is running and unsealed.");
  }
}
