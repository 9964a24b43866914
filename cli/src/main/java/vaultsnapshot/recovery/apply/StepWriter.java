package vaultsnapshot.recovery.apply;

import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.tasks.IoRunnable;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.recovery.cluster.PollingClock;
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.Skip;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.vault.WriteTracker;

/**
 * Performs the writes of one plan step, and records the result of each. It rejects any item path
 * that the step doesn't list.
 */
public final class StepWriter {
  /**
   * How long to wait for a write to become visible. An OpenBao standby serves reads itself, and
   * shows a write only a moment later.
   */
  public static final Duration STANDBY_DELAY = Duration.ofSeconds(2);

  /**
   * The number of failed items after which the runner no longer waits to see whether a write that
   * returned an error took effect anyway. If thousands of writes are rejected, waiting for each
   * would take hours.
   */
  private static final int MAX_FAILURES_TO_WAIT_FOR = 20;

  private final List<FullPath> paths;
  private final Set<FullPath> allowed;
  private final Set<FullPath> succeeded = ConcurrentHashMap.newKeySet();
  private final PathOutcomes outcomes;
  private final IoRunnable ping;
  private final PollingClock polling;

  StepWriter(WriteStep step, PathOutcomes outcomes, IoRunnable ping, PollingClock polling) {
    this.paths = step.paths();
    this.allowed = new HashSet<>(paths);
    this.outcomes = outcomes;
    this.ping = ping;
    this.polling = polling;
  }

  /**
   * Performs a single write that covers all of the step's changes. Returns whether it has
   * succeeded.
   */
  public boolean attempt(Probe probe) throws IOException, InterruptedException {
    return attempt(paths, probe);
  }

  /**
   * Writes one item, unless it has changed since the plan was made. Returns whether it has the
   * wanted state afterwards.
   *
   * @throws IOException if Vault no longer responds. This ends the run, so that thousands of writes
   *     don't each have to time out
   */
  public boolean attempt(FullPath path, Probe probe) throws IOException, InterruptedException {
    return attempt(List.of(requireListed(path)), probe);
  }

  private boolean attempt(List<FullPath> items, Probe probe)
      throws IOException, InterruptedException {
    try {
      switch (probe.read()) {
        case Probe.Pending(IoRunnable write) -> writeAndReadBack(items, write, probe);
        case Probe.Changed _ -> throw new ChangedSincePlan();
        case Probe.Done _ -> {}
      }
      succeeded.addAll(items);
      outcomes.succeed(items);
      return true;
    } catch (ExplainedException failure) {
      recordFailureAndCheckForOutage(items, failure);
      return false;
    }
  }

  /**
   * Marks the items as failed, even if the check for an outage is interrupted.
   *
   * @throws ExplainedException if the failure was transient, and Vault doesn't respond to a ping
   */
  private void recordFailureAndCheckForOutage(List<FullPath> items, ExplainedException failure)
      throws IOException, InterruptedException {
    String reason = WriteFailureTexts.ofRequest(failure);
    try {
      if (failure.canRetry()) {
        ping.run();
      }
    } catch (ExplainedException outage) {
      reason = WriteFailureTexts.ofOutage(failure);
      throw outage;
    } finally {
      outcomes.fail(items, ItemProblem.ERROR.note(reason));
    }
  }

  /**
   * Sends a write, and lets the item's state afterwards decide whether it succeeded. A write that
   * returned an error can have worked, and one that Vault accepted can have been overwritten.
   *
   * @throws ExplainedException unless the item has the wanted state
   */
  private void writeAndReadBack(List<FullPath> items, IoRunnable write, Probe probe)
      throws IOException, InterruptedException {
    SentWrite sent = send(items, write);
    Probe.ItemState after = readBack(sent, probe);

    if (sent.isEffectKnown(after)) {
      boolean hasLeftOldState = !(after instanceof Probe.Pending);
      outcomes.markVerified(items, hasLeftOldState);
    }
    if (after instanceof Probe.Done) {
      return;
    }

    sent.explainFailure(after).ifPresent(problem -> outcomes.addExplanation(items, problem));
    if (sent.wasRefused(after)) {
      outcomes.markRefused(items);
    }
    throw sent.error().orElseGet(() -> stillDiffers(after));
  }

