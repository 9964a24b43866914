package vaultsnapshot.recovery.history;

import java.util.Collections;
import java.util.Optional;

/**
 * A tier's snapshot that shares no node with the last one outside the tiers. It may be another
 * cluster's, which {@link TierCheck} misses if that cluster has higher Raft indexes.
 */
public record OtherNodes(HistoryFile file, HistoryFile earlier) {
  public static Optional<OtherNodes> find(Timeline timeline, HistoryFile file) {
    return timeline
        .alternativeOutsideTiers(file)
        .filter(earlier ->
            !file.nodes().isEmpty() && Collections.disjoint(file.nodes(), earlier.nodes()))
        .map(earlier -> new OtherNodes(file, earlier));
  }
}
