package vaultsnapshot.recovery.recover;

import java.io.IOException;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.core.vault.DataApi;
import vaultsnapshot.recovery.recover.online.LiveEngine;

/**
 * The live engine that a plan writes to.
 *
 * @param shownPath its path with the namespace that the user has typed before it
 */
public record PlannedEngine(DataApi api, LiveEngine engine, String shownPath) {
  /** Another engine at its path can have other readers, or another API. */
  void requireUnchanged() throws IOException, InterruptedException {
    if (LiveEngine.find(api, engine.path())
        .filter(now -> now.uuid().equals(engine.uuid()) && now.type().equals(engine.type()))
        .isEmpty()) {
      throw new ExplainedException(
          "The engine %s has changed since you started. Run the command again."
              .formatted(Printable.line(shownPath)));
    }
  }
}
