package vaultsnapshot.recovery.apply;

import java.util.List;
import java.util.Optional;
import vaultsnapshot.core.tasks.Receiver;
import vaultsnapshot.recovery.plan.PlannedChange;
import vaultsnapshot.recovery.snapshot.FullPath;

/**
 * Requests, together with the changes that show them in the plan. A change can take several steps,
 * and is written once all of them have succeeded.
 *
 * @param body reports each of the changes to the writer
 * @param lockout present if the step could take access away from the command's own token. It holds
 *     the grants that are only safe after this step
 */
public record WriteStep(
    Phase phase,
    String namespace,
    List<PlannedChange> changes,
    Receiver<StepWriter> body,
    AccessGain grants,
    Optional<AccessGain> lockout) {

  public WriteStep {
    if (changes.isEmpty()) {
      throw new IllegalArgumentException("A step must appear in the plan");
    }
  }

  public WriteStep(
      Phase phase, String namespace, List<PlannedChange> changes, Receiver<StepWriter> body) {
    this(phase, namespace, changes, body, AccessGain.NONE, Optional.empty());
  }

  /** Returns a step with a single write. */
  public static WriteStep of(
      Phase phase, String namespace, List<PlannedChange> changes, Probe probe) {
    return new WriteStep(phase, namespace, changes, writer -> writer.attempt(probe));
  }

  /** Returns a step that fails if someone else has changed the item. */
  public static WriteStep check(String namespace, List<PlannedChange> changes, Probe probe) {
    return of(
        Phase.CHECK,
        namespace,
        changes,
        () -> probe.read() instanceof Probe.Changed changed ? changed : Probe.DONE);
  }

  /** Returns the step that stands for the records of a pause. */
  public static WriteStep pause(List<PlannedChange> changes) {
    return of(Phase.PAUSE, "", changes, () -> Probe.DONE);
  }

  public WriteStep granting(AccessGain others) {
    return new WriteStep(phase, namespace, changes, body, others, lockout);
  }

  /** Sets {@link #lockout} if the step concerns the command's own token. */
  public WriteStep lockingOutIf(boolean isOwn, AccessGain mustWait) {
    return isOwn
        ? new WriteStep(phase, namespace, changes, body, grants, Optional.of(mustWait))
        : this;
  }

  WriteStep in(Phase other) {
    return new WriteStep(other, namespace, changes, body, grants, lockout);
  }

  List<FullPath> paths() {
    return changes.stream().map(PlannedChange::path).toList();
  }
}
