package vaultsnapshot.cli.recover;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import vaultsnapshot.cli.selection.CatalogConnection;
import vaultsnapshot.cli.selection.DamageWarning;
import vaultsnapshot.cli.selection.TemporarySnapshot;
import vaultsnapshot.core.catalog.ListedSnapshot;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.recovery.inspect.diff.Change;
import vaultsnapshot.recovery.inspect.diff.Scope;
import vaultsnapshot.recovery.inspect.diff.SnapshotDiff;
import vaultsnapshot.recovery.pause.CurrentClusterReader;
import vaultsnapshot.recovery.snapshot.FullPath;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;

/** Compares each snapshot in the bucket with the next, starting at the running cluster. */
final class RecentChanges {
  private final ClusterAccess access;
  private final Deque<String> unread = new ArrayDeque<>();
  private final List<Interval> intervals = new ArrayList<>();

  /** What changed between the snapshot at {@code location} and the next newer one. */
  record Interval(
      String location, Instant takenAt, Map<Change.Kind, Long> counts, Optional<String> example) {}

  private record Opened(TemporarySnapshot file, OpenSnapshot snapshot) {
    void close() throws IOException {
      snapshot.close();
      file.close();
    }
  }

  /** Lists the snapshots, without reading any. */
  RecentChanges(ClusterAccess access) throws IOException, InterruptedException {
    this.access = access;
    try (CatalogConnection store = CatalogConnection.open(access.context())) {
      store.catalog().list().stream()
          .map(ListedSnapshot::name)
          .filter(name -> !name.beforeRestore())
          .forEach(name -> unread.add(store.settings().location(name.key())));
      if (unread.isEmpty()) {
        throw new ExplainedException(store.notFound());
      }
    }
  }

  List<Interval> newestFirst() {
    return List.copyOf(intervals);
  }

  boolean hasMore() {
    return !unread.isEmpty();
  }

  /** Keeps at most two of the stored snapshots on disk at a time. */
  void readMore(int count) throws IOException, InterruptedException {
    Deque<Opened> open = new ArrayDeque<>();
    try (CurrentClusterReader reader = new CurrentClusterReader(access)) {
      OpenSnapshot running = reader.readWithAnyToken().snapshot();
      if (!intervals.isEmpty()) {
        open.add(open(intervals.getLast().location(), running));
      }
      for (int i = 0; i < count && hasMore(); i++) {
        OpenSnapshot newer = open.isEmpty() ? running : open.getLast().snapshot();
        String location = unread.remove();
        try {
          open.add(open(location, running));
        } catch (ExplainedException unreadable) {
          access.context().warn("Skipping %s: %s".formatted(location, unreadable.getMessage()));
          continue;
        }
        intervals.add(compare(open.getLast(), newer));
        if (open.size() > 1) {
          open.remove().close();
        }
      }
    } finally {
      for (Opened each : open) {
        each.close();
      }
    }
  }

  private Opened open(String location, OpenSnapshot keys) throws IOException, InterruptedException {
    TemporarySnapshot file = TemporarySnapshot.fetch(access.context(), location);
    try {
      OpenSnapshot opened = access.unsealer().unsealWith(file.read(), keys);
      return new Opened(file, DamageWarning.checkSnapshot(access.context(), location, opened));
    } catch (IOException | InterruptedException | RuntimeException failure) {
      file.close();
      throw failure;
    }
  }

  private Interval compare(Opened older, OpenSnapshot newer)
      throws IOException, InterruptedException {
    Scope scope = new Scope(FullPath.prefixOf(access.context().namespace()), "");
    List<Change> changes = SnapshotDiff.between(older.snapshot(), newer, scope).changes();
    return new Interval(
        older.file().location(),
        older.file().takenAt(older.snapshot()),
        changes.stream().collect(Collectors.groupingBy(Change::kind, Collectors.counting())),
        changes.stream()
            .filter(change -> change.kind() != Change.Kind.ADDED)
            .map(Change::path)
            .findFirst());
  }
}
