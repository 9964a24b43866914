package vaultsnapshot.recovery.restore.send;

/** The slow steps of a restore or pause, which the CLI reports and tests wait for. */
public enum RestoreStage {
  PAUSING,
  /** The cluster wrote data during the pause, so the attempt is repeated with a fresh snapshot. */
  RETRYING_PAUSE,
  SENDING,
  /** The node has accepted the snapshot. */
  APPLYING,
  /** The node takes unusually long. Either the snapshot is large, or the node hangs. */
  STILL_APPLYING,
  /** The user pressed Ctrl-C after the node had accepted the snapshot. */
  FINISHING_BEFORE_EXIT,
  /** The user pressed Ctrl-C after the whole snapshot was sent, but before the node's response. */
  WAITING_BEFORE_EXIT,
  ENDING_PAUSE,
  /** The node is still receiving the snapshot, so the pause must not end yet. */
  WAITING_FOR_UPLOAD,
  /** No node is active, so the pause can't be ended yet. */
  WAITING_FOR_NODE,
  /** The user pressed Ctrl-C during the pause, so the CLI ends the pause before it exits. */
  ENDING_PAUSE_BEFORE_EXIT
}
