package vaultsnapshot.recovery.undo;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.recovery.apply.Phase;
import vaultsnapshot.recovery.apply.WriteProbe;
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
public record MountMoves(
    Task<DataApi> apiSupplier, CurrentCluster clusterAtPlanning, PauseContent pauseContent) {
  private record Move(
      NamespacedMount currentMount, NamespacedMount targetMount, PlannedChange change) {}

  public List<WriteStep> steps(List<ListedWrite<WantedWrite>> writes) {
    List<WriteStep> steps = new ArrayList<>();
    List<Move> pendingMoves = new ArrayList<>();
    for (ListedWrite<WantedWrite> write : writes) {
      if (write.wantedWrite() instanceof WantedWrite.Move move) {
        pendingMoves.add(new Move(move.current(), move.original(), write.change()));
      } else if (write.wantedWrite() instanceof WantedWrite.WholeMount mount) {
        mount
            .successor()
            .filter(successor -> pauseContent.movedAsidePaths().containsKey(successor.uuid()))
            .ifPresent(successor -> steps.add(quotaUpdateStep(successor.mount(), write.change())));
        if (mount.waitsForMove()) {
          pendingMoves.add(
              new Move(
                  MountMerge.atTemporaryPath(mount.original()), mount.original(), write.change()));
        }
      }
    }
    while (!pendingMoves.isEmpty()) {
      Optional<Move> unblockedMove =
          pendingMoves.stream().filter(move -> !isBlocked(move, pendingMoves)).findFirst();
      // If the moves block each other in a cycle, move one mount to a temporary path first.
      Move nextMove =
          unblockedMove.orElseGet(() ->
              pendingMoves.stream()
                  .filter(move -> blocksAnotherMove(move, pendingMoves))
                  .findFirst()
                  .orElseThrow());
      pendingMoves.remove(nextMove);
      NamespacedMount target =
          unblockedMove.isPresent()
              ? nextMove.targetMount()
              : MountMerge.atTemporaryPath(nextMove.targetMount());
      steps.add(
          WriteStep.of(
              Phase.MOUNT_MOVES,
              nextMove.currentMount().namespace(),
              List.of(nextMove.change()),
              () -> readMoveState(nextMove.currentMount(), target)));
      if (unblockedMove.isEmpty()) {
        pendingMoves.add(new Move(target, nextMove.targetMount(), nextMove.change()));
      }
    }
    return steps;
  }

  private static boolean isBlocked(Move move, List<Move> pendingMoves) {
    return pendingMoves.stream()
        .anyMatch(other -> other.currentMount().path().overlaps(move.targetMount().path()));
  }

  private static boolean blocksAnotherMove(Move move, List<Move> pendingMoves) {
    return pendingMoves.stream()
        .anyMatch(other -> other.targetMount().path().overlaps(move.currentMount().path()));
  }

  private WriteProbe.ItemState readMoveState(NamespacedMount currentMount, NamespacedMount target)
      throws IOException, InterruptedException {
    LiveMount liveMount = LiveMount.of(apiSupplier.run(), currentMount);
    if (Remount.isAtTargetPath(apiSupplier.run(), target)) {
      return WriteProbe.DONE;
    }
    if (!Remount.isAtTargetPath(apiSupplier.run(), currentMount)) {
      throw liveMount.changedSincePlanError();
    }
    return new WriteProbe.Pending(() -> Remount.move(liveMount, target));
  }

  /**
   * Returns the step that updates the rate limit quotas of a mount that the pause renamed to make
   * room for a recovered mount. The pause changes only the mount table, so the quotas still have
   * the path from before the rename.
   */
  private WriteStep quotaUpdateStep(NamespacedMount successor, PlannedChange change) {
    FullPath movedAsidePath =
        successor
            .withPath(Objects.requireNonNull(pauseContent.movedAsidePaths().get(successor.uuid())))
            .path();
    return WriteStep.of(
        Phase.DATA,
        successor.namespace(),
        List.of(change),
        WriteProbe.ofUnverifiableRequest(() -> {
          try {
            Remount.rewriteQuotaPaths(
                apiSupplier.run(),
                clusterAtPlanning.rateLimits(),
                successor.path(),
                movedAsidePath);
          } catch (ExplainedException failure) {
            throw Remount.quotaRewriteError(movedAsidePath, failure);
          }
        }));
  }
}
