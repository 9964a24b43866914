package vaultsnapshot.recovery.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static vaultsnapshot.recovery.apply.Phase.DATA;
import static vaultsnapshot.recovery.apply.Phase.ENABLE_LOGINS;
import static vaultsnapshot.recovery.apply.Phase.IDENTITIES;
import static vaultsnapshot.recovery.apply.Phase.MEMBERSHIPS;
import static vaultsnapshot.recovery.apply.Phase.MOUNT_MOVES;
import static vaultsnapshot.recovery.apply.Phase.POLICY_TEXTS;
import static vaultsnapshot.recovery.apply.Phase.REVOKE_ACCESS;
import static vaultsnapshot.recovery.apply.Phase.ROLES;
import static vaultsnapshot.recovery.apply.Phase.ROLE_POLICY_LISTS;
import static vaultsnapshot.recovery.apply.Phase.SYS_SETTINGS;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.core.tasks.IoRunnable;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.recovery.access.AccessChange;
import vaultsnapshot.recovery.cluster.PollTimer;
import vaultsnapshot.recovery.compare.Difference;
import vaultsnapshot.recovery.pause.PauseContent;
import vaultsnapshot.recovery.pause.PauseWriter;
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.recovery.plan.Plan;
import vaultsnapshot.recovery.plan.PlanNotice;
import vaultsnapshot.recovery.plan.PlannedChange;
import vaultsnapshot.recovery.plan.RunResult;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.support.Parallelism;

/** Runs steps whose items are in memory. Paths that begin with {@code kv/} don't concern access. */
final class PlanRunnerTest {
  private static final AccessGain ADMIN_HOLDERS = AccessGain.ofAttaching(Set.of("admin"));
  private static final AccessGain ADMIN_RIGHTS = AccessGain.NONE.plusWidening(Set.of("admin"));

  private final Map<String, PlannedChange> changes = new HashMap<>();
  private final List<String> sent = new ArrayList<>();
  private final List<Integer> progress = new ArrayList<>();
  private Instant now = Instant.EPOCH;
  private IoRunnable ping = () -> {};

  private enum Fault {
    NONE,
    REJECTED,
    LOST_RESPONSE,
    IGNORED,
    HALF_DONE,
    UNREADABLE,
    FOLLOW_UP,
    CTRL_C
  }

  private List<PlannedChange> change(String path) {
    return List.of(
        changes.computeIfAbsent(
            path,
            _ ->
                Difference.MISSING.toPlannedChange(
                    new FullPath(path),
                    Optional.of(AccessChange.WITHOUT_DETAILS).filter(_ -> !path.startsWith("kv/")),
                    false)));
  }

  private WriteStep step(Phase phase, String path) {
    return step(phase, path, Fault.NONE);
  }

  private WriteStep step(Phase phase, String path, Fault fault) {
    return WriteStep.of(
        phase, path.startsWith("team/") ? "team" : "", change(path), item(path, fault));
  }

  private WriteProbe item(String path, Fault fault) {
    AtomicBoolean isSent = new AtomicBoolean();
    WriteProbe.ItemState pending =
        new WriteProbe.NeedsWrite(() -> {
          sent.add(path);
          isSent.set(true);
          switch (fault) {
            case REJECTED, LOST_RESPONSE, HALF_DONE -> throw VaultException.retryable("503");
            case FOLLOW_UP -> throw new FollowUpFailed("Unlock it.");
            case CTRL_C -> throw new InterruptedException();
            case NONE, IGNORED, UNREADABLE -> {}
          }
        });
    return () ->
        !isSent.get()
            ? pending
            : switch (fault) {
              case REJECTED, IGNORED -> pending;
              case HALF_DONE -> WriteProbe.DRIFTED;
              case UNREADABLE -> throw new VaultException("403");
              case NONE, LOST_RESPONSE, FOLLOW_UP, CTRL_C -> WriteProbe.AS_WANTED;
            };
  }

  private WritePlan plan(OperatorRights rights, WriteStep... steps) {
    return assertDoesNotThrow(() ->
        WritePlan.of(List.of(steps), PauseContent.NOTHING, List.of(), List.of(), 0, ping, rights));
  }

