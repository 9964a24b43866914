package vaultsnapshot.core.config;

/** The two tasks of the audit function. */
public enum AuditAction {
  /** Report the age of the newest snapshot. */
  AGE,
  /** Check all snapshots and the bucket's settings, and read some snapshots back. */
  AUDIT
}
