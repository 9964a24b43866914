package vaultsnapshot.recovery.apply;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.tasks.IoRunnable;
import vaultsnapshot.core.tasks.IoSupplier;
import vaultsnapshot.core.text.TerminalText;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.recovery.cluster.PollTimer;
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.Skip;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.vault.WriteTracker;

/** Performs one plan step's writes, and records their results. It rejects unlisted paths. */
public final class StepWriter {
  /** An OpenBao standby serves reads itself, and shows a write only a moment later. */
  public static final Duration MAX_STANDBY_LAG = Duration.ofSeconds(2);

  /**
   * The number of failed items after which the runner no longer waits to see whether a write that
   * returned an error took effect anyway. If thousands of writes are rejected, waiting for each
   * would take hours.
   */
  private static final int MAX_FAILURES_TO_WAIT_FOR = 20;

  /** A usual election is over by then. With overlapping steps, some read is bound to meet it. */
  private static final Duration ELECTION_TIME = Duration.ofSeconds(5);

  private static final Duration RETRY_DELAY = Duration.ofMillis(200);

  private final List<FullPath> paths;
  private final Set<FullPath> allowedPaths;
  private final Set<FullPath> succeededPaths = ConcurrentHashMap.newKeySet();
  private final PathOutcomes outcomes;
  private final IoRunnable ping;
  private final PollTimer timer;
  private final StageProgress progress;

  StepWriter(
      WriteStep step,
      PathOutcomes outcomes,
      IoRunnable ping,
      PollTimer timer,
      StageProgress progress) {
    this.paths = step.paths();
    this.allowedPaths = new HashSet<>(paths);
    this.outcomes = outcomes;
    this.ping = ping;
    this.timer = timer;
    this.progress = progress;
  }

  public StageProgress progress() {
    return progress;
  }

  /** Performs one write that covers all of the step's changes, and returns whether it worked. */
  public boolean tryWrite(WriteProbe probe) throws IOException, InterruptedException {
    return tryWrite(paths, probe);
  }

  /**
   * Writes one item, unless it has changed since the plan was made. Returns whether it has the
   * planned state afterwards.
   *
   * @throws ExplainedException only if Vault no longer responds. This ends the run, so that
   *     thousands of writes don't each time out. Other failures are recorded, and return false
   */
  public boolean tryWrite(FullPath path, WriteProbe probe)
      throws IOException, InterruptedException {
    return tryWrite(List.of(requireInStep(path)), probe);
  }

  private boolean tryWrite(List<FullPath> itemPaths, WriteProbe probe)
      throws IOException, InterruptedException {
    try {
      switch (readDespiteElection(probe::read)) {
        case WriteProbe.NeedsWrite(IoRunnable write) -> writeAndReadBack(itemPaths, write, probe);
        case WriteProbe.Drifted _ -> throw new ChangedSincePlan();
        case WriteProbe.AsWanted _ -> {}
      }
      succeededPaths.addAll(itemPaths);
      outcomes.markStepSucceeded(itemPaths);
      return true;
    } catch (ExplainedException failure) {
      recordFailureAndCheckForOutage(itemPaths, failure);
      return false;
    }
  }

  /** Repeats a read that fails quickly and transiently. A write is never repeated. */
  private <T> T readDespiteElection(IoSupplier<T> read) throws IOException, InterruptedException {
    Instant deadline = timer.clock().instant().plus(ELECTION_TIME);
    while (true) {
      try {
        return read.get();
      } catch (VaultException failure) {
        if (!failure.canRetry()
            || outcomes.markedFailedCount() >= MAX_FAILURES_TO_WAIT_FOR
            || !timer.clock().instant().isBefore(deadline)) {
          throw failure;
        }
      }
      timer.sleeper().sleep(RETRY_DELAY);
    }
  }

  /**
   * Marks the items as failed, even if the check for an outage is interrupted.
   *
   * @throws ExplainedException if the failure was transient, and Vault doesn't respond to a ping
   */
  private void recordFailureAndCheckForOutage(List<FullPath> itemPaths, ExplainedException failure)
      throws IOException, InterruptedException {
    String reason = WriteFailureTexts.requestFailureMessage(failure);
    try {
      if (failure.canRetry()) {
        readDespiteElection(() -> {
          ping.run();
          return true;
        });
      }
    } catch (ExplainedException outage) {
      reason = WriteFailureTexts.outageMessage(failure);
      throw outage;
    } finally {
      outcomes.markFailed(itemPaths, ItemProblem.ERROR.note(reason));
    }
  }

  /**
   * Sends a write, and lets the item's state afterwards decide whether it succeeded. A write that
   * returned an error can have worked, and one that Vault accepted can have been overwritten.
   *
   * @throws ExplainedException unless the item has the planned state
   */
  private void writeAndReadBack(List<FullPath> itemPaths, IoRunnable write, WriteProbe probe)
      throws IOException, InterruptedException {
    SentWrite sent = send(itemPaths, write);
    WriteProbe.ItemState stateAfter = readBack(sent, probe);

    // Without this mark, a failed item is reported as being in an unknown state.
    if (sent.isEffectKnown(stateAfter)) {
      boolean hasLeftOldState = !(stateAfter instanceof WriteProbe.NeedsWrite);
      outcomes.markEffectKnown(itemPaths, hasLeftOldState);
    }
    if (stateAfter instanceof WriteProbe.AsWanted) {
      return;
    }

    sent.findExplanation(stateAfter)
        .ifPresent(problem -> outcomes.addExplanation(itemPaths, problem));
    if (sent.wasRefused(stateAfter)) {
      outcomes.markWriteRefused(itemPaths);
    }
    throw sent.error().orElseGet(() -> stillDiffersError(stateAfter));
  }