  private WritePlan plan(WriteStep... steps) {
    return plan(new UnknownOperator(), steps);
  }

  private PlanRunner runner(WriteStep... steps) {
    return new PlanRunner(
        plan(steps),
        new PollTimer(() -> now, time -> now = now.plus(time)),
        Parallelism.chosen(),
        progress::add);
  }

  private RunResult run(WriteStep... steps) throws Exception {
    return runner(steps).run(PauseWriter.NONE);
  }

  /** Returns a line for each path, with "written" or its reasons. */
  private static List<String> lines(RunResult result) {
    return Stream.concat(
            result.writtenPaths().stream().map(path -> path.text() + " written"),
            result.unresolved().stream()
                .map(skip ->
                    skip.path().text()
                        + " "
                        + skip.reasons().stream()
                            .map(note -> note.code().name())
                            .collect(Collectors.joining(" "))))
        .toList();
  }

  @Test
  void accessIsTakenFirstAndGrantedLast() throws Exception {
    List<Phase> order =
        List.of(
            REVOKE_ACCESS,
            ROLE_POLICY_LISTS,
            DATA,
            MOUNT_MOVES,
            SYS_SETTINGS,
            POLICY_TEXTS,
            IDENTITIES,
            MEMBERSHIPS,
            ROLES,
            ENABLE_LOGINS);

    run(
        order.reversed().stream()
            .map(phase -> step(phase, phase.name()))
            .toArray(WriteStep[]::new));

    assertThat(sent).isEqualTo(order.stream().map(Phase::name).toList());
  }

  @Test
  void changeWithSeveralStepsIsShownAndCountedOnce() throws Exception {
    PlannedChange group =
        Difference.MISSING
            .plusLiveValuesHash("state")
            .toPlannedChange(new FullPath("group"), Optional.empty(), false);
    changes.put("group", group);
    WriteStep[] steps = {step(REVOKE_ACCESS, "group"), step(MEMBERSHIPS, "group")};

    assertThat(plan(steps).barePlan()).isEqualTo(new Plan(List.of(group), List.of(), List.of(), 0));
    assertThat(lines(run(steps))).containsExactly("group written");
    assertThat(progress).containsExactly(1);
  }

  @ParameterizedTest
  @CsvSource({
    "LOST_RESPONSE, written, written",
    "FOLLOW_UP, ERROR, written",
    "REJECTED, ERROR UNTOUCHED, BLOCKED UNTOUCHED",
    "IGNORED, ERROR STATE_UNKNOWN, BLOCKED UNTOUCHED",
    "HALF_DONE, ERROR PARTLY_WRITTEN, BLOCKED UNTOUCHED",
    "UNREADABLE, ERROR STATE_UNKNOWN, BLOCKED UNTOUCHED"
  })
  void readDecidesTheResultAndWhatFollows(String fault, String policy, String role)
      throws Exception {
    assertThat(lines(run(step(POLICY_TEXTS, "policy", Fault.valueOf(fault)), step(ROLES, "role"))))
        .containsExactlyInAnyOrder("policy " + policy, "role " + role);
  }

  @Test
  void failedAccessWriteBlocksOnlyLaterAccessInItsNamespace() throws Exception {
    RunResult result =
        run(
            step(REVOKE_ACCESS, "bob", Fault.REJECTED),
            step(REVOKE_ACCESS, "group"),
            step(DATA, "kv/a"),
            step(MOUNT_MOVES, "kv/"),
            step(SYS_SETTINGS, "quota"),
            step(MEMBERSHIPS, "group"),
            step(POLICY_TEXTS, "team/policy"));

    assertThat(sent).containsExactly("bob", "group", "kv/a", "kv/", "quota", "team/policy");
    assertThat(lines(result)).contains("group BLOCKED PARTLY_WRITTEN");
    assertThat(result.notices())
        .containsExactly(PlanNotice.ACCESS_CHANGES_BLOCKED.noteAbout(new FullPath("bob")));
  }

