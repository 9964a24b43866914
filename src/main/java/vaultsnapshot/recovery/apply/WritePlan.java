package vaultsnapshot.recovery.apply;

import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import vaultsnapshot.core.tasks.Step;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.Notice;
import vaultsnapshot.recovery.plan.Plan;
import vaultsnapshot.recovery.plan.PlannedChange;
import vaultsnapshot.recovery.plan.Skip;
import vaultsnapshot.recovery.snapshot.FullPath;
import vaultsnapshot.recovery.write.pause.PauseContent;

/** Everything that a run will write. The plan that the user reviews is derived from its steps. */
public final class WritePlan {
  private final List<WriteStep> steps;
  private final PauseContent pause;
  private final Step ping;
  private final Plan plan;

  /**
   * @param pause the records of the step in {@link Phase#PAUSE}
   * @param ping fails if the node that gets the writes doesn't respond at all
   */
  public WritePlan(
      List<WriteStep> steps,
      PauseContent pause,
      List<Skip> skipped,
      List<Note> notices,
      int unchanged,
      Step ping) {
    this.steps = WriteOrder.of(steps);
    this.pause = pause;
    this.ping = ping;
    this.plan = Plan.of(changesOf(steps), skipped, notices, unchanged).withNotices(lockouts(steps));
  }

  /** Steps that share a change show it once. */
  private static List<PlannedChange> changesOf(List<WriteStep> steps) {
    Set<PlannedChange> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    return steps.stream().flatMap(step -> step.changes().stream()).filter(seen::add).toList();
  }

  private static List<Note> lockouts(List<WriteStep> steps) {
    List<FullPath> paths =
        steps.stream()
            .filter(step -> step.lockout().isPresent())
            .flatMap(step -> step.paths().stream())
            .distinct()
            .sorted()
            .toList();
    return paths.isEmpty() ? List.of() : List.of(Notice.AFFECTS_OWN_TOKEN.about(paths));
  }

  public Plan plan() {
    return plan;
  }

  public PauseContent pause() {
    return pause;
  }

  List<WriteStep> steps() {
    return steps;
  }

  Step ping() {
    return ping;
  }
}
