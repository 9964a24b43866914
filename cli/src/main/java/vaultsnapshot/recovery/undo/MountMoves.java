package vaultsnapshot.recovery.undo;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.recovery.apply.Phase;
import vaultsnapshot.recovery.apply.Probe;
import vaultsnapshot.recovery.apply.WriteStep;
import vaultsnapshot.recovery.merge.MountMerge;
import vaultsnapshot.recovery.merge.WantedWrite;
import vaultsnapshot.recovery.pause.CurrentCluster;
import vaultsnapshot.recovery.pause.PauseContent;
import vaultsnapshot.recovery.plan.PlannedChange;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.write.api.LiveMount;
import vaultsnapshot.recovery.write.api.Remount;
import vaultsnapshot.vault.DataApi;

/** Moves mounts back to their old paths, even if they have swapped paths. */
public record MountMoves(Task<DataApi> api, CurrentCluster planned, PauseContent pause) {
  /**
   * A pending move of a mount from its current path ({@code now}) to the path of {@code target}.
   */
  private record Move(NamespacedMount now, NamespacedMount target, PlannedChange change) {}

  public List<WriteStep> steps(List<ListedWrite<WantedWrite>> all) {
    List<WriteStep> steps = new ArrayList<>();
    List<Move> open = new ArrayList<>();
    for (ListedWrite<WantedWrite> write : all) {
      if (write.wanted() instanceof WantedWrite.Move move) {
        open.add(new Move(move.current(), move.original(), write.change()));
      } else if (write.wanted() instanceof WantedWrite.WholeMount mount) {
        mount
            .successor()
            .filter(successor -> pause.movedAside().containsKey(successor.uuid()))
            .ifPresent(successor -> steps.add(repointQuotas(successor.mount(), write.change())));
        if (mount.waitsForMove()) {
          open.add(
              new Move(
                  MountMerge.atTemporaryPath(mount.original()), mount.original(), write.change()));
        }
      }
    }
    while (!open.isEmpty()) {
      Optional<Move> free = open.stream().filter(move -> !isBlocked(move, open)).findFirst();
      // If the moves block each other in a cycle, move one mount to a temporary path first.
      Move next =
          free.orElseGet(
              () -> open.stream().filter(move -> isInTheWay(move, open)).findFirst().orElseThrow());
      open.remove(next);
      NamespacedMount target =
          free.isPresent() ? next.target() : MountMerge.atTemporaryPath(next.target());
      steps.add(
          WriteStep.of(
              Phase.MOVES,
              next.now().namespace(),
              List.of(next.change()),
              () -> read(next.now(), target)));
      if (free.isEmpty()) {
        open.add(new Move(target, next.target(), next.change()));
      }
    }
    return steps;
  }

  private static boolean isBlocked(Move move, List<Move> open) {
    return open.stream().anyMatch(other -> other.now().path().overlaps(move.target().path()));
  }

  private static boolean isInTheWay(Move move, List<Move> open) {
    return open.stream().anyMatch(other -> other.target().path().overlaps(move.now().path()));
  }

  private Probe.ItemState read(NamespacedMount now, NamespacedMount target)
      throws IOException, InterruptedException {
    LiveMount live = LiveMount.of(api.run(), now);
    if (Remount.isAt(api.run(), target)) {
      return Probe.DONE;
    }
    if (!Remount.isAt(api.run(), now)) {
      throw live.changedSincePlanError();
    }
    return new Probe.Pending(() -> Remount.move(live, target));
  }

  /**
   * Returns the step that updates the rate limit quotas of a mount that the pause renamed to make
   * room for a recovered mount. The pause changes only the mount table, so the quotas still have
   * the path from before the rename.
   */
  private WriteStep repointQuotas(NamespacedMount successor, PlannedChange change) {
    FullPath aside =
        successor.withPath(Objects.requireNonNull(pause.movedAside().get(successor.uuid()))).path();
    return WriteStep.of(
        Phase.DATA,
        successor.namespace(),
        List.of(change),
        Probe.unverifiable(() -> {
          try {
            Remount.repoint(api.run(), planned.rateLimits(), successor.path(), aside);
          } catch (ExplainedException failure) {
            throw Remount.quotaFailure(aside, failure);
          }
        }));
  }
}
