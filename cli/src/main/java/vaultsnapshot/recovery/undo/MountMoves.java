package vaultsnapshot.recovery.undo;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.core.tasks.IoSupplier;
import vaultsnapshot.recovery.apply.Phase;
import vaultsnapshot.recovery.apply.WriteProbe;
import vaultsnapshot.recovery.apply.WriteStep;
import vaultsnapshot.recovery.merge.MountMerge;
import vaultsnapshot.recovery.merge.WantedWrite;
import vaultsnapshot.recovery.plan.PlannedChange;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;
import vaultsnapshot.recovery.write.api.MountClient;
import vaultsnapshot.recovery.write.api.Remount;
import vaultsnapshot.vault.LogicalApi;

/** Moves mounts back, even if they swapped paths. */
public record MountMoves(IoSupplier<LogicalApi> apiSupplier) {
  private record PendingMove(
      NamespacedMount currentMount, NamespacedMount targetMount, PlannedChange change) {}

  public List<WriteStep> steps(List<DescribedWrite<WantedWrite>> writes) {
    List<PendingMove> pending = new ArrayList<>();
    for (DescribedWrite<WantedWrite> write : writes) {
      if (write.wantedWrite() instanceof WantedWrite.MountMove move) {
        pending.add(new PendingMove(move.current(), move.original(), write.change()));
      } else if (write.wantedWrite() instanceof WantedWrite.MountRecovery mount
          && mount.waitsForMove()) {
        // The pause recovers this mount at a temporary path, as another must move away first.
        pending.add(
            new PendingMove(
                MountMerge.atTemporaryPath(mount.original()), mount.original(), write.change()));
      }
    }
    return orderMoves(pending);
  }

  /** Empties {@code pending}, making each move only once its target path is free. */
  private List<WriteStep> orderMoves(List<PendingMove> pending) {
    List<WriteStep> steps = new ArrayList<>();
    while (!pending.isEmpty()) {
      Optional<PendingMove> unblocked =
          pending.stream().filter(move -> !isBlocked(move, pending)).findFirst();
      if (unblocked.isPresent()) {
        pending.remove(unblocked.get());
        steps.add(moveStep(unblocked.get(), unblocked.get().targetMount()));
      } else {
        // The moves block each other in a cycle, so move one mount to a temporary path first.
        PendingMove blocker =
            pending.stream()
                .filter(move -> blocksAnotherMove(move, pending))
                .findFirst()
                .orElseThrow();
        NamespacedMount temporary = MountMerge.atTemporaryPath(blocker.targetMount());
        pending.remove(blocker);
        steps.add(moveStep(blocker, temporary));
        pending.add(new PendingMove(temporary, blocker.targetMount(), blocker.change()));
      }
    }
    return steps;
  }

  private WriteStep moveStep(PendingMove move, NamespacedMount target) {
    NamespacedMount mount = move.currentMount();
    WriteProbe probe = () -> probeMove(mount, target);
    return WriteStep.of(Phase.MOUNT_MOVES, mount.namespace(), List.of(move.change()), probe);
  }

  /** A move can block itself, such as one from {@code a/b/} to {@code a/}. */
  private static boolean isBlocked(PendingMove move, List<PendingMove> pending) {
    return pending.stream()
        .anyMatch(other -> other.currentMount().path().overlaps(move.targetMount().path()));
  }

  private static boolean blocksAnotherMove(PendingMove move, List<PendingMove> pending) {
    return pending.stream()
        .anyMatch(other -> other.targetMount().path().overlaps(move.currentMount().path()));
  }

  private WriteProbe.ItemState probeMove(NamespacedMount currentMount, NamespacedMount target)
      throws IOException, InterruptedException {
    MountClient mountClient = MountClient.of(apiSupplier.get(), currentMount);
    if (Remount.isMountedAt(apiSupplier.get(), target)) {
      return WriteProbe.AS_WANTED;
    }
    if (!Remount.isMountedAt(apiSupplier.get(), currentMount)) {
      throw mountClient.changedSincePlanError();
    }
    return new WriteProbe.NeedsWrite(() -> Remount.move(mountClient, target));
  }
}