  private SentWrite send(List<FullPath> itemPaths, IoRunnable write)
      throws IOException, InterruptedException {
    outcomes.markSending(itemPaths);
    WriteTracker tracker = new WriteTracker();
    try {
      tracker.runTracked(write);
    } catch (FollowUpFailed failure) {
      // The item itself was written, so this doesn't count as the write's error.
      itemPaths.forEach(path -> reportNeedsRepair(path, failure.getMessage()));
    } catch (ExplainedException failure) {
      return new SentWrite(Optional.of(failure), tracker);
    }
    return new SentWrite(Optional.empty(), tracker);
  }

  /** Reads the item's state, after giving a standby time to show what the write may have done. */
  private WriteProbe.ItemState readBack(SentWrite sent, WriteProbe probe)
      throws IOException, InterruptedException {
    boolean waitsAfterError = outcomes.markedFailedCount() < MAX_FAILURES_TO_WAIT_FOR;
    try {
      if (sent.error().isEmpty() || (waitsAfterError && sent.isErrorInconclusive())) {
        // The whole write may have worked, so wait for the planned state.
        if (timer.pollUntil(MAX_STANDBY_LAG, () -> probe.read() instanceof WriteProbe.AsWanted)) {
          return WriteProbe.AS_WANTED;
        }
      } else if (waitsAfterError && sent.wasAnyRequestAccepted()) {
        // Only the first requests have worked, so wait for any change.
        timer.pollUntil(MAX_STANDBY_LAG, () -> !(probe.read() instanceof WriteProbe.NeedsWrite));
      }
      // Polling ignores errors, so read once more to report a failing read.
      return probe.read();
    } catch (ExplainedException readFailure) {
      throw sent.error().orElseGet(() -> readBackError(readFailure));
    }
  }

  private static ExplainedException readBackError(ExplainedException readFailure) {
    return new ExplainedException(
        "Vault accepted the write, but reading it back failed: "
            + WriteFailureTexts.requestFailureMessage(readFailure),
        readFailure);
  }

  private static ExplainedException stillDiffersError(WriteProbe.ItemState stateAfter) {
    return new ExplainedException(
        stateAfter instanceof WriteProbe.Drifted(String explanation)
            ? ("Vault accepted the write, but the item still differs from the snapshot. Check whether another client is changing the item, then run the command again. "
                    + explanation)
                .strip()
            : "Vault accepted the write, but the item still differs from the snapshot. A standby may be lagging, or another client may have changed the item back. Run the command again.");
  }

  /** Returns false for a path that {@link WriteStep#withOnlyChanges} left to another step. */
  public boolean isInStep(FullPath path) {
    return allowedPaths.contains(path);
  }

  public boolean blockRestIfFailed(FullPath prerequisite) {
    boolean hasFailed = outcomes.isMarkedFailed(prerequisite);
    if (hasFailed) {
      failRest(ItemProblem.BLOCKED.noteAbout(prerequisite));
    }
    return hasFailed;
  }

  /** Sets the advice for an unfinished write that running the command again wouldn't repair. */
  public void setAdviceEvenIfUntouched(FullPath path, Note advice) {
    outcomes.setAdvice(
        requireInStep(path), new PathOutcomes.Advice(advice, /* appliesIfUntouched= */ true));
  }

  /** Like {@link #setAdviceEvenIfUntouched}, but not shown if the item is known to be untouched. */
  public void setAdviceIfTouched(FullPath path, Note advice) {
    outcomes.setAdvice(
        requireInStep(path), new PathOutcomes.Advice(advice, /* appliesIfUntouched= */ false));
  }

  public void clearAdvice(FullPath path) {
    outcomes.clearAdvice(requireInStep(path));
  }

  /** Reports a written item that needs a manual repair before it works. Later steps still run. */
  public void reportNeedsRepair(FullPath path, String message) {
    outcomes.addSkip(
        new Skip(requireInStep(path), Skip.Category.NEEDS_REPAIR, ItemProblem.ERROR.note(message)));
  }

  /** Reports unrecovered parts of a written item that only showed when it was read back. */
  public void reportNotes(FullPath path, List<Note> notes) {
    if (!notes.isEmpty()) {
      outcomes.addSkip(new Skip(requireInStep(path), Skip.Category.OMITTED, notes));
    }
  }

  void failRest(Note reason) {
    outcomes.markFailed(
        paths.stream().filter(path -> !succeededPaths.contains(path)).toList(), reason);
  }

  private FullPath requireInStep(FullPath path) {
    if (!allowedPaths.contains(path)) {
      throw new IllegalArgumentException(
          "This step doesn't list " + TerminalText.escapeLine(path.text()));
    }
    return path;
  }
}
