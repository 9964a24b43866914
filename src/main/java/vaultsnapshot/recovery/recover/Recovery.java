package vaultsnapshot.recovery.recover;

import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntConsumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.errors.Failures;
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.core.vault.Polling;
import vaultsnapshot.recovery.merge.Wanted;
import vaultsnapshot.recovery.plan.FieldDiff;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.Problem;
import vaultsnapshot.recovery.plan.RunResult;
import vaultsnapshot.recovery.plan.Skip;
import vaultsnapshot.recovery.recover.online.MissingEngine;
import vaultsnapshot.recovery.recover.plan.Findings;
import vaultsnapshot.recovery.recover.plan.ItemSource;
import vaultsnapshot.recovery.recover.plan.RecoveryRequest;
import vaultsnapshot.recovery.snapshot.FullPath;
import vaultsnapshot.recovery.write.Repairs;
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
  private final Map<String, String> failures = new ConcurrentSkipListMap<>();

  /** What only reading an item back has shown. */
  private final List<Skip> omissions = Collections.synchronizedList(new ArrayList<>());

  public Recovery(RecoveryPlan plan, Polling polling) {
    this.request = plan.request();
    this.plan = plan;
    this.polling = polling;
  }

  /**
   * Writes the items. A failure doesn't stop the others.
   *
   * @param progress receives the number of recovered items
   * @throws IOException if an engine has changed, or couldn't be enabled again. Then no item was
   *     written through the API
   */
  public RunResult run(IntConsumer progress) throws IOException, InterruptedException {
    try {
      for (Wanted.Repair repair : plan.repairs()) {
        String path = repair.item().path().text();
        Repairs.run(request.api(), repair)
            .ifPresentOrElse(error -> failures.put(path, error), () -> recovered.add(path));
      }
      if (plan.writes().isEmpty()) {
        return result();
      }
      for (LiveEngine engine : plan.online().engines()) {
        if (!engine.isUnchanged()) {
          throw new ExplainedException(
              "The mount %s has changed since the plan was made. Run the command again."
                  .formatted(Printable.line(request.show(engine.fullPath()))));
        }
      }
      for (MissingEngine engine : plan.online().missingEngines()) {
        engine.enable();
      }
      writeAll(progress);
      return result();
    } catch (InterruptedException | ClosedByInterruptException interrupted) {
      throw new InterruptedException(
          "Interrupted after writing %d of %d items. Run the same command again to write the rest."
              .formatted(recovered.size(), plan.writes().size()));
    }
  }

  private RunResult result() {
    List<Skip> remaining = new ArrayList<>(omissions);
    failures.forEach((key, error) ->
        remaining.add(
            new Skip(Findings.pathOf(key), Skip.Category.FAILED, Problem.ERROR.note(error))));
    return RunResult.of(recovered.stream().map(Findings::pathOf).toList(), remaining, List.of());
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
            .forEach((path, compare) -> {
              Difference planned = open.remove(path);
              if (planned != null) {
                log.attempt(new FullPath(path), () -> write(path, compare, planned));
              }
            });
      }
      IdentityWrites.run(request.api(), plan.online().identities(), log);
      open.keySet().stream().filter(IDENTITY.asMatchPredicate()).forEach(recovered::add);
    } catch (ExplainedException outage) {
      unwritten = outage;
    }
    log.failures().forEach((path, reason) -> failures.put(path.text(), reason));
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
          left.state() == State.MISSING
              ? "it is missing when read back"
              : Printable.line(
                  left.fields().stream().map(FieldDiff::name).collect(Collectors.joining(", ")));
      throw new ExplainedException(
          "Vault accepted the write, but the item still differs from the snapshot: "
              + rest
              + ". Check whether another client is changing the item, then run the command again.");
    }
    recovered.add(path);
    // An item with a new ID now looks as if somebody had created it again.
    List<Note> notes =
        new ArrayList<>(
            left.marks().contains(Difference.Mark.CREATED_AGAIN) ? List.of() : left.lost());
    notes.removeAll(planned.lost());
    notes.addAll(left.remarks());
    if (!notes.isEmpty()) {
      omissions.add(new Skip(Findings.pathOf(path), Skip.Category.OMITTED, notes));
    }
  }

  /** In an engine that this run has enabled, the plan saw nothing, so nothing may be there. */
  private boolean isAsPlanned(String path, Difference now, Difference planned) {
    boolean isInNewEngine =
        plan.online().missingEngines().stream()
            .anyMatch(engine -> path.startsWith(engine.live().fullPath()));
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
