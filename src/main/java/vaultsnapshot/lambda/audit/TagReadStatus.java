package vaultsnapshot.lambda.audit;

import java.time.Instant;
import java.util.Optional;
import vaultsnapshot.lambda.audit.AuditRecord.AuditEntry;

/** What became of the last read of a snapshot's tag, in the order in which audits read tags. */
enum TagReadStatus {
  /** The read failed or showed a problem. The tag comes first until its problem is gone. */
  HAD_PROBLEM,
  NEVER_READ,
  READ;

  /** The audit's record has no field for the status, so this read time stands for a problem. */
  private static final Instant PROBLEM_MARKER_TIME = Instant.EPOCH;

  static TagReadStatus of(AuditEntry entry) {
    if (entry.tagReadAt().isEmpty()) {
      return NEVER_READ;
    }
    return entry.tagReadAt().get().equals(PROBLEM_MARKER_TIME) ? HAD_PROBLEM : READ;
  }

  /** Returns the same entry with the status {@link #HAD_PROBLEM}. */
  static AuditEntry withProblemStatus(AuditEntry entry) {
    return entry.withPrediction(entry.tag(), Optional.of(PROBLEM_MARKER_TIME));
  }
}
