package vaultsnapshot.recovery.restore.send;

/** What a restore did to the cluster's data. */
public enum RestoreEffect {
  UNCHANGED,
  UNCLEAR,
  /** The node has accepted the snapshot, and may still be applying it. */
  ACCEPTED,
  /** The active node serves the snapshot's data. */
  APPLIED
}
