package vaultsnapshot.recovery.trust;

/** What one {@link Check} of a snapshot found. SECURITY.md describes each result. */
public enum Result {
  /** The command makes no use of the check, or hasn't got what it would compare. */
  NOT_RUN(Status.NOT_CHECKED),

  AUTHENTIC(Status.PASSED),
  TWO_SEAL_KEYS(Status.NOT_CHECKED),
  SEAL_KEY_UNAVAILABLE(Status.NOT_CHECKED),
  SPARE_KEY_USED(Status.NOT_CHECKED),

  SAME_SEAL_KEY(Status.PASSED),
  OTHER_KMS_KEY(Status.FAILED),
  OTHER_TRANSIT_KEY(Status.FAILED),
  TRANSIT_WITNESS_UNREADABLE(Status.NOT_CHECKED),
  NO_WITNESS(Status.NOT_CHECKED),
  /** A forger could have caused this, so it doesn't count as a match. */
  WITNESS_UNREADABLE(Status.NOT_CHECKED),
  /** A forger could have caused this too, with an object that has their own SSE-KMS key. */
  WITNESS_DENIED(Status.NOT_CHECKED),
  /** A writer to the bucket can't have removed the user's permission to list it. */
  LISTING_DENIED(Status.NOT_CHECKED),

  INDEX_IN_ORDER(Status.PASSED),
  INDEX_DROPS(Status.FAILED),

  OTHER_NODES(Status.FAILED),

  SAME_CLUSTER_ID(Status.PASSED),
  OTHER_CLUSTER_ID(Status.FAILED),
  NO_CLUSTER_ID(Status.FAILED),

  OWN_KEYS(Status.PASSED),
  SOURCE_KEYS(Status.PASSED),
  ONLY_SEAL_KEY(Status.FAILED),
  UNRELATED_KEYS(Status.FAILED),
  UNPROVEN_CLUSTER_ID(Status.FAILED),
  NOT_TIED(Status.NOT_CHECKED),

  LIKE_FIRST(Status.PASSED),
  OTHER_KEYS_THAN_FIRST(Status.FAILED),
  OTHER_ID_THAN_FIRST(Status.FAILED);

  public enum Status {
    PASSED,
    FAILED,
    NOT_CHECKED
  }

  private final Status status;

  Result(Status status) {
    this.status = status;
  }

  public Status status() {
    return status;
  }
}
