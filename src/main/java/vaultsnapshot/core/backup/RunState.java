package vaultsnapshot.core.backup;

import java.io.IOException;
import java.util.Optional;
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.core.vault.Retries;
import vaultsnapshot.core.vault.login.SessionEndResult;

/** How far one backup has come. Its receipt reports that, or else its error message. */
final class RunState {
  private final StageTimer stages;
  private final Retries transferAttempts;
  private Stored stored = Stored.NOTHING;
  private Optional<SessionEndResult> revocation = Optional.empty();

  /** What this run has stored in the S3 bucket so far, as an error message reports it. */
  enum Stored {
    NOTHING("Nothing was stored."),
    /**
     * The outcome of the upload's commit is unknown. S3 may complete the commit after this run has
     * stopped waiting for the response.
     */
    UNCLEAR("The snapshot may still have reached S3. To find out, run 'vault-snapshot list'."),
    COMMITTED(
        "The snapshot is stored and complete, and you can restore it. Only its receipt (a .json metadata file) is missing. The next daily backup audit will tell you how to create that file."),
    WITH_RECEIPT(
        "The snapshot and its receipt (.json metadata file) were stored before this happened, so the backup is usable."),
    /**
     * A snapshot with this run's name already existed, but it was deleted, is damaged, or comes
     * from another cluster.
     */
    UNUSABLE("This run stored nothing."),
    EXISTING("An earlier run had stored the snapshot, so this run stored nothing.");

    private final String message;

    Stored(String message) {
      this.message = message;
    }
  }

  RunState(RunContext run) {
    RunDependencies dependencies = run.dependencies();
    stages = new StageTimer(dependencies.clock(), dependencies.log());
    transferAttempts =
        new Retries(
            Retries.FOR_SNAPSHOTS,
            dependencies.clock(),
            dependencies.sleeper(),
            dependencies.log(),
            run.deadline());
  }

  StageTimer stages() {
    return stages;
  }

  void record(Stored now) {
    stored = now;
  }

  /**
   * Runs the transfer, or one phase of it, with retries. All phases share one attempt counter,
   * which the receipt reports.
   */
  <T> T runWithRetries(Task<T> transfer) throws IOException, InterruptedException {
    return transferAttempts.run(transfer);
  }

  int attempts() {
    return transferAttempts.attempts();
  }

  void recordRevocation(SessionEndResult result) {
    revocation = Optional.of(result);
  }

  /** Returns how the Vault session ended; empty until it has. */
  Optional<SessionEndResult> revocation() {
    return revocation;
  }

  /** Returns an exception that says what failed and what is stored now. */
  BackupException toException(Exception cause) {
    return new BackupException(stages.stage().label(), describe(), cause);
  }

  /** Returns an exception that says what was interrupted and what is stored now. */
  InterruptedException toInterruptedException(InterruptedException cause) {
    InterruptedException explained =
        new InterruptedException(
            "The backup was interrupted in stage '%s'. %s"
                .formatted(stages.stage().label(), describe()));
    explained.initCause(cause);
    return explained;
  }

  private String describe() {
    return stored.message + (attempts() > 1 ? " Attempts: " + attempts() + "." : "");
  }
}
