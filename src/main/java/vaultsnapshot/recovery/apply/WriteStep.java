package vaultsnapshot.recovery.apply;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import vaultsnapshot.core.tasks.Receiver;
import vaultsnapshot.recovery.pause.PauseWriter;
import vaultsnapshot.recovery.plan.PlannedChange;
import vaultsnapshot.recovery.snapshot.FullPath;

/**
 * Requests, together with the changes that show them in the plan. A change can take several steps,
 * and is written once all of them have succeeded.
 *
 * @param body reports each of the changes to the writer
 * @param lockout present if the step could take access away from the command's own token. It holds
 *     the grants that are only safe after this step
 * @param isDenied whether the token lacks a right for it before the run
 * @param separable the paths that no other write in their mount depends on, so that they can be
 *     written in a step of their own. The body skips those that its writer doesn't include
 */
public record WriteStep(
    Phase phase,
    String namespace,
    List<PlannedChange> changes,
    Receiver<StepWriter> body,
    AccessGain grants,
    Optional<AccessGain> lockout,
    List<OwnChange> ownChanges,
    boolean isDenied,
    Set<FullPath> separable) {

  public WriteStep {
    if (changes.isEmpty()) {
      throw new IllegalArgumentException("A step must appear in the plan");
    }
  }

  public WriteStep(
      Phase phase, String namespace, List<PlannedChange> changes, Receiver<StepWriter> body) {
    this(
        phase,
        namespace,
        changes,
        body,
        AccessGain.NONE,
        Optional.empty(),
        List.of(),
        false,
        Set.of());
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

  /**
   * Returns the step that lists the changes of a pause. A {@link PauseWriter} writes them all at
   * once, before any other step.
   */
  public static WriteStep pause(List<PlannedChange> changes) {
    return of(Phase.PAUSE, "", changes, () -> Probe.DONE);
  }

  public WriteStep granting(AccessGain others) {
    return new WriteStep(
        phase, namespace, changes, body, others, lockout, ownChanges, isDenied, separable);
  }

  /** Sets {@link #lockout} if the step concerns the command's own token. */
  public WriteStep lockingOutIf(boolean isOwn, AccessGain mustWait) {
    return isOwn
        ? new WriteStep(
            phase,
            namespace,
            changes,
            body,
            grants,
            Optional.of(mustWait),
            ownChanges,
            isDenied,
            separable)
        : this;
  }

  public WriteStep withOwnChanges(List<OwnChange> own) {
    return new WriteStep(
        phase, namespace, changes, body, grants, lockout, own, isDenied, separable);
  }

  public WriteStep denied() {
    return new WriteStep(
        phase, namespace, changes, body, grants, lockout, ownChanges, true, separable);
  }

  public WriteStep separating(Set<FullPath> paths) {
    return new WriteStep(
        phase, namespace, changes, body, grants, lockout, ownChanges, isDenied, paths);
  }

  /** Returns a step for some of the changes. Either these or all others must be separable. */
  public WriteStep only(List<PlannedChange> some) {
    return new WriteStep(
        phase, namespace, some, body, grants, lockout, ownChanges, isDenied, separable);
  }

  /**
   * Returns whether this step rewrites a policy of the command's own token, or gives that token
   * another policy.
   */
  public boolean mayReturnOwnRights() {
    return ownChanges.stream().anyMatch(OwnChange::isGain)
        || (lockout.isPresent() && !grants.widened().isEmpty());
  }

  /**
   * Returns whether this step grants something that is only safe after {@code own}, a step that
   * affects the operator.
   */
  boolean dependsOn(WriteStep own) {
    return namespace.equals(own.namespace) && own.lockout.filter(grants::includeAnyOf).isPresent();
  }

  /**
   * A step that affects the operator's token is still an access change when it is delayed into a
   * data phase.
   */
  boolean canBeBlocked() {
    return phase.canBeBlocked() || lockout.isPresent();
  }

  boolean changesAccess() {
    return changes.stream().anyMatch(change -> change.access().isPresent());
  }

  WriteStep in(Phase other) {
    return new WriteStep(
        other, namespace, changes, body, grants, lockout, ownChanges, isDenied, separable);
  }

  List<FullPath> paths() {
    return changes.stream().map(PlannedChange::path).toList();
  }
}
