package vaultsnapshot.recovery.recover;

import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntConsumer;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.vault.Polling;
import vaultsnapshot.recovery.recover.online.Difference;
import vaultsnapshot.recovery.recover.online.Difference.State;
import vaultsnapshot.recovery.recover.online.Item;
import vaultsnapshot.recovery.recover.online.MissingEngine;
import vaultsnapshot.recovery.recover.online.RecoveryRequest;

/** Writes the items of a confirmed plan through the API, and checks each. */
public final class Recovery {
  /** A standby of OpenBao answers reads itself, and shows a write a moment later. */
  private static final Duration STANDBY_DELAY = Duration.ofSeconds(2);

  private final RecoveryRequest request;
  private final RecoveryPlan plan;
  private final Polling polling;
  private final Set<String> recovered = ConcurrentHashMap.newKeySet();
  private final Map<String, String> failures;
  private final Map<String, Difference> expiring;
  private final Map<String, List<String>> lostFields;

  public Recovery(RecoveryRequest request, RecoveryPlan plan, Polling polling) {
    this.request = request;
    this.plan = plan;
    this.polling = polling;
    this.lostFields = new ConcurrentSkipListMap<>(plan.lostFields());
    this.failures = new ConcurrentSkipListMap<>(plan.refusals());
    this.expiring = new ConcurrentSkipListMap<>(plan.items(RecoveryPlan.Action.EXPIRES));
  }

  /**
   * Writes the items. A failure doesn't stop the others.
   *
   * @param progress receives the number of recovered items
   * @throws IOException if an engine has changed, or couldn't be enabled again. Then nothing was
   *     written
   */
  public RecoveryResult run(IntConsumer progress) throws IOException {
    try {
      for (PlannedEngine engine : plan.engines()) {
        engine.requireUnchanged();
      }
      for (MissingEngine engine : plan.missingEngines()) {
        engine.enable();
      }
      writeAll(progress);
      return new RecoveryResult(recovered.size(), failures, expiring, lostFields, false);
    } catch (InterruptedException | ClosedByInterruptException interrupted) {
      return new RecoveryResult(recovered.size(), failures, expiring, lostFields, true);
    }
  }

  private void writeAll(IntConsumer progress) throws IOException, InterruptedException {
    Map<String, Difference> open = new ConcurrentSkipListMap<>(plan.writes());
    try {
      for (SelectedItems source : plan.sources()) {
        source.forEach((item, target) -> {
          Difference confirmed = open.remove(target);
          if (confirmed != null) {
            write(item, target, confirmed);
            progress.accept(recovered.size());
          }
        });
      }
    } catch (ExplainedException outage) {
      // This includes the writes that were under way.
      plan.writes().keySet().stream()
          .filter(path -> !recovered.contains(path))
          .forEach(path -> failures.putIfAbsent(path, outage.getMessage()));
    }
  }

  private void write(Item item, String path, Difference confirmed)
      throws IOException, InterruptedException {
    try {
      boolean inNewEngine =
          plan.missingEngines().stream().anyMatch(engine -> path.startsWith(engine.shownPath()));
      Difference now = inNewEngine ? confirmed : item.comparison().compare(path);
      // An earlier item can have put it right.
      if (!now.equals(confirmed) && now.state() != State.SAME) {
        failures.put(path, "It has changed since you started. Run the command again.");
        return;
      }
      Difference left = now.state() == State.SAME ? now : writeAndCompare(item, path);
      if (left.state() == State.SAME) {
        recovered.add(path);
        if (!left.lost().isEmpty()) {
          lostFields.put(path, left.losing(confirmed.lost()).lost());
        }
        left.remarks().forEach(_ -> expiring.put(path, left));
      } else {
        failures.put(
            path,
            "Vault accepted it, but it still differs: "
                + (left.state() == State.MISSING
                    ? "it is missing"
                    : String.join(", ", left.remarks())));
      }
    } catch (ExplainedException failure) {
      failures.put(path, failure.getMessage());
      request.stopInOutage(failure);
    }
  }

  private Difference writeAndCompare(Item item, String path)
      throws IOException, InterruptedException {
    item.write().accept(path);
    AtomicReference<Difference> last = new AtomicReference<>(Difference.MISSING);
    boolean same =
        polling.until(
            STANDBY_DELAY,
            () -> {
              last.set(item.comparison().compare(path));
              return last.get().state() == State.SAME;
            });
    // This also reports the errors that the polling ignores.
    return same ? last.get() : item.comparison().compare(path);
  }
}
