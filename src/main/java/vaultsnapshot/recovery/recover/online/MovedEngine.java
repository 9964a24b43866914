package vaultsnapshot.recovery.recover.online;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.vault.Polling;
import vaultsnapshot.recovery.recover.online.item.LiveEngine;
import vaultsnapshot.recovery.recover.online.item.LiveEngines;
import vaultsnapshot.recovery.recover.plan.Difference;
import vaultsnapshot.recovery.recover.plan.Difference.State;
import vaultsnapshot.recovery.recover.plan.LiveComparison;
import vaultsnapshot.recovery.recover.plan.RecoveryRequest;
import vaultsnapshot.recovery.snapshot.Engine;

/** An engine or login method that has another path than in the snapshot. */
final class MovedEngine {
  private static final Duration MOVE_LIMIT = Duration.ofMinutes(2);

  private final RecoveryRequest request;
  private final Engine engine;

  MovedEngine(RecoveryRequest request, Engine engine) {
    this.request = request;
    this.engine = engine;
  }

  LiveComparison compare() throws IOException, InterruptedException {
    LiveEngines engines = new LiveEngines(request.api());
    LiveEngine live =
        engines
            .find(engine)
            .orElseThrow(() -> new ExplainedException("Vault no longer has this engine."));
    if (live.fullPath().equals(engine.fullPath())) {
      return LiveComparison.of(Difference.SAME);
    }
    String from = request.show(live.fullPath());
    if (request.overwrite() && engines.atPathOf(engine).isPresent()) {
      return LiveComparison.of(
          Difference.because(
              "It is at %s now, and can't move back, because another engine has its old path. Move that one away first."
                  .formatted(from)));
    }
    return new LiveComparison(
        Difference.of(
            State.LOSES_VALUE,
            List.of("move it back from %s, which revokes its leases and tokens".formatted(from))),
        () -> moveBack(live));
  }

  private void moveBack(LiveEngine live) throws IOException, InterruptedException {
    if (live.api().namespace().equals(engine.namespace())) {
      live.api().write("sys/remount", Json.of("from", live.path(), "to", engine.mount().path()));
    } else {
      live.api()
          .in("")
          .write("sys/remount", Json.of("from", live.fullPath(), "to", engine.fullPath()));
    }
    Polling.REAL_TIME.until(
        MOVE_LIMIT, () -> new LiveEngines(request.api()).atPathOf(engine).isPresent());
  }
}
