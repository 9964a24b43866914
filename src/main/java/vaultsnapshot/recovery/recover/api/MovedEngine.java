package vaultsnapshot.recovery.recover.api;

import java.io.IOException;
import java.util.List;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.vault.login.TokenStatus;
import vaultsnapshot.recovery.compare.Difference;
import vaultsnapshot.recovery.compare.Difference.State;
import vaultsnapshot.recovery.compare.LiveComparison;
import vaultsnapshot.recovery.plan.Problem;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.recover.model.RecoveryRequest;
import vaultsnapshot.recovery.snapshot.Engine;
import vaultsnapshot.recovery.snapshot.FullPath;
import vaultsnapshot.recovery.write.api.LiveEngine;
import vaultsnapshot.recovery.write.api.LiveEngines;
import vaultsnapshot.recovery.write.api.Remount;

/** An engine or login method that has another path than in the snapshot. */
final class MovedEngine {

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
            .orElseThrow(() ->
                new ExplainedException(
                    "This secrets engine is no longer mounted in Vault. To get it back, run 'recover MOUNT/ --whole'."));
    if (live.fullPath().equals(engine.fullPath())) {
      return LiveComparison.of(Difference.SAME);
    }
    FullPath from = new FullPath(live.fullPath());
    if (request.overwrite() && engines.atPathOf(engine).isPresent()) {
      return LiveComparison.of(Difference.because(Problem.MOUNT_PATH_TAKEN.about(from)));
    }
    if (request.overwrite() && hasIssuedOwnToken(live)) {
      return LiveComparison.of(
          Difference.of(
              State.FINAL,
              List.of(Problem.TOKEN_LOSES_MOUNT.about(from), Problem.NEEDS_OTHER_TOKEN.note())));
    }
    return new LiveComparison(
        Difference.of(
                State.LOSES_VALUE,
                List.of(SideEffect.MOVES_MOUNT.about(from), SideEffect.REVOKES_LEASES.note()))
            .seeing(from),
        () -> Remount.move(live, engine));
  }

  private boolean hasIssuedOwnToken(LiveEngine live) throws IOException, InterruptedException {
    if (!engine.mount().isLogin()) {
      return false;
    }
    TokenStatus token = request.api().ownToken();
    return FullPath.of(token.namespace(), token.path()).text().startsWith(live.fullPath());
  }
}
