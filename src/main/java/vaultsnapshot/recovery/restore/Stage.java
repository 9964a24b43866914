package vaultsnapshot.recovery.restore;

/** The steps of a restore that take long. The command shows them, and tests wait for them. */
public enum Stage {
  PAUSING,
  /** The cluster has written during the pause, so it needs another snapshot. */
  REPEATING,
  SENDING,
  /** The node has accepted the snapshot. */
  APPLYING,
  ENDING_PAUSE,
  /** No node can end the pause now. */
  WAITING_FOR_NODE,
  /** Ctrl-C came while the clients were paused. */
  ENDING_PAUSE_FIRST
}
