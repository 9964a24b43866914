package vaultsnapshot.core.archive;

import java.util.OptionalLong;
import vaultsnapshot.core.errors.ExplainedException;

/** The snapshot archive is incomplete or damaged. The message never quotes its content. */
public final class DamagedArchiveException extends ExplainedException {
  public static final String PREFIX = "Snapshot is damaged: ";

  /**
   * A cluster that loses its auto-unseal service keeps working, so truncated snapshots can be the
   * only symptom.
   */
  private static final String SEAL_HINT =
      "Vault cuts snapshots short when its auto-unseal service is unavailable. If you use auto-unseal, check that Vault can use its KMS key, or its transit server and token";

  private final String problem;
  private final boolean brokeOff;
  private long completeBytes;

  /** Creates a failure that a new download can fix. */
  public DamagedArchiveException(String problem) {
    this(problem, "", false);
  }

  private DamagedArchiveException(String problem, String advice, boolean brokeOff) {
    super(PREFIX + problem + advice, true, null);
    this.problem = problem;
    this.brokeOff = brokeOff;
  }

  private DamagedArchiveException(String message, boolean canRetry) {
    super(message, canRetry, null);
    this.problem = message;
    this.brokeOff = false;
  }

  /**
   * Returns the exception for a file that isn't a plain snapshot, but isn't necessarily damaged.
   */
  public static DamagedArchiveException ofOtherFile(String message) {
    return new DamagedArchiveException(message, false);
  }

  /**
   * Returns the failure of an archive that no new download can fix.
   *
   * @param problem without a period at its end
   */
  public static DamagedArchiveException unusable(String problem) {
    return new DamagedArchiveException(problem, ". Use another snapshot.", false);
  }

  /**
   * Returns the failure of a complete archive with damaged records. The text includes the advice.
   */
  public static DamagedArchiveException ofRecords(String text) {
    return new DamagedArchiveException(PREFIX + text, false);
  }

  /** Returns the exception for a truncated archive. */
  static DamagedArchiveException brokenOff(String problem) {
    return new DamagedArchiveException(problem, "", true);
  }

  /** Returns the failure of a verified archive that has more bytes after its end. */
  static DamagedArchiveException tooLong(long end) {
    DamagedArchiveException failure =
        new DamagedArchiveException(
            "it has trailing data, such as output from another program. Its first %1$d bytes are a complete snapshot, which you can extract with 'head -c %1$d'"
                .formatted(end));
    failure.completeBytes = end;
    return failure;
  }

  /** Returns the size of the snapshot, if its only fault is that more bytes follow. */
  public OptionalLong completeBytes() {
    return completeBytes > 0 ? OptionalLong.of(completeBytes) : OptionalLong.empty();
  }

  /**
   * Returns this failure for a download from Vault, with a hint about auto-unseal if the archive is
   * truncated.
   */
  public DamagedArchiveException inDownload() {
    return brokeOff ? new DamagedArchiveException(problem + ". " + SEAL_HINT) : this;
  }

  /**
   * Rewords this failure for a fresh snapshot of the running cluster, to make clear that stored
   * backups aren't affected.
   */
  public ExplainedException ofRunningCluster() {
    return new ExplainedException(
        "This command needs a fresh snapshot of the running cluster, but the one that Vault sent is unusable: %s. Your existing backups aren't affected."
            .formatted(inDownload().problem),
        this);
  }
}
