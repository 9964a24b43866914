package vaultsnapshot.recovery.restore;

/** The steps of a restore that take long. The command shows them, and tests wait for them. */
public enum Stage {
  PAUSING,
  /** The cluster has written during the pause, so it needs another snapshot. */
  REPEATING,
  SENDING,
  /** The node has accepted the snapshot. */
  APPLYING,
  /** The node takes unusually long. Either the snapshot is large, or the node hangs. */
  STILL_APPLYING,
  ENDING_PAUSE,
  /** No node can end the pause now. */
  WAITING_FOR_NODE,
  /** Ctrl-C came while the clients were paused. */
  ENDING_PAUSE_FIRST
}
