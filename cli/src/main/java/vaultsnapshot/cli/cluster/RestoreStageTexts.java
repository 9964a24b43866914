package vaultsnapshot.cli.cluster;

import java.util.List;
import java.util.stream.Collectors;
import vaultsnapshot.cli.advice.CommandRenderer;
import vaultsnapshot.core.text.TerminalText;
import vaultsnapshot.recovery.cluster.NamespaceWithSeal;
import vaultsnapshot.recovery.cluster.RateLimits;
import vaultsnapshot.recovery.gate.PauseState;
import vaultsnapshot.recovery.restore.send.RestoreEffect;
import vaultsnapshot.recovery.restore.send.RestoreStage;

/**
 * The progress and status messages of a restore. A pause of {@code recover} or {@code undo} uses
 * them too, because it also restores a snapshot.
 */
public final class RestoreStageTexts {
  public static final String NO_DEADLOCK_GUARD_WARNING =
      "Warning: The CLI couldn't observe autopilot, so it can't time the restore to avoid a rare deadlock in Vault. The restore continues, so don't interrupt it. For the causes, and if Vault hangs, see docs/outage/restore-hangs.md";

  private static final String END_PAUSE_COMMAND = CommandRenderer.standalone().inline("end-pause");

  public static final String END_PAUSE_DENIED_WARNING =
      "Your token isn't allowed to end the pause, so clients may still get errors. Leave this command running, because it retries for up to 5 minutes. Now ask an administrator to run: "
          + END_PAUSE_COMMAND;

  private RestoreStageTexts() {}

  public static String describeStage(RestoreStage stage) {
    return switch (stage) {
      case PAUSING ->
          "Pausing client requests (downtime starts now). If this command is killed, Vault may keep rejecting requests until you run: "
              + END_PAUSE_COMMAND;
      case RETRYING_PAUSE ->
          "Starting the recovery over, because continuing would overwrite these passwords.";
      case SENDING -> "Restoring. Don't interrupt this.";
      case APPLYING -> "The node accepted the snapshot. Waiting for the node to apply it.";
      case STILL_APPLYING ->
          "Still waiting for the node. A large snapshot can take several minutes. If the node's log has"
              + " 'stopping raft active node' with no 'applying snapshot' after it, Vault has deadlocked"
              + " and needs a restart: see docs/outage/restore-hangs.md";
      case FINISHING_BEFORE_EXIT ->
          "The node already has the data, so this command completes the pause before it exits. That takes at most 25 s.";
      case WAITING_BEFORE_EXIT ->
          "It is too late to cancel: the whole snapshot was sent, so the restore may still arrive. This command waits for it before it exits. That takes at most 25 s.";
      case ENDING_PAUSE -> "Resuming client requests.";
      case WAITING_FOR_UPLOAD ->
          "The node is still receiving a snapshot, probably from a proxy, so the restore may still arrive. It would erase new writes, so clients stay blocked for now. If this command exits first, run the following one, which also waits for the upload: "
              + END_PAUSE_COMMAND;
      case WAITING_FOR_NODE ->
          "Client requests can't be resumed until a node is active. Waiting for up to 5"
              + " minutes.";
      case ENDING_PAUSE_BEFORE_EXIT ->
          "Client requests are still paused. Trying to resume them before this command exits. If that fails, run: "
              + END_PAUSE_COMMAND;
    };
  }

  public static String describeEffect(RestoreEffect effect) {
    return switch (effect) {
      case UNCHANGED -> "The cluster was not changed.";
      case UNCLEAR ->
          "It is unclear whether the cluster was changed. Check the node's log for a recent 'applying snapshot' line. If there is one, the restore has started: let it finish, and check the data before you retry.";
      case ACCEPTED ->
          "The node accepted the snapshot and continues to apply it, even though this command has stopped. The node's log shows when it is done.";
      case APPLIED -> "The cluster has the restored data.";
    };
  }

  public static String describePauseState(PauseState state, String vaultOrBao) {
    if (!state.quotasNotReverted().isEmpty()) {
      return stuckPauseAdvice(state.quotasNotReverted(), vaultOrBao);
    }
    if (!state.quotasLeftUnlimited().isEmpty()) {
      return "The pause of client requests has ended. However, the CLI couldn't find the original rates of the quotas that it had lowered to block clients. These quotas are now unlimited, so set their rates again:"
          + state.quotasLeftUnlimited().stream()
              .map(path -> "\n  " + TerminalText.shellQuote(path))
              .collect(Collectors.joining());
    }
    return switch (state.status()) {
      case NOT_PAUSED -> "Client requests were not paused.";
      case PAUSE_ENDED -> "The pause of client requests has ended.";
      case PAUSED_BY_OTHER_RUN -> "Client requests stay paused until another run ends its pause.";
      case MAY_BE_PAUSED ->
          "Client requests may still be paused. When a node is active, log in as an administrator and run: "
              + END_PAUSE_COMMAND;
    };
  }

  /** Never suggests deleting {@link RateLimits#CONFIG_PATH}, which {@code end-pause} needs. */
  private static String stuckPauseAdvice(List<String> paths, String vaultOrBao) {
    String advice =
        "The pause hasn't fully ended, so clients may still get errors. The CLI couldn't reset %s. Don't edit %s, which may still hold your original settings. With an administrator's token, run: %s"
            .formatted(
                TerminalText.escapeLine(String.join(", ", paths)),
                RateLimits.CONFIG_PATH,
                END_PAUSE_COMMAND);
    String deleteCommands =
        paths.stream()
            .filter(path -> !path.equals(RateLimits.CONFIG_PATH))
            .map(TerminalText::shellQuote)
            .map(path ->
                "\n  %s read %s\n  %s delete %s".formatted(vaultOrBao, path, vaultOrBao, path))
            .collect(Collectors.joining());
    return deleteCommands.isEmpty()
        ? advice
        : advice
            + "\nIf that fails too, delete the quotas with these commands, run 'end-pause' again, and then recreate your own quotas with their original rates:"
            + deleteCommands;
  }

  /** For a pause that the CLI can't end, because it reaches no node. */
  public static String unblockByHandAdvice(List<String> blockingQuotas, String vaultOrBao) {
    return "To let the clients in now, run this with the active node's own address in VAULT_ADDR. Your own quotas stay off until the pause has ended."
        + blockingQuotas.stream()
            .map(path -> "\n  %s delete %s".formatted(vaultOrBao, path))
            .collect(Collectors.joining());
  }

  public static String namespaceSealWarning(NamespaceWithSeal namespace) {
    String parent = namespace.parentPath();
    String option = parent.isEmpty() ? "" : "-namespace=" + TerminalText.shellQuote(parent) + " ";
    String arguments = option + TerminalText.shellQuote(namespace.name());
    return """
    After the data is written, %s will be unavailable until you seal the parent namespace %s and unseal it with its own keys:
      bao namespace seal %s
      bao namespace unseal %s\
    """
        .formatted(
            TerminalText.escapeLine(String.join(", ", namespace.descendantPaths())),
            TerminalText.escapeLine(namespace.path()),
            arguments,
            arguments);
  }
}
