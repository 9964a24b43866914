package vaultsnapshot.recovery.trust;

import java.util.EnumMap;
import java.util.Map;
import java.util.Set;

/**
 * The result of every check of one snapshot. {@link SnapshotGate} adds them as they become known,
 * because some are needed before anyone enters a key, and others need the running cluster's keys.
 */
public final class SnapshotChecks {
  private final String location;
  private final long raftIndex;
  private final Neighbors neighbors;
  private final Map<Check, Finding> findings = new EnumMap<>(Check.class);

  public SnapshotChecks(String location, long raftIndex, Neighbors neighbors) {
    this.location = location;
    this.raftIndex = raftIndex;
    this.neighbors = neighbors;
  }

  public Result resultOf(Check check) {
    return get(check).result();
  }

  /** Returns whether the checksums are authentic, and nothing casts doubt on their key. */
  public boolean isCheckedForForgery() {
    return resultOf(Check.CHECKSUMS) == Result.AUTHENTIC && !isSealKeyDoubtful();
  }

  public boolean isSealKeyDoubtful() {
    return !Set.of(Result.SAME_SEAL_KEY, Result.NO_WITNESS, Result.NOT_RUN)
        .contains(resultOf(Check.SEAL_KEY));
  }

  /**
   * Leaves the Raft index to a later {@link SnapshotGate#checkTime}, if any. That check costs
   * requests, so a series of snapshots doesn't repeat it for each.
   */
  public void postponeTime() {
    put(Check.RAFT_INDEX, Finding.NOT_RUN);
  }

  String location() {
    return location;
  }

  long raftIndex() {
    return raftIndex;
  }

  Neighbors neighbors() {
    return neighbors;
  }

  boolean has(Check check) {
    return findings.containsKey(check);
  }

  Finding get(Check check) {
    return findings.getOrDefault(check, Finding.NOT_RUN);
  }

  void put(Check check, Finding finding) {
    findings.put(check, finding);
  }
}
