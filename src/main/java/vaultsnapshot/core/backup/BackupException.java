package vaultsnapshot.core.backup;

import static vaultsnapshot.core.telemetry.LogField.field;

import java.io.IOException;
import vaultsnapshot.core.errors.Failures;
import vaultsnapshot.core.telemetry.Log;

/** A backup failed to store a snapshot and its receipt. The message says why and what to do. */
public final class BackupException extends Exception {
  private final String stage;
  private final boolean isExpected;

  /**
   * @param state a sentence that says what is in the bucket now
   */
  BackupException(String stage, String state, Exception cause) {
    super(
        "Backup failed in stage '" + stage + "': " + Failures.sentence(cause) + " " + state, cause);
    this.stage = stage;
    this.isExpected = cause instanceof IOException;
  }

  String stage() {
    return stage;
  }

  /** Returns whether the message explains the failure. If not, the program has a bug. */
  public boolean isExpected() {
    return isExpected;
  }

  /** Logs the failure, with its stack trace if the program has a bug. */
  public void log(Log log) {
    if (isExpected) {
      log.error("Backup failed", this, field("stage", stage));
    } else {
      log.unexpected("Backup failed unexpectedly", this, field("stage", stage));
    }
  }
}