  @Test
  void failedMoveBlocksGrantsButASecretOrARepairDoesNot() throws Exception {
    changes.put(
        "db/role",
        Difference.of(Difference.State.DIFFERENT, List.of(SideEffect.ROTATES_PASSWORD.note()))
            .toPlannedChange(
                new FullPath("db/role"), Optional.of(AccessChange.WITHOUT_DETAILS), false));

    assertThat(
            lines(
                run(
                    step(DATA, "kv/a", Fault.REJECTED),
                    step(DATA, "db/role", Fault.REJECTED),
                    step(POLICY_TEXTS, "policy"))))
        .contains("policy written");
    assertThat(lines(run(step(MOUNT_MOVES, "kv/", Fault.REJECTED), step(POLICY_TEXTS, "policy"))))
        .contains("policy BLOCKED UNTOUCHED");
  }

  @Test
  void preconditionsAreCheckedBeforeAnyAccessIsWritten() throws Exception {
    RunResult result =
        run(
            WriteStep.ofCheck("", change("bob"), item("bob", Fault.NONE)),
            step(REVOKE_ACCESS, "bob"),
            step(DATA, "kv/a"),
            WriteStep.ofCheck("", change("role"), () -> WriteProbe.DRIFTED),
            step(ROLES, "role"));

    assertThat(sent).containsExactly("kv/a");
    assertThat(lines(result)).contains("bob BLOCKED UNTOUCHED", "role ERROR UNTOUCHED");
  }

  @Test
  void ownAccessGoesLastIfNoGrantDependsOnIt() throws Exception {
    WriteStep own = step(POLICY_TEXTS, "admin").withLockoutRiskIf(true, ADMIN_HOLDERS);

    run(
        own,
        step(REVOKE_ACCESS, "early").withAccessGain(ADMIN_HOLDERS),
        step(POLICY_TEXTS, "web").withLockoutRiskIf(false, ADMIN_HOLDERS),
        step(ROLES, "team/role").withAccessGain(ADMIN_HOLDERS),
        step(ENABLE_LOGINS, "ann").withAccessGain(AccessGain.ofAttaching(Set.of("web"))));

    assertThat(sent).containsExactly("early", "web", "team/role", "ann", "admin");
    assertThat(plan(own).barePlan().notices())
        .containsExactly(PlanNotice.AFFECTS_OWN_TOKEN.noteAbout(new FullPath("admin")));
  }

  @Test
  void ownAccessStillPrecedesTheGrantsThatDependOnIt() throws Exception {
    run(
        step(REVOKE_ACCESS, "membership").withLockoutRiskIf(true, ADMIN_RIGHTS),
        step(POLICY_TEXTS, "admin")
            .withAccessGain(ADMIN_RIGHTS)
            .withLockoutRiskIf(true, ADMIN_HOLDERS),
        step(IDENTITIES, "entity"),
        step(MEMBERSHIPS, "group"),
        step(ROLES, "role").withAccessGain(AccessGain.ANY_POLICY));

    assertThat(sent).containsExactly("entity", "membership", "group", "admin", "role");
  }

  @Test
  void ownGroupFollowsItsGainedPoliciesAndPrecedesItsLostOnes() throws Exception {
    AccessGain opsRights = AccessGain.NONE.plusWidening(Set.of("ops"));
    run(
        step(POLICY_TEXTS, "ops").withAccessGain(opsRights),
        step(Phase.OPERATOR_POLICY_LISTS, "admins")
            .withAccessGain(ADMIN_HOLDERS)
            .withLockoutRiskIf(true, opsRights),
        step(POLICY_TEXTS, "admin").withAccessGain(ADMIN_RIGHTS),
        step(IDENTITIES, "others"),
        step(REVOKE_ACCESS, "intruder"));

    assertThat(sent).containsExactly("intruder", "admin", "admins", "ops", "others");
  }

