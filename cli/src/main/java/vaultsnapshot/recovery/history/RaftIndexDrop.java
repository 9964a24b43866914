package vaultsnapshot.recovery.history;

import java.util.List;
import java.util.stream.IntStream;

/**
 * Two consecutive snapshots, of which the newer has the lower Raft index. One cluster's Raft index
 * never decreases, so they may be from different clusters, or one may have a wrong time.
 */
public record RaftIndexDrop(HistoryFile newerSnapshot, HistoryFile olderSnapshot) {
  public static List<RaftIndexDrop> findAll(List<HistoryFile> newestFirst) {
    return IntStream.range(1, newestFirst.size())
        .mapToObj(i -> new RaftIndexDrop(newestFirst.get(i - 1), newestFirst.get(i)))
        .filter(pair -> pair.newerSnapshot().raftIndex() < pair.olderSnapshot().raftIndex())
        .toList();
  }
}