  private SentWrite send(List<FullPath> items, IoRunnable write)
      throws IOException, InterruptedException {
    outcomes.markSending(items);
    WriteTracker requests = new WriteTracker();
    try {
      requests.watch(write);
    } catch (FollowUpFailed failure) {
      // The item itself was written, so this doesn't count as the write's error.
      items.forEach(path -> reportNeedsRepair(path, failure.getMessage()));
    } catch (ExplainedException failure) {
      return new SentWrite(Optional.of(failure), requests);
    }
    return new SentWrite(Optional.empty(), requests);
  }

  /** Reads the item's state, after giving a standby time to show what the write may have done. */
  private Probe.ItemState readBack(SentWrite sent, Probe probe)
      throws IOException, InterruptedException {
    boolean waitsAfterError = outcomes.failureCount() < MAX_FAILURES_TO_WAIT_FOR;
    try {
      if (sent.error().isEmpty() || (waitsAfterError && sent.mayLandLate())) {
        // The whole write may have worked, so wait for the wanted state.
        if (polling.pollUntil(STANDBY_DELAY, () -> probe.read() instanceof Probe.Done)) {
          return Probe.DONE;
        }
      } else if (waitsAfterError && sent.wasAccepted()) {
        // Only the first requests have worked, so wait for any change.
        polling.pollUntil(STANDBY_DELAY, () -> !(probe.read() instanceof Probe.Pending));
      }
      // Read once more outside the polling, which ignores errors, so that a failing read is
      // reported.
      return probe.read();
    } catch (ExplainedException unreadable) {
      throw sent.error().orElseGet(() -> readBackError(unreadable));
    }
  }

  private static ExplainedException readBackError(ExplainedException unreadable) {
    return new ExplainedException(
        "Vault accepted the write, but reading it back failed: "
            + WriteFailureTexts.ofRequest(unreadable),
        unreadable);
  }

  private static ExplainedException stillDiffers(Probe.ItemState after) {
    return new ExplainedException(
        after instanceof Probe.Changed(String explanation)
            ? ("Vault accepted the write, but the item still differs from the snapshot. Check whether another client is changing the item, then run the command again. "
                    + explanation)
                .strip()
            : "Vault accepted the write, but the item still differs from the snapshot. A standby may be lagging, or another client may have changed the item back. Run the command again.");
  }

  /**
   * Returns whether this step should write the item at the path. A step that was split has only
   * some of its original paths.
   */
  public boolean includes(FullPath path) {
    return allowed.contains(path);
  }

  /**
   * Returns whether the write of {@code prerequisite} has failed. If so, this step's remaining
   * items are marked as failed too.
   */
  public boolean failRestIfBlockedBy(FullPath prerequisite) {
    boolean hasFailed = outcomes.hasFailed(prerequisite);
    if (hasFailed) {
      failRest(ItemProblem.BLOCKED.noteAbout(prerequisite));
    }
    return hasFailed;
  }

  /**
   * Sets the advice to show if the item's write doesn't finish, for cases that running the command
   * again wouldn't repair.
   */
  public void setAdviceIfUnfinished(FullPath path, Note remedy) {
    outcomes.setAdvice(requireListed(path), new PathOutcomes.Advice(remedy, true));
  }

  /**
   * Sets the advice to show if the item's write doesn't finish, and may have partly changed the
   * item. Unlike with {@link #setAdviceIfUnfinished}, it isn't shown for an item that is known to
   * be untouched.
   */
  public void setAdviceIfPartlyWritten(FullPath path, Note remedy) {
    outcomes.setAdvice(requireListed(path), new PathOutcomes.Advice(remedy, false));
  }

  public void clearAdvice(FullPath path) {
    outcomes.clearAdvice(requireListed(path));
  }

  /**
   * Reports that an item was written, but needs a manual repair before it works. Later steps still
   * run.
   */
  public void reportNeedsRepair(FullPath path, String message) {
    outcomes.addSkip(
        new Skip(requireListed(path), Skip.Category.NEEDS_REPAIR, ItemProblem.ERROR.note(message)));
  }

  /**
   * Reports parts of a written item that weren't recovered, which only became known when the item
   * was read back.
   */
  public void reportOmissions(FullPath path, List<Note> notes) {
    if (!notes.isEmpty()) {
      outcomes.addSkip(new Skip(requireListed(path), Skip.Category.OMITTED, notes));
    }
  }

  void failRest(Note reason) {
    outcomes.fail(paths.stream().filter(path -> !succeeded.contains(path)).toList(), reason);
  }

  private FullPath requireListed(FullPath path) {
    if (!allowed.contains(path)) {
      throw new IllegalArgumentException(
          "This step doesn't list " + Printable.escapeLine(path.text()));
    }
    return path;
  }
}