  @Test
  void ownPolicyPrecedesADeniedWriteButNoRemovalOrMove() throws Exception {
    run(
        step(POLICY_TEXTS, "admin")
            .withAccessGain(ADMIN_RIGHTS)
            .withLockoutRiskIf(true, ADMIN_HOLDERS),
        step(POLICY_TEXTS, "web"),
        step(DATA, "pki/role").asAwaitingPermission(),
        step(MOUNT_MOVES, "kv/").asAwaitingPermission(),
        step(ROLE_POLICY_LISTS, "role").asAwaitingPermission(),
        step(REVOKE_ACCESS, "intruder").asAwaitingPermission());

    assertThat(sent).containsExactly("intruder", "role", "kv/", "admin", "pki/role", "web");
  }

  @Test
  void deniedSecretDoesNotPutOwnPolicyBeforeOtherWrites() throws Exception {
    run(
        step(POLICY_TEXTS, "admin")
            .withAccessGain(ADMIN_RIGHTS)
            .withLockoutRiskIf(true, ADMIN_HOLDERS),
        step(DATA, "kv/a").asAwaitingPermission(),
        step(ENABLE_LOGINS, "ann"));

    assertThat(sent).containsExactly("ann", "admin", "kv/a");
  }

  @Test
  void stepThatTakesTheLastPolicyGoesLast() {
    TokenPolicies policies =
        new TokenPolicies(
            List.of("default"),
            "ann",
            Map.of("ann", Set.of(), "team", Set.of(), "admins", Set.of("admin")),
            Map.of("ann", Set.of("team"), "team", Set.of("admins")));
    WriteStep removal =
        step(REVOKE_ACCESS, "team")
            .withLockoutRiskIf(true, ADMIN_RIGHTS)
            .withOperatorChanges(
                List.of(
                    new OperatorAccessChange(
                        "team", OperatorAccessChange.Kind.LEAVES_GROUP, "admins")));
    List<WriteStep> steps =
        List.of(removal, step(IDENTITIES, "ann").withLockoutRiskIf(true, AccessGain.NONE));

    assertThat(policies.findLockoutStep(steps)).contains(removal);
    assertThat(policies.findLockoutStep(WriteOrder.sort(steps, policies))).isEmpty();
  }

