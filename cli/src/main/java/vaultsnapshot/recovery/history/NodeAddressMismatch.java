package vaultsnapshot.recovery.history;

import java.util.Collections;
import java.util.Optional;

/**
 * A snapshot in a tier folder (such as {@code daily/}) that has no node address in common with the
 * last earlier snapshot outside the tier folders. It may be from another cluster. {@link
 * TierClusterMismatch} misses that if the other cluster has higher Raft indexes.
 */
public record NodeAddressMismatch(HistoryFile tierSnapshot, HistoryFile earlierSnapshot) {
  /** Returns the mismatch if the file is in a tier folder and has one. Sends no request. */
  public static Optional<NodeAddressMismatch> find(
      TierComparison tierComparison, HistoryFile file) {
    return tierComparison
        .findChoiceOutsideTiers(file)
        .filter(earlier ->
            !file.nodeAddresses().isEmpty()
                && Collections.disjoint(file.nodeAddresses(), earlier.nodeAddresses()))
        .map(earlier -> new NodeAddressMismatch(file, earlier));
  }
}
