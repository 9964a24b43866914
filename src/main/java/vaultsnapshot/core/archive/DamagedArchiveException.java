package vaultsnapshot.core.archive;

import java.util.OptionalLong;
import vaultsnapshot.core.errors.ExplainedException;

/** The snapshot archive is incomplete, damaged or unsuitable. The message never quotes it. */
public final class DamagedArchiveException extends ExplainedException {
  public static final String MESSAGE_PREFIX = "Snapshot is damaged: ";

  /** A cluster keeps working without auto-unseal, so truncation can be the only symptom. */
  private static final String SEAL_HINT =
      "Vault cuts snapshots short when its auto-unseal service is unavailable. If you use auto-unseal, check that Vault can use its KMS key, or its transit server and token";

  /** What is wrong. For a retryable failure, this is the message without prefix and advice. */
  private final String problem;

  private final Kind kind;

  /** 0 unless {@link #forTrailingBytes} created this exception. */
  private long trailingDataOffset;

  /** A new download might not have the damage, unless it is permanent. */
  private enum Kind {
    CORRUPT,
    TRUNCATED,
    PERMANENT
  }

  /** Creates a retryable exception, because a new download might be intact. */
  public DamagedArchiveException(String problem) {
    this(MESSAGE_PREFIX + problem, problem, Kind.CORRUPT);
  }

  private DamagedArchiveException(String message, String problem, Kind kind) {
    super(message, /* canRetry= */ kind != Kind.PERMANENT, /* cause= */ null);
    this.problem = problem;
    this.kind = kind;
  }

  /**
   * Returns the exception for a file that can't be used but isn't necessarily damaged, such as a
   * file in another format or another cluster's snapshot. The message gets no "damaged" prefix.
   */
  public static DamagedArchiveException unsuitableFile(String message) {
    return new DamagedArchiveException(message, message, Kind.PERMANENT);
  }

  /**
   * For an archive that may have been tampered with. It advises using another snapshot, but is
   * retryable, because a new download might be intact. {@code problem} has no final period.
   */
  public static DamagedArchiveException untrustworthy(String problem) {
    String message = MESSAGE_PREFIX + problem + ". Use another snapshot.";
    return new DamagedArchiveException(message, problem, Kind.CORRUPT);
  }

  /** For a complete archive with damaged records. The text has the damage, and then advice. */
  public static DamagedArchiveException forDamagedRecords(String text) {
    String message = MESSAGE_PREFIX + text;
    return new DamagedArchiveException(message, message, Kind.PERMANENT);
  }

  static DamagedArchiveException truncated(String problem) {
    return new DamagedArchiveException(MESSAGE_PREFIX + problem, problem, Kind.TRUNCATED);
  }

  /** Returns the exception for an intact archive of this size that extra bytes follow. */
  static DamagedArchiveException forTrailingBytes(long intactBytes) {
    DamagedArchiveException failure =
        new DamagedArchiveException(
            "it has trailing data, such as output from another program. Its first %1$d bytes are a complete snapshot, which you can extract with 'head -c %1$d'"
                .formatted(intactBytes));
    failure.trailingDataOffset = intactBytes;
    return failure;
  }

  /** Returns the archive's size, if the file's only fault is that extra bytes follow it. */
  public OptionalLong trailingDataOffset() {
    return trailingDataOffset > 0 ? OptionalLong.of(trailingDataOffset) : OptionalLong.empty();
  }

  /** Adds a hint about auto-unseal if the archive, a download from Vault, is truncated. */
  public DamagedArchiveException withSealHint() {
    // The hint becomes part of the problem, so that a reworded message keeps it.
    return kind == Kind.TRUNCATED ? new DamagedArchiveException(problem + ". " + SEAL_HINT) : this;
  }

  public DamagedArchiveException withAdviceIfTruncated(String advice) {
    String message = MESSAGE_PREFIX + problem + ". " + advice;
    return kind == Kind.TRUNCATED ? new DamagedArchiveException(message, problem, kind) : this;
  }

  /** Makes clear that a fresh snapshot is damaged, and that stored backups aren't affected. */
  public ExplainedException rewordForFreshSnapshot() {
    return new ExplainedException(
        "This command needs a fresh snapshot of the running cluster, but the one that Vault sent is unusable: %s. Your existing backups aren't affected."
            .formatted(withSealHint().problem),
        this);
  }
}
