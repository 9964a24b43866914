package vaultsnapshot.cli;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.recovery.cluster.PauseState;
import vaultsnapshot.recovery.cluster.SealableNamespace;
import vaultsnapshot.recovery.cluster.Standbys;
import vaultsnapshot.recovery.cluster.TargetCluster;
import vaultsnapshot.recovery.pause.MergedItem;
import vaultsnapshot.recovery.pause.PausePlan;
import vaultsnapshot.recovery.pause.PauseResult;
import vaultsnapshot.recovery.restore.Stage;

/** The texts for what {@code recover} brings back while the clients are paused. */
final class PauseTexts {
  private static final String END = "vault-snapshot end-pause";

  private PauseTexts() {}

  /**
   * @param isAuthentic whether the snapshot's sealed checksums were checked
   */
  static String plan(PausePlan plan, Instant takenAt, boolean isAuthentic) {
    List<String> lines = new ArrayList<>();
    if (!plan.mounts().isEmpty()) {
      lines.add("These come back as a whole, as they were at %s:".formatted(takenAt));
      plan.mounts()
          .forEach(lost ->
              lines.add(
                  Printable.line("  %s (%s)".formatted(lost.fullPath(), lost.mount().type()))));
      plan.merge()
          .replaced()
          .forEach(empty ->
              lines.add(
                  Printable.line(
                      "This replaces the present %s (%s), and its settings."
                          .formatted(empty.fullPath(), empty.mount().type()))));
      lines.add(
          "Use the last snapshot before they were disabled. Users, SecretIDs and certificates that were deleted or revoked after it work again. Leases, tokens and rate limits that Vault deleted with them don't come back.");
    }
    if (plan.mounts().stream().anyMatch(lost -> lost.mount().type().equals("database"))) {
      lines.add(
          "If a database's root password was changed since then, the engine can't log in until you set it again. Static roles show their old passwords until you rotate them.");
    }
    if (!plan.items().isEmpty()) {
      lines.add(
          "Vault's API can't write the items with [pause] exactly, so the clients must pause.");
    }
    lines.add(
        "All other data stays. The cluster pauses, and its clients get errors: for seconds, or for minutes if it has gigabytes of data.");
    lines.add(
        "The active node loads everything again, as in a restart."
            + (plan.auditDevices().isEmpty()
                ? ""
                : " It seals itself if it can't open its audit devices: "
                    + String.join(", ", plan.auditDevices())));
    if (!plan.seesRequests()) {
      lines.add(
          "Warning: A slow request can be confirmed and then erased unnoticed, because the command can't read sys/in-flight-req. That needs Vault 1.10 or later, and the capability 'read'.");
    }
    if (!isAuthentic) {
      lines.add(
          "Warning: The snapshot's seal key is no longer available, so the command couldn't check that nobody changed the file.");
    }
    plan.silentStandbys().forEach(node -> lines.add(standby(plan.target(), node)));
    restarts(plan).ifPresent(lines::add);
    plan.sealable().forEach(namespace -> lines.add(sealable(namespace)));
    return String.join("\n", lines);
  }

  /** Names the nodes that go on using the settings from before the restore. */
  static Optional<String> restarts(PausePlan plan) {
    return Optional.of(plan.cachedItems())
        .filter(items -> !items.isEmpty())
        .map(items ->
            Printable.line(
                "The standbys use the recovered %s only after you restart and unseal them, one at a time: %s"
                    .formatted(
                        String.join(", ", items),
                        String.join(", ", plan.target().standbys().keySet()))));
  }

  /** Names what the restore alone doesn't do. A second run would find the data, and do nothing. */
  static List<String> unfinished(PausePlan plan) {
    List<String> lines = new ArrayList<>();
    if (plan.items().stream().anyMatch(MergedItem::needsActivation)) {
      lines.add(
          "If the data is back, its users and roles may still be locked, and its static roles need a rotation.");
    }
    if (plan.hasReadingStandbys()) {
      lines.add(
          "If the data is back, the standbys may lack it until you restart and unseal them, one at a time: "
              + Printable.line(String.join(", ", plan.target().standbys().keySet())));
    }
    plan.sealable().forEach(namespace -> lines.add(sealable(namespace)));
    return lines;
  }

  /** Says what to do on a node. */
  static String standby(TargetCluster target, Standbys.Problem problem) {
    if (problem.answers()) {
      return "The node %s refuses clients or lacks the recovered data. Restart and unseal it."
          .formatted(problem.node());
    }
    return "The node %s can't be checked, because it is down, sealed or out of reach. %s"
        .formatted(
            problem.node(),
            target.openBao()
                ? "After the recovery, let it run unsealed and catch up. Then restart and unseal it, even if it has just started, or it may refuse clients and lack the recovered data."
                : "It catches up by itself when it runs and is unsealed.");
  }

  static String sealable(SealableNamespace namespace) {
    String arguments =
        (namespace.parent().isEmpty()
                ? ""
                : "-namespace=" + Printable.shellWord(namespace.parent()) + " ")
            + Printable.shellWord(namespace.name());
    return """
    After the restore, %s won't answer until you seal %s and unseal it with its own keys:
      bao namespace seal %s
      bao namespace unseal %s\
    """
        .formatted(
            Printable.line(String.join(", ", namespace.children())),
            Printable.line(namespace.path()),
            arguments,
            arguments);
  }

  /** Says whether the clients are paused, and how to end that. */
  static String state(PauseState state, String program) {
    if (!state.stuckLimits().isEmpty()) {
      return "The clients are still paused, because the command can't set these rate limits back. Read and delete each, and create your own limits again. Then check rate_limit_exempt_paths in sys/quotas/config."
          + state.stuckLimits().stream()
              .map(Printable::shellWord)
              .map(path -> "\n  %s read %s\n  %s delete %s".formatted(program, path, program, path))
              .collect(Collectors.joining());
    }
    return switch (state.clients()) {
      case NOT_PAUSED -> "The clients were not paused.";
      case PAUSE_ENDED -> "The pause has ended.";
      case MAY_BE_PAUSED ->
          "The clients may still be paused. When a node is active, log in as an administrator and run: "
              + END;
    };
  }

  static String lostWrites(PauseResult result) {
    return "Writes during the pause that are lost: "
        + result.lostWrites()
        + (result.lostRequests().isEmpty()
            ? ""
            : "\nThese requests were still running, so their writes are lost too: "
                + String.join(", ", result.lostRequests()));
  }

  /** Returns the line for a step. */
  static String stage(Stage stage) {
    return switch (stage) {
      case PAUSING -> "Pausing the clients. If this command is killed, run: " + END;
      case REPEATING -> "A client was active during the pause. Taking another snapshot.";
      case SENDING -> "Restoring. Don't interrupt this.";
      case APPLYING -> "The node accepted the snapshot. Waiting until it has applied it.";
      case ENDING_PAUSE -> "Ending the pause.";
      case WAITING_FOR_NODE ->
          "The pause can't be ended until a node is active. Waiting for up to 5 minutes.";
      case ENDING_PAUSE_FIRST ->
          "The clients are still paused. Trying to end the pause first. If that fails, run: " + END;
    };
  }
}
