package vaultsnapshot.core.backup;

import java.io.IOException;
import java.util.Optional;
import vaultsnapshot.core.tasks.IoSupplier;
import vaultsnapshot.core.vault.Retries;
import vaultsnapshot.core.vault.login.SessionEndResult;

/** How far one backup has come, for its receipt or, if it fails, for its error message. */
final class BackupState {
  private final StageTimer stageTimer;
  private final Retries transferRetries;
  private StorageOutcome storageOutcome = StorageOutcome.NOTHING;
  private Optional<SessionEndResult> sessionEndResult = Optional.empty();

  /** What this run has stored in the S3 bucket so far, as an error message reports it. */
  enum StorageOutcome {
    NOTHING("Nothing was stored."),
    /** S3 may complete the commit after this run has stopped waiting for the response. */
    COMMIT_UNKNOWN(
        "The snapshot may still have reached S3. To find out, run 'vault-snapshot list'."),
    COMMITTED(
        "The snapshot is stored and complete, and you can restore it. Only its receipt (a .json metadata file) is missing. The next daily backup audit will tell you how to create that file."),
    WITH_RECEIPT(
        "The snapshot and its receipt (.json metadata file) were stored before this happened, so the backup is usable."),
    /** A snapshot with this run's name existed, but is deleted, damaged or another cluster's. */
    EXISTING_UNUSABLE("This run stored nothing."),
    ALREADY_STORED("An earlier run had stored the snapshot, so this run stored nothing.");

    private final String message;

    StorageOutcome(String message) {
      this.message = message;
    }
  }

  BackupState(BackupContext context) {
    BackupServices services = context.services();
    stageTimer = new StageTimer(services.clock(), services.log());
    transferRetries =
        new Retries(
            Retries.SNAPSHOT_DELAYS,
            services.clock(),
            services.sleeper(),
            services.log(),
            context.deadline());
  }

  StageTimer stageTimer() {
    return stageTimer;
  }

  void recordOutcome(StorageOutcome outcome) {
    storageOutcome = outcome;
  }

  /** Runs the transfer, or one phase of it. All phases share one attempt counter. */
  <T> T runWithRetries(IoSupplier<T> transfer) throws IOException, InterruptedException {
    return transferRetries.run(transfer);
  }

  int attempts() {
    return transferRetries.attempts();
  }

  void recordSessionEnd(SessionEndResult result) {
    sessionEndResult = Optional.of(result);
  }

  /** Returns how the Vault session ended; empty until it has. */
  Optional<SessionEndResult> sessionEndResult() {
    return sessionEndResult;
  }

  BackupException toException(Exception cause) {
    return new BackupException(stageTimer.stageToReport().label(), describeOutcome(), cause);
  }

  InterruptedException toInterruptedException(InterruptedException cause) {
    InterruptedException interruption =
        new InterruptedException(
            "The backup was interrupted in stage '%s'. %s"
                .formatted(stageTimer.stageToReport().label(), describeOutcome()));
    interruption.initCause(cause);
    return interruption;
  }

  private String describeOutcome() {
    return storageOutcome.message + (attempts() > 1 ? " Attempts: " + attempts() + "." : "");
  }
}
