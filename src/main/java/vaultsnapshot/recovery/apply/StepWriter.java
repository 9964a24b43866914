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
import vaultsnapshot.core.vault.AcceptedWrites;
import vaultsnapshot.core.vault.Polling;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.Problem;
import vaultsnapshot.recovery.plan.Skip;
import vaultsnapshot.recovery.snapshot.FullPath;

/**
 * Makes the writes of one step, and records what each has done. It accepts only that step's paths.
 */
public final class StepWriter {
  /** An OpenBao standby serves reads itself, and shows a write a moment later. */
  public static final Duration STANDBY_DELAY = Duration.ofSeconds(2);

  /** If thousands of writes are rejected, waiting for each to show up anyway would take hours. */
  private static final int PATIENT_FAILURES = 20;

  private final List<FullPath> paths;
  private final Set<FullPath> allowed;
  private final Set<FullPath> reported = ConcurrentHashMap.newKeySet();
  private final Outcomes outcomes;
  private final IoRunnable ping;
  private final Polling polling;

  StepWriter(WriteStep step, Outcomes outcomes, IoRunnable ping, Polling polling) {
    this.paths = step.paths();
    this.allowed = new HashSet<>(paths);
    this.outcomes = outcomes;
    this.ping = ping;
    this.polling = polling;
  }

  /** Makes one write for all changes of the step. Returns whether it has succeeded. */
  public boolean attempt(Probe probe) throws IOException, InterruptedException {
    return attempt(paths, probe);
  }

  /**
   * Writes one item if it is still as planned. Returns whether it has the wanted state afterwards.
   *
   * @throws IOException in an outage, so that thousands of writes don't each have to time out
   */
  public boolean attempt(FullPath path, Probe probe) throws IOException, InterruptedException {
    return attempt(List.of(listed(path)), probe);
  }

  private boolean attempt(List<FullPath> items, Probe probe)
      throws IOException, InterruptedException {
    try {
      switch (probe.read()) {
        case Probe.Pending(IoRunnable write) -> writeAndReadBack(items, write, probe);
        case Probe.Changed _ -> throw new ChangedSincePlan();
        case Probe.Done _ -> {}
      }
      reported.addAll(items);
      outcomes.succeed(items);
      return true;
    } catch (ExplainedException failure) {
      outcomes.fail(items, Problem.ERROR.note(failure.getMessage()));
      if (failure.canRetry()) {
        ping.run();
      }
      return false;
    }
  }

  private void writeAndReadBack(List<FullPath> items, IoRunnable write, Probe probe)
      throws IOException, InterruptedException {
    outcomes.sending(items);
    Optional<ExplainedException> error = Optional.empty();
    AcceptedWrites accepted = new AcceptedWrites();
    try {
      accepted.watch(write);
    } catch (FollowUpFailed failure) {
      items.forEach(path -> needsRepair(path, failure.getMessage()));
    } catch (ExplainedException failure) {
      error = Optional.of(failure);
    }
    boolean wasAccepted = error.isEmpty() || accepted.any();
    Probe.Reading after = readBack(probe, error, wasAccepted);
    boolean showsEffect = !(after instanceof Probe.Pending);
    // After an accepted request, the old state proves nothing, because a standby can be lagging.
    if (showsEffect || !wasAccepted) {
      outcomes.readBack(items, showsEffect);
    }
    if (!(after instanceof Probe.Done)) {
      throw error.orElseGet(() -> stillDiffers(after));
    }
  }

  private Probe.Reading readBack(
      Probe probe, Optional<ExplainedException> error, boolean wasAccepted)
      throws IOException, InterruptedException {
    boolean isPatient = outcomes.failureCount() < PATIENT_FAILURES;
    try {
      if (error.isEmpty() || (error.get().canRetry() && isPatient)) {
        if (polling.until(STANDBY_DELAY, () -> probe.read() instanceof Probe.Done)) {
          return Probe.DONE;
        }
      } else if (wasAccepted && isPatient) {
        polling.until(STANDBY_DELAY, () -> !(probe.read() instanceof Probe.Pending));
      }
      // The last read also reports the errors that polling ignores.
      return probe.read();
    } catch (ExplainedException unreadable) {
      throw error.orElseGet(() ->
          new ExplainedException(
              "Vault accepted the write, but reading it back failed: " + unreadable.getMessage(),
              unreadable));
    }
  }

  private static ExplainedException stillDiffers(Probe.Reading after) {
    return new ExplainedException(
        after instanceof Probe.Changed(String explanation)
            ? ("Vault accepted the write, but the item still differs from the snapshot. Check whether another client is changing the item, then run the command again. "
                    + explanation)
                .strip()
            : "Vault accepted the write, but the item still differs from the snapshot. A standby may be lagging, or another client may have changed the item back. Run the command again.");
  }

  /** Returns whether the path belongs to this step, which can be one part of a split step. */
  public boolean includes(FullPath path) {
    return allowed.contains(path);
  }

  /** Returns whether a write at that path has failed, and if so, gives up the rest of this step. */
  public boolean isBlockedBy(FullPath prerequisite) {
    boolean hasFailed = outcomes.hasFailed(prerequisite);
    if (hasFailed) {
      failRest(Problem.BLOCKED.about(prerequisite));
    }
    return hasFailed;
  }

  /** Sets the advice to show if the item fails and running the command again won't repair it. */
  public void ifUnfinished(FullPath path, Note remedy) {
    outcomes.remedy(listed(path), new Outcomes.Remedy(remedy, true));
  }

  /** Like {@link #ifUnfinished}, unless the item turns out to be untouched. */
  public void ifPartlyWritten(FullPath path, Note remedy) {
    outcomes.remedy(listed(path), new Outcomes.Remedy(remedy, false));
  }

  public void withdrawRemedy(FullPath path) {
    outcomes.withdrawRemedy(listed(path));
  }

  /** Reports that a written item doesn't work yet. Later steps still run. */
  public void needsRepair(FullPath path, String message) {
    outcomes.remark(
        new Skip(listed(path), Skip.Category.NEEDS_REPAIR, Problem.ERROR.note(message)));
  }

  /** Reports omissions that only reading the item back has shown. */
  public void omitted(FullPath path, List<Note> notes) {
    if (!notes.isEmpty()) {
      outcomes.remark(new Skip(listed(path), Skip.Category.OMITTED, notes));
    }
  }

  void failRest(Note reason) {
    outcomes.fail(paths.stream().filter(path -> !reported.contains(path)).toList(), reason);
  }

  private FullPath listed(FullPath path) {
    if (!allowed.contains(path)) {
      throw new IllegalArgumentException("This step doesn't list " + Printable.line(path.text()));
    }
    return path;
  }
}
