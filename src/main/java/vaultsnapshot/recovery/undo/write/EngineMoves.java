package vaultsnapshot.recovery.undo.write;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import vaultsnapshot.core.vault.DataApi;
import vaultsnapshot.recovery.merge.EngineMerge;
import vaultsnapshot.recovery.merge.Wanted;
import vaultsnapshot.recovery.snapshot.Engine;
import vaultsnapshot.recovery.snapshot.FullPath;
import vaultsnapshot.recovery.write.api.ChangedSincePlan;
import vaultsnapshot.recovery.write.api.LiveEngine;
import vaultsnapshot.recovery.write.api.Remount;
import vaultsnapshot.recovery.write.api.WriteLog;
import vaultsnapshot.recovery.write.pause.PauseContent;
import vaultsnapshot.recovery.write.pause.PresentCluster;

/** Gives engines their old paths, also if one has the path of another. */
record EngineMoves(DataApi api, WriteLog log) {
  /** An engine at its present path, and at the one that it is to get. */
  private record Move(Engine now, Engine target) {}

  /** The pause has moved successors aside, but their quotas still name the old paths. */
  void repointQuotas(PresentCluster planned, PauseContent pause)
      throws IOException, InterruptedException {
    for (Map.Entry<String, String> moved : pause.movedAside().entrySet()) {
      Engine engine = planned.engines().byUuid(moved.getKey()).orElseThrow();
      FullPath aside = engine.at(moved.getValue()).path();
      log.attempt(aside, () -> Remount.repoint(api, planned.limits(), engine.path(), aside));
    }
  }

  void run(List<Wanted> all) throws IOException, InterruptedException {
    List<Move> open = new ArrayList<>();
    for (Wanted wanted : all) {
      if (wanted instanceof Wanted.Move move) {
        open.add(new Move(move.expected(), move.original()));
      } else if (wanted instanceof Wanted.WholeEngine engine && engine.waitsForMove()) {
        open.add(new Move(EngineMerge.waiting(engine.original()), engine.original()));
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
      if (log.attempt(next.target().path(), () -> move(next.now(), target)) && free.isEmpty()) {
        open.add(new Move(target, next.target()));
      }
    }
  }

  private static boolean isBlocked(Move move, List<Move> open) {
    return open.stream().anyMatch(other -> other.now().path().overlaps(move.target().path()));
  }

  private static boolean isInTheWay(Move move, List<Move> open) {
    return open.stream().anyMatch(other -> other.target().path().overlaps(move.now().path()));
  }

  private void move(Engine now, Engine target) throws IOException, InterruptedException {
    LiveEngine live = LiveEngine.of(api, now);
    ChangedSincePlan.throwUnless(live.isUnchanged());
    Remount.move(live, target);
  }
}
