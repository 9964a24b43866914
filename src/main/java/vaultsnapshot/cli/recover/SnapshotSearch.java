package vaultsnapshot.cli.recover;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import vaultsnapshot.cli.selection.CatalogConnection;
import vaultsnapshot.cli.selection.OlderSnapshots;
import vaultsnapshot.cli.selection.OpenedSnapshot;
import vaultsnapshot.cli.selection.SnapshotDownloads;
import vaultsnapshot.cli.terminal.CommandContext;
import vaultsnapshot.core.archive.DamagedArchiveException;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.text.Amounts;
import vaultsnapshot.recovery.plan.PathsLeftOut;
import vaultsnapshot.recovery.recover.Origin;
import vaultsnapshot.recovery.recover.model.RecoveryRequest;
import vaultsnapshot.recovery.recover.model.WantedPath;
import vaultsnapshot.recovery.snapshot.NamespacedMount;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.kv.KvSecrets;

/**
 * Reads older snapshots, the newest first, until one has an absent path, has something to repair,
 * or gives a different plan.
 */
final class SnapshotSearch {
  private final SnapshotRecovery recovery;
  private final SnapshotOpener opener;
  private final OlderSnapshots older;
  private Optional<SnapshotPlan> found = Optional.empty();
  private int compared;

  /** What each snapshot is planned with. */
  private record Query(
      RecoveryRequest request, PathsLeftOut withheld, Set<String> knownExclusions) {}

  @FunctionalInterface
  private interface Goal {
    boolean isMetBy(SnapshotPlan plan) throws IOException, InterruptedException;
  }

  SnapshotSearch(SnapshotRecovery recovery, SnapshotOpener opener, OlderSnapshots older) {
    this.recovery = recovery;
    this.opener = opener;
    this.older = older;
  }

  /** Finds a snapshot that has any of the request's paths. The caller closes it. */
  Optional<SnapshotPlan> findPresent(RecoveryRequest request)
      throws IOException, InterruptedException {
    return find(
        new Query(request, PathsLeftOut.NOTHING, Set.of()),
        plan -> !plan.run().details().absent().containsAll(request.selection().paths()));
  }

  /** Finds a snapshot with something to repair at paths where a newer one matched the cluster. */
  Optional<SnapshotPlan> findDamage(RecoveryRequest request)
      throws IOException, InterruptedException {
    return find(
        new Query(request, PathsLeftOut.NOTHING, request.selection().excluded()),
        plan -> !plan.run().damaged().isEmpty());
  }

  /** Finds a snapshot whose plan differs from one that the user has seen. */
  Optional<SnapshotPlan> findOther(RecoveryRequest request, SnapshotPlan seen)
      throws IOException, InterruptedException {
    return find(
        new Query(request, seen.run().withheld(), request.selection().excluded()),
        plan -> plan.differsFrom(seen));
  }

  /** Says how many snapshots were compared, which leaves out those that couldn't be read. */
  String extent() {
    return (compared == older.newestFirst().size() ? "" : compared + " of ")
        + Amounts.count(older.newestFirst().size(), "older snapshot");
  }

  private SnapshotPlan plan(Query query, OpenedSnapshot opened)
      throws IOException, InterruptedException {
    return recovery.plan(
        query.request(), query.withheld(), opened, Origin.searched(query.knownExclusions()));
  }

  /**
   * Detects cheaply that a snapshot lacks all wanted KV secrets. Planning would decrypt all names
   * twice.
   */
  private static boolean lacksAll(OpenSnapshot snapshot, List<WantedPath> paths)
      throws IOException {
    try {
      SnapshotMounts mounts = new SnapshotMounts(snapshot);
      for (WantedPath path : paths) {
        Optional<NamespacedMount> engine =
            mounts.owning(path.path()).filter(mount -> path.path().startsWith(mount.pathText()));
        if (engine.isEmpty()
            || !new KvSecrets(mounts.home(engine.get()))
                .certainlyLacks(
                    engine.get().entry(),
                    path.path().substring(engine.get().pathText().length()))) {
          return false;
        }
      }
      return true;
    } catch (DamagedArchiveException leftToThePlan) {
      return false;
    }
  }

  private Optional<SnapshotPlan> find(Query query, Goal goal)
      throws IOException, InterruptedException {
    CommandContext context = recovery.context();
    try (CatalogConnection store = CatalogConnection.open(context);
        SnapshotDownloads downloads = new SnapshotDownloads(context, store, older.newestFirst())) {
      older.search(key -> {
        if (!context.terminal()) {
          context.note("Reading " + store.settings().location(key));
        }
        Optional<OpenedSnapshot> opened = open(downloads, key);
        return opened.isPresent() && examine(opened.get(), query, goal, downloads);
      });
    }
    if (found.isPresent() && context.terminal()) {
      context.note("Found " + found.get().opened().file().location());
    }
    return found;
  }

  /** Names the snapshot and returns nothing if it can't be read. */
  private Optional<OpenedSnapshot> open(SnapshotDownloads downloads, String key)
      throws IOException, InterruptedException {
    try {
      return Optional.of(OpenedSnapshot.of(downloads.fetch(key), opener::unseal));
    } catch (ExplainedException failure) {
      recovery.context().note("Not searched: %s: %s".formatted(key, failure.getMessage()));
      return Optional.empty();
    }
  }

  /** Keeps the snapshot open only if it meets the goal. */
  private boolean examine(
      OpenedSnapshot opened, Query query, Goal goal, SnapshotDownloads downloads)
      throws IOException, InterruptedException {
    try {
      compared++;
      if (lacksAll(opened.snapshot(), query.request().selection().paths())) {
        return false;
      }
      boolean isClusterOutdated = recovery.cluster().hasSnapshot();
      SnapshotPlan plan = plan(query, opened);
      if (!goal.isMetBy(plan)) {
        return false;
      }
      downloads.cancel();
      opened.file().hash(recovery.context());
      if (isClusterOutdated) {
        // One snapshot of the cluster serves the search, but the plan that gets written must be
        // current.
        recovery.cluster().forget();
        plan = plan(query, opened);
        if (!goal.isMetBy(plan)) {
          return false;
        }
      }
      found = Optional.of(plan);
      return true;
    } finally {
      if (found.isEmpty()) {
        opened.close();
      }
    }
  }
}
