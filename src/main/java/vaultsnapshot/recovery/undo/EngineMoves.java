package vaultsnapshot.recovery.undo;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.core.vault.DataApi;
import vaultsnapshot.recovery.apply.Phase;
import vaultsnapshot.recovery.apply.Probe;
import vaultsnapshot.recovery.apply.WriteStep;
import vaultsnapshot.recovery.merge.EngineMerge;
import vaultsnapshot.recovery.merge.Wanted;
import vaultsnapshot.recovery.pause.PauseContent;
import vaultsnapshot.recovery.pause.PresentCluster;
import vaultsnapshot.recovery.plan.PlannedChange;
import vaultsnapshot.recovery.snapshot.Engine;
import vaultsnapshot.recovery.snapshot.FullPath;
import vaultsnapshot.recovery.write.api.LiveEngine;
import vaultsnapshot.recovery.write.api.Remount;

/** Gives engines their old paths, also if one has the path of another. */
public record EngineMoves(Task<DataApi> api, PresentCluster planned, PauseContent pause) {
  /** An engine at its present path, and at the one that it is to get. */
  private record Move(Engine now, Engine target, PlannedChange change) {}

  public List<WriteStep> steps(List<ListedWrite<Wanted>> all) {
    List<WriteStep> steps = new ArrayList<>();
    List<Move> open = new ArrayList<>();
    for (ListedWrite<Wanted> write : all) {
      if (write.wanted() instanceof Wanted.Move move) {
        open.add(new Move(move.expected(), move.original(), write.change()));
      } else if (write.wanted() instanceof Wanted.WholeEngine engine) {
        engine
            .successor()
            .filter(successor -> pause.movedAside().containsKey(successor.uuid()))
            .ifPresent(successor -> steps.add(repointQuotas(successor.engine(), write.change())));
        if (engine.waitsForMove()) {
          open.add(
              new Move(EngineMerge.waiting(engine.original()), engine.original(), write.change()));
        }
      }
    }
    while (!open.isEmpty()) {
      Optional<Move> free = open.stream().filter(move -> !isBlocked(move, open)).findFirst();
      // If each waits for another, one of those that are in the way steps aside.
      Move next =
          free.orElseGet(
              () -> open.stream().filter(move -> isInTheWay(move, open)).findFirst().orElseThrow());
      open.remove(next);
      Engine target = free.isPresent() ? next.target() : EngineMerge.waiting(next.target());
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

  private Probe.Reading read(Engine now, Engine target) throws IOException, InterruptedException {
    LiveEngine live = LiveEngine.of(api.run(), now);
    if (Remount.isAt(api.run(), target)) {
      return Probe.DONE;
    }
    live.requireUnchanged();
    return new Probe.Pending(() -> Remount.move(live, target));
  }

  /** The pause has moved a successor aside, but its quotas still name the old path. */
  private WriteStep repointQuotas(Engine successor, PlannedChange change) {
    FullPath aside =
        successor.at(Objects.requireNonNull(pause.movedAside().get(successor.uuid()))).path();
    return WriteStep.of(
        Phase.DATA,
        successor.namespace(),
        List.of(change),
        Probe.blind(() -> {
          try {
            Remount.repoint(api.run(), planned.limits(), successor.path(), aside);
          } catch (ExplainedException failure) {
            throw Remount.quotaFailure(aside, failure);
          }
        }));
  }
}
