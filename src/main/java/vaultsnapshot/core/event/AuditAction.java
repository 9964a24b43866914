package vaultsnapshot.core.event;

/** The two tasks of the audit function. */
public enum AuditAction {
  /** Report the age of the newest scheduled snapshot. */
  AGE,
  /** Check all snapshots and the bucket's settings, and download some snapshots to verify them. */
  AUDIT
}