  @Test
  void grantInTheSamePhaseDoesNotHoldOwnAccessBack() throws Exception {
    run(
        step(REVOKE_ACCESS, "membership")
            .withAccessGain(ADMIN_RIGHTS)
            .withLockoutRiskIf(true, ADMIN_RIGHTS),
        step(ENABLE_LOGINS, "ann"));

    assertThat(sent).containsExactly("ann", "membership");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void writeThatShowsAMomentLaterIsWritten(boolean losesResponse) throws Exception {
    WriteProbe.ItemState stale =
        item("policy", losesResponse ? Fault.LOST_RESPONSE : Fault.NONE).read();
    WriteProbe standby =
        () -> now.isAfter(Instant.EPOCH.plusSeconds(1)) ? WriteProbe.AS_WANTED : stale;

    assertThat(lines(run(WriteStep.of(POLICY_TEXTS, "", change("policy"), standby))))
        .containsExactly("policy written");
  }

  @Test
  void delayedWriteStillBlocksItsGrants() throws Exception {
    run(
        step(POLICY_TEXTS, "admin", Fault.REJECTED).withLockoutRiskIf(true, ADMIN_HOLDERS),
        step(ROLES, "role").withAccessGain(ADMIN_HOLDERS));

    assertThat(sent).containsExactly("admin");
  }

  @Test
  void stepCannotWriteWhatItDoesNotList() {
    assertThatThrownBy(() ->
            run(
                new WriteStep(
                    DATA,
                    "",
                    change("kv/a"),
                    writer -> writer.tryWrite(new FullPath("kv/b"), item("kv/b", Fault.NONE)))))
        .isInstanceOf(IllegalArgumentException.class);
    assertThat(sent).isEmpty();
  }

  @Test
  void changeThatItsStepDoesNotReportHasFailed() throws Exception {
    RunResult result =
        run(
            new WriteStep(
                DATA,
                "",
                change("kv/a"),
                _ -> {
                  throw new ChangedSincePlan();
                }),
            new WriteStep(DATA, "", change("kv/b"), _ -> {}),
            new WriteStep(
                DATA,
                "",
                change("kv/c"),
                writer -> assertThat(writer.blockRestIfFailed(new FullPath("kv/a"))).isTrue()));

    assertThat(lines(result))
        .containsExactly("kv/a ERROR UNTOUCHED", "kv/b ERROR UNTOUCHED", "kv/c BLOCKED UNTOUCHED");
  }

  @Test
  void remedyForAPartialWriteIsNotShownForAnUntouchedItem() throws Exception {
    BiFunction<String, Fault, WriteStep> creation =
        (path, fault) ->
            new WriteStep(
                IDENTITIES,
                "",
                change(path),
                writer -> {
                  writer.setAdviceIfTouched(
                      new FullPath(path), ItemProblem.RETRY_WITH_OVERWRITE.note());
                  writer.tryWrite(item(path, fault));
                });

    assertThat(
            lines(
                run(
                    creation.apply("ann", Fault.NONE),
                    creation.apply("bob", Fault.REJECTED),
                    step(ENABLE_LOGINS, "ann"))))
        .containsExactly("ann BLOCKED PARTLY_WRITTEN RETRY_WITH_OVERWRITE", "bob ERROR UNTOUCHED");
  }

  @Test
  void requestWithoutAReadIsKnownOnlyByItsSuccess() throws Exception {
    RunResult result =
        run(
            WriteStep.of(
                DATA, "", change("kv/a"), WriteProbe.ofUnverifiableRequest(() -> sent.add("a"))),
            WriteStep.of(
                DATA,
                "",
                change("kv/b"),
                WriteProbe.ofUnverifiableRequest(() -> {
                  throw VaultException.retryable("503");
                })));

    assertThat(sent).containsExactly("a");
    assertThat(lines(result)).containsExactly("kv/a written", "kv/b ERROR STATE_UNKNOWN");
  }

  @Test
  void outageEndsTheRun() throws Exception {
    ping =
        () -> {
          throw VaultException.retryable("Sealed.");
        };

    assertThat(
            lines(run(step(DATA, "kv/a"), step(DATA, "kv/b", Fault.REJECTED), step(DATA, "kv/c"))))
        .containsExactly("kv/a written", "kv/b ERROR UNTOUCHED", "kv/c ERROR UNTOUCHED");
  }

  @Test
  void interruptedRunKnowsWhatItHasWritten() {
    PlanRunner runner =
        runner(step(DATA, "kv/a"), step(DATA, "kv/b", Fault.CTRL_C), step(DATA, "kv/c"));

    assertThatThrownBy(() -> runner.run(PauseWriter.NONE)).hasMessageContaining("1 of 3");
    assertThat(lines(runner.result()))
        .containsExactly("kv/a written", "kv/b STATE_UNKNOWN", "kv/c UNTOUCHED");
  }

  @Test
  void failedPauseEndsTheRun() {
    PlanRunner runner = runner(step(DATA, "kv/a"), WriteStep.ofPause(change("user")));

    assertThatThrownBy(() ->
            runner.run(onSent -> {
              onSent.run();
              throw new VaultException("No leader.");
            }))
        .hasMessage("No leader.");
    assertThat(lines(runner.result())).containsExactly("kv/a UNTOUCHED", "user STATE_UNKNOWN");
  }

  @Test
  void pauseCountsAsWrittenIfCtrlCFollowsIt() {
    PlanRunner runner = runner(step(DATA, "kv/a"), WriteStep.ofPause(change("user")));

    assertThatThrownBy(() ->
            runner.run(onSent -> {
              onSent.run();
              Thread.currentThread().interrupt();
              return RunResult.of(RunResult.Status.COMPLETE);
            }))
        .hasMessageContaining("1 of 2");
    assertThat(lines(runner.result())).containsExactly("user written", "kv/a UNTOUCHED");
  }

  @Test
  void itemIsPartlyWrittenIfItsStepAfterThePauseFails() throws Exception {
    RunResult result =
        runner(WriteStep.ofPause(change("user")), step(DATA, "user", Fault.REJECTED))
            .run(onSent -> {
              onSent.run();
              return RunResult.of(RunResult.Status.COMPLETE);
            });

    assertThat(lines(result)).containsExactly("user ERROR PARTLY_WRITTEN");
  }

  @Test
  void deferredWritesKeepTheirOrderAndPrecedeGrants() throws Exception {
    run(
        step(ROLES, "role").withAccessGain(ADMIN_HOLDERS),
        step(POLICY_TEXTS, "admin").withAccessGain(ADMIN_RIGHTS),
        step(SYS_SETTINGS, "quota").asAwaitingPermission(),
        step(DATA, "pki/role").asAwaitingPermission(),
        step(Phase.PRECHECK, "check").asAwaitingPermission(),
        step(REVOKE_ACCESS, "intruder"));

    assertThat(sent).containsExactly("intruder", "check", "pki/role", "quota", "admin", "role");
  }

  @Test
  void evenADeniedPolicyPrecedesTheOwnGroupThatGainsIt() throws Exception {
    run(
        step(Phase.OPERATOR_POLICY_LISTS, "admins").withAccessGain(ADMIN_HOLDERS),
        step(POLICY_TEXTS, "admin").withAccessGain(ADMIN_RIGHTS).asAwaitingPermission());

    assertThat(sent).containsExactly("admin", "admins");
  }

  record UnknownOperator() implements OperatorRights {
    @Override
    public List<WriteStep> markAwaitingPermission(List<WriteStep> steps) {
      return steps;
    }

    @Override
    public TokenPolicies readPolicySources() {
      return TokenPolicies.UNKNOWN;
    }
  }

  /** An operator whose entity has these policies, and who may not write data yet. */
  private record Ann(Set<String> policies) implements OperatorRights {
    @Override
    public List<WriteStep> markAwaitingPermission(List<WriteStep> steps) {
      return steps.stream()
          .map(step -> step.phase() == DATA ? step.asAwaitingPermission() : step)
          .toList();
    }

    @Override
    public TokenPolicies readPolicySources() {
      return new TokenPolicies(List.of("default"), "ann", Map.of("ann", policies), Map.of());
    }
  }

  @Test
  void planThatWouldLockTheOperatorOutHalfwayIsBlocked() {
    WriteStep[] steps = {
      step(REVOKE_ACCESS, "ann")
          .withLockoutRiskIf(true, ADMIN_RIGHTS)
          .withOperatorChanges(
              List.of(
                  new OperatorAccessChange(
                      "ann", OperatorAccessChange.Kind.LOSES_POLICY, "admin"))),
      step(POLICY_TEXTS, "admin").withAccessGain(ADMIN_RIGHTS)
    };

    assertThat(plan(new Ann(Set.of("admin")), steps).barePlan().isBlocked()).isTrue();
    assertThat(plan(new Ann(Set.of("admin", "ops")), steps).barePlan().isBlocked()).isFalse();
  }

  @Test
  void deniedWriteWaitsForThePolicyThatTheOperatorRegains() {
    WritePlan plan =
        plan(
            new Ann(Set.of()),
            step(DATA, "kv/a"),
            step(Phase.OPERATOR_POLICY_LISTS, "ann")
                .withOperatorChanges(
                    List.of(
                        new OperatorAccessChange(
                            "ann", OperatorAccessChange.Kind.GAINS_POLICY, "admin"))));

    assertThat(plan.orderedSteps())
        .extracting(WriteStep::phase)
        .containsExactly(Phase.OPERATOR_POLICY_LISTS, Phase.DEFERRED_DATA_LATE);
  }

  @Test
  void planOfDataCannotChangeAccess() {
    List<WriteStep> steps = List.of(step(DATA, "kv/a"), step(REVOKE_ACCESS, "ann"));

    assertThatIllegalArgumentException()
        .isThrownBy(() -> WritePlan.ofData(steps, List.of(), List.of(), 0, ping));
  }
}
