package vaultsnapshot.stack.status;

/** A reason why a cluster isn't healthy. The message says what is wrong, and what to do. */
public record HealthProblem(Severity severity, String message) {
  /** Declared from worst to mildest, which is the order in which problems are shown. */
  public enum Severity {
    /** Backups are off, overdue or failing. */
    FAILED,
    /** Something needs attention or is still to come, but the next backup can succeed. */
    WARNING,
    /** Part of the status couldn't be read, so it is unknown whether backups are healthy. */
    UNKNOWN
  }
}
