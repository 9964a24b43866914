package vaultsnapshot.recovery.apply;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import vaultsnapshot.core.tasks.IoRunnable;
import vaultsnapshot.recovery.pause.PauseContent;
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.Plan;
import vaultsnapshot.recovery.plan.PlanNotice;
import vaultsnapshot.recovery.plan.PlannedChange;
import vaultsnapshot.recovery.plan.Skip;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/** Everything that a run will write. The plan that the user reviews is derived from its steps. */
public final class WritePlan {
  /** The pseudo item path under which a plan lists problems with the operator's own token. */
  public static final FullPath OPERATOR_TOKEN_PATH = new FullPath("auth/token/lookup-self");

  private final List<WriteStep> orderedSteps;
  private final PauseContent pauseContent;
  private final IoRunnable ping;
  private final Plan barePlan;

  private WritePlan(
      List<WriteStep> orderedSteps, PauseContent pauseContent, IoRunnable ping, Plan barePlan) {
    this.orderedSteps = orderedSteps;
    this.pauseContent = pauseContent;
    this.ping = ping;
    this.barePlan = barePlan;
  }

  /**
   * Returns a plan with its steps in an order that the operator's token can finish. If the token is
   * certain to be locked out in any case, the plan has a blocker that prevents applying it. The
   * cluster is only queried if a step changes that token's permissions.
   *
   * @param pauseContent the storage records that the step in {@link Phase#PAUSE} writes
   * @param ping a request that fails if the Vault node that gets the writes doesn't respond at all
   */
  public static WritePlan of(
      List<WriteStep> steps,
      PauseContent pauseContent,
      List<Skip> skips,
      List<Note> notices,
      int unchangedCount,
      IoRunnable ping,
      OperatorRights rights)
      throws IOException, InterruptedException {
    boolean mayGainAccess = steps.stream().anyMatch(WriteStep::mayGiveOperatorAccess);
    boolean mayLoseAccess =
        steps.stream()
            .flatMap(step -> step.operatorChanges().stream())
            .anyMatch(change -> !change.isGain());
    TokenPolicies policies = mayLoseAccess ? rights.readPolicySources() : TokenPolicies.UNKNOWN;
    // Moving a denied step to a later phase only helps if another step may grant the permission.
    List<WriteStep> orderedSteps =
        WriteOrder.sort(mayGainAccess ? rights.markAwaitingPermission(steps) : steps, policies);

    List<Skip> allSkips = new ArrayList<>(skips);
    policies.findLockoutStep(orderedSteps).map(WritePlan::lockoutBlocker).ifPresent(allSkips::add);
    // Ordering can split steps, so the plan describes the given ones.
    Plan plan =
        Plan.of(changesOf(steps), allSkips, notices, unchangedCount)
            .plusNotices(lockoutNotices(steps));
    return new WritePlan(orderedSteps, pauseContent, ping, plan);
  }

  /** Returns a plan that writes only data, which can't lock the operator out. Sends no request. */
  public static WritePlan ofData(
      List<WriteStep> steps,
      List<Skip> skips,
      List<Note> notices,
      int unchangedCount,
      IoRunnable ping) {
    if (steps.stream().anyMatch(step -> step.phase() != Phase.DATA)) {
      throw new IllegalArgumentException("Only steps that write data need no check for a lockout");
    }
    Plan plan = Plan.of(changesOf(steps), skips, notices, unchangedCount);
    return new WritePlan(List.copyOf(steps), PauseContent.NOTHING, ping, plan);
  }

  private static Skip lockoutBlocker(WriteStep step) {
    return new Skip(
        OPERATOR_TOKEN_PATH,
        Skip.Category.BLOCKER,
        List.of(
            ItemProblem.TOKEN_LOCKED_OUT.noteAbout(step.paths()),
            ItemProblem.NEEDS_OTHER_TOKEN.note()));
  }

  /** A change that several steps share is listed once. */
  private static List<PlannedChange> changesOf(List<WriteStep> steps) {
    Set<PlannedChange> seenChanges = Collections.newSetFromMap(new IdentityHashMap<>());
    return steps.stream()
        .flatMap(step -> step.changes().stream())
        .filter(seenChanges::add)
        .toList();
  }

  private static List<Note> lockoutNotices(List<WriteStep> steps) {
    List<FullPath> paths =
        steps.stream()
            .filter(step -> step.lockoutRisk().isPresent())
            .flatMap(step -> step.paths().stream())
            .distinct()
            .sorted()
            .toList();
    return paths.isEmpty() ? List.of() : List.of(PlanNotice.AFFECTS_OWN_TOKEN.noteAbout(paths));
  }

  public Plan barePlan() {
    return barePlan;
  }

  public PauseContent pauseContent() {
    return pauseContent;
  }

  List<WriteStep> orderedSteps() {
    return orderedSteps;
  }

  IoRunnable ping() {
    return ping;
  }
}
