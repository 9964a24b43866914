package vaultsnapshot.recovery.recover;

import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntConsumer;
import java.util.regex.Pattern;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.errors.Failures;
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.core.vault.Polling;
import vaultsnapshot.recovery.recover.online.MissingEngine;
import vaultsnapshot.recovery.recover.plan.Decision;
import vaultsnapshot.recovery.recover.plan.ItemSource;
import vaultsnapshot.recovery.recover.plan.RecoveryRequest;
import vaultsnapshot.recovery.snapshot.FullPath;
import vaultsnapshot.recovery.write.api.ChangedSincePlan;
import vaultsnapshot.recovery.write.api.IdentityWrites;
import vaultsnapshot.recovery.write.api.LiveEngine;
import vaultsnapshot.recovery.write.api.WriteLog;
import vaultsnapshot.recovery.write.compare.Difference;
import vaultsnapshot.recovery.write.compare.Difference.State;
import vaultsnapshot.recovery.write.compare.LiveComparison;

/**
 * Writes the items of a confirmed plan through the API. It compares each again, writes it only if
 * it is still as in the plan, and checks it afterwards.
 */
public final class Recovery {
  private static final Pattern IDENTITY =
      Pattern.compile("(?s)(.+/)?identity/(entity|group|entity-alias)/.+");

  private final RecoveryRequest request;
  private final RecoveryPlan plan;
  private final Polling polling;

  private final Set<String> recovered = ConcurrentHashMap.newKeySet();
  private final Map<String, String> failures;
  private final Map<String, Difference> expiring;
  private final Map<String, List<String>> lostFields;

  public Recovery(RecoveryPlan plan, Polling polling) {
    this.request = plan.request();
    this.plan = plan;
    this.polling = polling;

    this.lostFields = new ConcurrentSkipListMap<>(plan.lostFields());
    this.failures = new ConcurrentSkipListMap<>(plan.refusals());
    this.expiring = new ConcurrentSkipListMap<>(plan.items(Decision.Action.EXPIRES));
  }

  /**
   * Writes the items. A failure doesn't stop the others.
   *
   * @param progress receives the number of recovered items
   * @throws IOException if an engine has changed, or couldn't be enabled again. Then no item was
   *     written through the API
   */
  public RecoveryResult run(IntConsumer progress) throws IOException {
    try {
      for (LiveEngine engine : plan.online().engines()) {
        if (!engine.isUnchanged()) {
          throw new ExplainedException(
              "The engine %s has changed since you started. Run the command again."
                  .formatted(Printable.line(request.show(engine.fullPath()))));
        }
      }
      for (MissingEngine engine : plan.online().missingEngines()) {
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
    int total = open.size();
    // A group that only gains a member is written too, but has no line in the plan.
    WriteLog log = new WriteLog(request.api(), done -> progress.accept(Math.min(done, total)));
    ExplainedException unwritten = new ChangedSincePlan();
    try {
      for (ItemSource source : plan.online().sources()) {
        source
            .reader()
            .forEach((fullPath, compare) -> {
              String path = request.show(fullPath);
              Difference planned = open.remove(path);
              if (planned != null) {
                log.attempt(new FullPath(fullPath), () -> write(path, compare, planned));
              }
            });
      }
      IdentityWrites.run(request.api(), plan.online().identities(), log);
      open.keySet().stream().filter(IDENTITY.asMatchPredicate()).forEach(recovered::add);
    } catch (ExplainedException outage) {
      unwritten = outage;
    }
    log.failures().forEach((path, reason) -> failures.put(request.show(path.text()), reason));
    recovered.removeAll(failures.keySet());
    // After an outage, this includes the writes that were under way.
    for (String path : plan.writes().keySet()) {
      if (!recovered.contains(path)) {
        failures.putIfAbsent(path, Failures.message(unwritten));
      }
    }
  }

  private void write(String path, Task<LiveComparison> compare, Difference planned)
      throws IOException, InterruptedException {
    LiveComparison now = compare.run();
    Difference left = now.difference();
    // An earlier item can have put it right.
    if (left.state() != State.SAME) {
      ChangedSincePlan.throwUnless(isAsPlanned(path, left, planned));
      now.write().run();
      left = awaitSame(compare);
    }
    if (left.state() != State.SAME) {
      String rest =
          left.state() == State.MISSING ? "it is missing" : String.join(", ", left.remarks());
      throw new ExplainedException("Vault accepted it, but it still differs: " + rest);
    }
    recovered.add(path);
    // An item with a new ID now looks as if somebody had created it again.
    if (!left.lost().isEmpty() && !left.marks().contains(Difference.Mark.CREATED_AGAIN)) {
      lostFields.put(path, planned.losing(left.lost()).lost());
    }
    if (!left.remarks().isEmpty()) {
      expiring.put(path, left);
    }
  }

  /** In an engine that this run has enabled, the plan saw nothing, so nothing may be there. */
  private boolean isAsPlanned(String path, Difference now, Difference planned) {
    boolean isInNewEngine =
        plan.online().missingEngines().stream()
            .anyMatch(engine -> path.startsWith(engine.shownPath()));
    return isInNewEngine ? now.state() == State.MISSING : now.isAsIn(planned);
  }

  private Difference awaitSame(Task<LiveComparison> compare)
      throws IOException, InterruptedException {
    AtomicReference<Difference> last = new AtomicReference<>(Difference.MISSING);
    boolean same =
        polling.until(
            IdentityWrites.STANDBY_DELAY,
            () -> {
              last.set(compare.run().difference());
              return last.get().state() == State.SAME;
            });
    // This also reports the errors that the polling ignores.
    return same ? last.get() : compare.run().difference();
  }
}
