package vaultsnapshot.core.backup;

import static vaultsnapshot.core.telemetry.LogField.field;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import vaultsnapshot.core.catalog.SnapshotCatalog;
import vaultsnapshot.core.catalog.SnapshotName;
import vaultsnapshot.core.event.BackupRequest;
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.core.telemetry.Log;
import vaultsnapshot.core.vault.ElectionWait;
import vaultsnapshot.core.vault.Retries;
import vaultsnapshot.core.vault.VaultClient;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.core.vault.discovery.ActiveNode;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.core.vault.login.RevocationResult;

/** One run of a backup or a setup check: its deadlines, and what it has done so far. */
public final class Run {
  private static final Duration MAX_REVOCATION_TIME = Duration.ofSeconds(10);

  private final RunDependencies dependencies;
  private final Log log;
  private final BackupWarnings warnings;
  private final BackupRequest request;
  private final Instant deadline;
  private final Instant cleanUpDeadline;
  private final Map<String, Duration> durations = new LinkedHashMap<>();
  private SnapshotName name;
  private Result result = Result.NOTHING;
  private final Retries transferAttempts;
  private Optional<Boolean> tokenRevoked = Optional.empty();

  /** The stage that is running, or the stage that failed. */
  private BackupStage stage = BackupStage.START;

  /** The innermost stage that is running; empty between stages. */
  private Optional<BackupStage> running = Optional.empty();

  /** What this run has stored in the S3 bucket so far, as an error message reports it. */
  enum Result {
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

    Result(String message) {
      this.message = message;
    }
  }

  /**
   * Creates a run.
   *
   * @param deadline when the work must end, so that time is left to clean up
   * @param cleanUpDeadline when the cleanup must be done: aborting the upload, revoking the Vault
   *     token and reporting the result
   */
  public Run(
      RunDependencies dependencies,
      BackupRequest request,
      Instant deadline,
      Instant cleanUpDeadline) {
    this.dependencies = dependencies;
    this.log = dependencies.log();
    this.warnings = new BackupWarnings(log);
    this.request = request;
    this.deadline = deadline;
    this.cleanUpDeadline = cleanUpDeadline;
    this.name = name(request.scheduledAt());
    this.transferAttempts =
        new Retries(
            Retries.FOR_SNAPSHOTS, dependencies.clock(), dependencies.sleeper(), log, deadline);
  }

  private SnapshotName name(Instant time) {
    return new SnapshotName(dependencies.settings().storage().cluster(), time, request.label());
  }

  /**
   * Returns the snapshot name for the event's original time, if the event is more than a day old.
   * For such an event, {@code name()} has the current time instead.
   */
  Optional<SnapshotName> oldEvent() {
    return request.oldEventTime().map(this::name);
  }

  /**
   * Switches this run to a snapshot that an earlier run stored, instead of taking a new snapshot.
   */
  void useExisting(SnapshotName existing) {
    name = existing;
    result = Result.EXISTING;
  }

  /** Returns the name of the snapshot to store. */
  public SnapshotName name() {
    return name;
  }

  RunDependencies dependencies() {
    return dependencies;
  }

  String requestId() {
    return request.requestId();
  }

  public Instant deadline() {
    return deadline;
  }

  Instant cleanUpDeadline() {
    return cleanUpDeadline;
  }

  /** Returns the catalog with this run's deadline. */
  public SnapshotCatalog catalog() {
    return dependencies.catalog().until(deadline);
  }

  Instant now() {
    return dependencies.clock().instant();
  }

  void record(Result newResult) {
    result = newResult;
  }

  /**
   * Runs the transfer, or one phase of it, with retries. All phases share one attempt counter,
   * which the receipt reports.
   */
  <T> T attempt(Task<T> transfer) throws IOException, InterruptedException {
    return transferAttempts.run(transfer);
  }

  int attempts() {
    return transferAttempts.attempts();
  }

  /**
   * Ends the Vault session: revokes a token that the run logged in for, or renews a token that it
   * was given. Logs a warning if that fails.
   */
  void end(VaultSession session) throws InterruptedException {
    switch (session.until(revocationDeadline()).end()) {
      case RevocationResult.Revoked _ -> tokenRevoked = Optional.of(true);
      case RevocationResult.NotNeeded _ -> tokenRevoked = Optional.empty();
      case RevocationResult.Failed failed -> {
        tokenRevoked = Optional.of(false);
        warnings.tokenNotRevoked(failed.reason());
      }
      case RevocationResult.NotRenewed notRenewed -> warnings.tokenNotRenewed(notRenewed.reason());
    }
  }

  /** Returns whether the Vault token was revoked; empty if there was no token to revoke. */
  Optional<Boolean> tokenRevoked() {
    return tokenRevoked;
  }

  /**
   * Returns the time spent in each stage, summed over all attempts, in the order in which the
   * stages first completed.
   */
  Map<String, Duration> durations() {
    return new LinkedHashMap<>(durations);
  }

  /** Returns the stage that is running, or the stage that failed. */
  BackupStage stage() {
    return stage;
  }

  /** Runs a stage, logs how long it takes, and returns its result. */
  <T> T time(BackupStage newStage, Task<T> task) throws IOException, InterruptedException {
    Optional<BackupStage> outer = running;
    running = Optional.of(newStage);
    stage = newStage;
    Instant start = now();
    T value;
    try {
      value = task.run();
    } finally {
      running = outer;
    }
    stage = outer.orElse(newStage);
    Duration duration = Duration.between(start, now());
    durations.merge(newStage.label(), duration, Duration::plus);
    log.info(
        "Stage completed",
        field("stage", newStage.label()),
        field("durationMs", duration.toMillis()));
    return value;
  }

  /**
   * Finds the active node.
   *
   * @throws VaultException if the cluster has none for longer than an election takes
   */
  public ActiveNode findActiveNode(VaultClient vault) throws IOException, InterruptedException {
    ElectionWait wait = new ElectionWait(dependencies.clock(), dependencies.sleeper());
    return time(BackupStage.ACTIVE_NODE, () -> wait.forBackup(vault, log, deadline));
  }

  /** Returns the deadline for revoking the Vault token, which leaves time to write the receipt. */
  public Instant revocationDeadline() {
    return revocationDeadline(now(), cleanUpDeadline);
  }

  static Instant revocationDeadline(Instant now, Instant cleanUpDeadline) {
    Duration half = Duration.between(now, cleanUpDeadline).dividedBy(2);
    return now.plus(half.compareTo(MAX_REVOCATION_TIME) < 0 ? half : MAX_REVOCATION_TIME);
  }

  /** Returns an exception that says what failed and what is stored now. */
  BackupException failure(Exception cause) {
    return new BackupException(stage.label(), describeResult(), cause);
  }

  /** Returns an exception that says what was interrupted and what is stored now. */
  InterruptedException interruption(InterruptedException cause) {
    InterruptedException explained =
        new InterruptedException(
            "The backup was interrupted in stage '%s'. %s"
                .formatted(stage.label(), describeResult()));
    explained.initCause(cause);
    return explained;
  }

  private String describeResult() {
    return result.message + (attempts() > 1 ? " Attempts: " + attempts() + "." : "");
  }
}
