package vaultsnapshot.recovery.saved;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.recovery.access.AccessChange;
import vaultsnapshot.recovery.access.SecretId;
import vaultsnapshot.recovery.plan.ComparedPaths;
import vaultsnapshot.recovery.plan.DroppedPaths;
import vaultsnapshot.recovery.plan.FieldDiff;
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.recovery.plan.MergeSkipReason;
import vaultsnapshot.recovery.plan.MountHash;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.OmissionReason;
import vaultsnapshot.recovery.plan.Plan;
import vaultsnapshot.recovery.plan.PlanNotice;
import vaultsnapshot.recovery.plan.PlannedChange;
import vaultsnapshot.recovery.plan.PlannedChange.Action;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.plan.Skip;
import vaultsnapshot.recovery.plan.Skip.Category;
import vaultsnapshot.recovery.plan.WriteTimes;
import vaultsnapshot.recovery.snapshot.names.FullPath;

final class SavedPlanCheckTest {
  private static final PlanMacs MACS = new PlanMacs(new byte[32]);
  private static final FullPath KV = new FullPath("kv/");
  private static final FieldDiff LIFETIME = new FieldDiff.Value("delete_version_after", "1h", "0s");

  private Set<FullPath> excluded = Set.of();
  private ComparedPaths coverage = _ -> true;

  private static PlannedChange change(Action action, String path, long state, FieldDiff... fields) {
    return new PlannedChange(
        new FullPath(path),
        action,
        List.of(fields),
        List.of(),
        Optional.empty(),
        false,
        WriteTimes.UNKNOWN,
        state);
  }

  private static PlannedChange create(String path, Note... notes) {
    return change(Action.CREATE, path, 0).plusNotes(List.of(notes));
  }

  private static PlannedChange update(String path, Note... notes) {
    return change(Action.UPDATE, path, 1).plusNotes(List.of(notes));
  }

  private static PlannedChange role(String name, boolean pause, String... secretIds) {
    List<SecretId> returning =
        Stream.of(secretIds).map(accessor -> new SecretId(name, accessor, "", "")).toList();
    return new PlannedChange(
        new FullPath(name),
        Action.UPDATE,
        List.of(),
        List.of(),
        Optional.of(new AccessChange(Optional.empty(), returning)),
        pause,
        WriteTimes.UNKNOWN,
        1);
  }

  private static Plan plan(PlannedChange... changes) {
    return Plan.of(List.of(changes), List.of(), List.of(), 0);
  }

  private static Plan skipping(
      String path, Category category, Note reason, PlannedChange... changes) {
    return Plan.of(
        List.of(changes), List.of(new Skip(new FullPath(path), category, reason)), List.of(), 0);
  }

  private SavedPlanCheck check(Plan saved) throws InvalidInputException {
    Map<FullPath, String> macs =
        saved.changes().stream().collect(Collectors.toMap(PlannedChange::path, MACS::macOfChange));
    return new SavedPlanCheck(
        new ApprovedPlan(saved, macs, excluded, Optional.of(MACS.macOfExclusions(excluded))), MACS);
  }

  /** Returns the facts of a file that this version has saved with one change. */
  private static ReviewCheck reviewing(PlannedChange change) {
    Map<FullPath, String> macs = Map.of(change.path(), MACS.macOfChange(change));
    Optional<String> excludedMac = Optional.of(MACS.macOfExclusions(Set.of()));
    return new ReviewCheck(new ApprovedPlan(plan(change), macs, Set.of(), excludedMac), MACS);
  }

  /** Plans again as a planner would whose items are independent. */
  private List<Note.Code> outdated(Plan saved, Plan fresh) throws Exception {
    DroppedPaths dropped = check(saved).findUnlistedPaths(fresh);
    Plan limited =
        new Plan(
            fresh.changes().stream().filter(each -> !dropped.contains(each.path())).toList(),
            fresh.skipped().stream().filter(each -> !dropped.contains(each.path())).toList(),
            fresh.notices(),
            0);
    return check(saved).findBlockers(fresh, coverage, limited).stream()
        .map(skip -> skip.reasons().getFirst().code())
        .toList();
  }

  private boolean covers(PlannedChange saved, PlannedChange fresh) throws Exception {
    return outdated(plan(saved), plan(fresh)).isEmpty();
  }

  @ParameterizedTest
  @EnumSource(names = {"CREATE", "REPLACE", "UPDATE"})
  void bindingsOfARoleMustBeListed(Action action) throws Exception {
    FieldDiff unlisted = new FieldDiff.ListDiff("bound_cidrs", List.of(), List.of("any"));

    assertThat(covers(change(action, "role", 0), change(action, "role", 0, unlisted))).isFalse();
  }

  @Test
  void policiesOfARecreatedGitHubTeamMustBeListed() throws Exception {
    PlannedChange bare = change(Action.CREATE, "team", 0);
    PlannedChange fresh =
        change(Action.CREATE, "team", 0, new FieldDiff.Value("value", "none", "a"));
    ReviewCheck current = reviewing(fresh);

    assertThat(covers(bare, fresh)).isFalse();
    assertThat(current.wasChangeReviewed(fresh, fresh)).isTrue();
    assertThat(current.wasChangeReviewed(bare, fresh)).isFalse();
  }

  @ParameterizedTest
  @EnumSource(names = {"CREATE", "UPDATE"})
  void radiusPoliciesMustBeListed(Action action) throws Exception {
    String name = "unregistered_user_policies";
    PlannedChange bare = change(action, "config", 0);
    PlannedChange hidden =
        change(action, "config", 0, new FieldDiff.Sensitive(name, FieldDiff.Edit.ADD));
    PlannedChange fresh =
        change(action, "config", 0, new FieldDiff.ListDiff(name, List.of(), List.of("admin")));

    assertThat(covers(hidden, fresh)).isFalse();
    assertThat(covers(bare, fresh)).isFalse();
    assertThat(reviewing(fresh).wasChangeReviewed(fresh, fresh)).isTrue();
    assertThat(reviewing(fresh).wasChangeReviewed(hidden, fresh)).isFalse();
    assertThat(reviewing(fresh).wasChangeReviewed(bare, fresh)).isFalse();
  }

  @Test
  void secretWithAKeyNamedLikeRadiusPoliciesKeepsItsMac() {
    FieldDiff key = new FieldDiff.Sensitive("unregistered_user_policies", FieldDiff.Edit.ADD);

    assertThat(MACS.macOfChange(change(Action.UPDATE, "a", 1, key)))
        .isEqualTo(MACS.macOfChange(update("a")));
  }

  @Test
  void stateActionAndAccessMustMatch() throws Exception {
    assertThat(covers(update("a"), update("a"))).isTrue();
    assertThat(covers(update("a"), change(Action.UPDATE, "a", 2))).isFalse();
    assertThat(covers(update("a"), change(Action.REPLACE, "a", 1))).isFalse();
    assertThat(covers(update("a"), role("a", false))).isFalse();
  }

  @Test
  void everyFieldAndListElementMustBeListed() throws Exception {
    BiFunction<List<String>, List<String>, PlannedChange> members =
        (removed, added) ->
            change(Action.UPDATE, "a", 1, new FieldDiff.ListDiff("members", removed, added));
    PlannedChange saved = members.apply(List.of("bob"), List.of("ann", "eve"));

    assertThat(covers(saved, members.apply(List.of(), List.of("eve")))).isTrue();
    assertThat(covers(saved, members.apply(List.of(), List.of("bob")))).isFalse();
    assertThat(covers(saved, members.apply(List.of("ann"), List.of()))).isFalse();
    assertThat(covers(saved, change(Action.UPDATE, "a", 1, LIFETIME))).isFalse();
    assertThat(
            covers(
                change(Action.UPDATE, "a", 1, LIFETIME),
                change(Action.UPDATE, "a", 1, new FieldDiff.Value(LIFETIME.name(), "1h", "2h"))))
        .isFalse();
  }

  @Test
  void everySecretIdMustBeListed() throws Exception {
    assertThat(covers(role("web", true, "1", "2"), role("web", true, "2"))).isTrue();
    assertThat(covers(role("web", true, "1"), role("web", true, "1", "2"))).isFalse();
  }

  @Test
  void everyNoteMustBeListedWithItsValues() throws Exception {
    assertThat(covers(update("a"), update("a", OmissionReason.MFA_SECRETS.note()))).isFalse();
    assertThat(
            covers(
                update("a", SideEffect.EVICTS_VERSIONS.note(1)),
                update("a", SideEffect.EVICTS_VERSIONS.note(1, 2))))
        .isFalse();
    assertThat(
            covers(
                update("a", SideEffect.IN_MOVED_MOUNT.noteAbout(KV)),
                update("a", SideEffect.IN_MOVED_MOUNT.noteAbout(KV.append("b/")))))
        .isFalse();
    assertThat(
            covers(
                update("a", SideEffect.REVOKES_LEASES.note(1)),
                update("a", SideEffect.REVOKES_LEASES.note(2), SideEffect.KEEPS_VERSION.note(3))))
        .isTrue();
    assertThat(covers(update("a"), update("a", SideEffect.REVOKES_LEASES.note(2)))).isFalse();
  }

  @ParameterizedTest
  @EnumSource(
      names = {
        "FROM_DESTROYED_VERSION",
        "IN_MOVED_MOUNT",
        "GAINS_ALIAS_MEMBERS",
        "RECREATED_DISABLED",
        "REGAINS_SUBGROUPS"
      })
  void sideEffectMustBeListed(SideEffect code) throws Exception {
    assertThat(covers(update("a"), update("a", code.note()))).isFalse();
    assertThat(covers(update("a", code.note()), update("a", code.note()))).isTrue();
  }

  @Test
  void approvedUndeleteMustStayOne() throws Exception {
    assertThat(covers(create("a", SideEffect.UNDELETES.note(1)), create("a"))).isFalse();
  }

  @Test
  void sideEffectCountsOnlyWhereTheReviewerSeesIt() throws Exception {
    Note loss = SideEffect.LOSES_VALUE.note();
    assertThat(outdated(skipping("a", Category.KEPT, loss, update("a")), plan(update("a", loss))))
        .isNotEmpty();
    assertThat(
            covers(
                create("a", SideEffect.WITHOUT_ITEMS.note(99, 1)),
                create("a", SideEffect.WITHOUT_ITEMS.note(1))))
        .isFalse();
  }

  @Test
  void pauseCountsForTheWholePlan() throws Exception {
    assertThat(outdated(plan(role("a", false)), plan(role("a", true))))
        .containsExactly(ItemProblem.NEEDS_NEW_PAUSE);
    assertThat(
            outdated(
                plan(role("a", true), role("b", false)), plan(role("a", false), role("b", true))))
        .isEmpty();
  }

  @Test
  void secretWithOnlyItsMetadataCountsAsMissing() throws Exception {
    PlannedChange bare =
        change(Action.CREATE, "a", 7).plusNotes(List.of(SideEffect.HAS_NO_VERSION.note()));

    assertThat(covers(create("a"), bare)).isTrue();
    assertThat(covers(bare, bare)).isTrue();
    assertThat(covers(update("a"), bare)).isFalse();
  }

  @Test
  void vanishedChangeIsDoneOnlyIfItWasCompared() throws Exception {
    assertThat(outdated(plan(create("kv/a")), plan())).isEmpty();
    assertThat(
            outdated(
                plan(create("kv/a")),
                skipping("kv/", Category.CONFLICT, MergeSkipReason.DELETED_LATER.note())))
        .isNotEmpty();
    coverage = _ -> false;
    assertThat(outdated(plan(create("kv/a")), plan()))
        .containsExactly(ItemProblem.NEEDS_UNLISTED_CHANGE);
  }

  @Test
  void mountIsDoneOnlyWithItsContents() throws Exception {
    PlannedChange whole = create("kv/", SideEffect.WHOLE_MOUNT.note("kv"));

    assertThat(covers(whole, create("kv/a"))).isFalse();
    assertThat(
            outdated(plan(whole), skipping("kv/a", Category.KEPT, OmissionReason.DIFFERS.note())))
        .isNotEmpty();
    assertThat(outdated(plan(whole, create("kv/a")), plan(create("kv/a")))).isEmpty();
    assertThat(covers(create("kv/"), create("kv/a"))).isTrue();
    excluded = Set.of(KV.append("a"));
    assertThat(covers(whole, create("kv/a"))).isTrue();
  }

  @Test
  void itemIsVerifiedWhereItsMountHasMoved() throws Exception {
    Plan saved =
        plan(
            update("moved/a"),
            change(Action.MOVE, "kv/", 1)
                .plusNotes(List.of(SideEffect.MOVES_MOUNT.noteAbout(new FullPath("moved/")))));
    coverage = KV::covers;

    assertThat(outdated(saved, plan())).isEmpty();
    assertThat(outdated(saved, plan(update("kv/a")))).isNotEmpty();
  }

  @Test
  void skipOfAListedPathMustBeListedOrFollowFromItsWrite() throws Exception {
    Plan conflict =
        skipping("a", Category.CONFLICT, MergeSkipReason.EDITED_LATER.note("ttl"), update("a"));
    Plan otherPassword =
        skipping("a", Category.OMITTED, MergeSkipReason.KEPT_CREDENTIALS.note("password"));

    assertThat(outdated(conflict, conflict)).isEmpty();
    assertThat(
            outdated(
                conflict,
                skipping(
                    "a", Category.CONFLICT, MergeSkipReason.EDITED_LATER.note("ttl", "policies"))))
        .containsExactly(ItemProblem.CHANGED_SINCE_SAVED);
    assertThat(outdated(plan(create("a")), otherPassword)).isNotEmpty();
    assertThat(outdated(plan(create("a", SideEffect.ROTATES_PASSWORD.note())), otherPassword))
        .isEmpty();
  }

  @ParameterizedTest
  @EnumSource(OmissionReason.class)
  void newOmissionOutdatesAnUpdate(OmissionReason omission) throws Exception {
    Plan skipped = skipping("a", Category.OMITTED, omission.note());

    assertThat(outdated(plan(update("a")), skipped).isEmpty())
        .isEqualTo(
            Set.of(
                    OmissionReason.ADDED,
                    OmissionReason.UNREADABLE_LIMITS,
                    OmissionReason.UNLISTED,
                    OmissionReason.NEWER_VERSION_DESTROYED,
                    OmissionReason.CYCLIC_SUBGROUPS)
                .contains(omission));
    assertThat(outdated(plan(update("a", omission.note())), skipped)).isEmpty();
  }

  @Test
  void changeThatOnlyTheLimitedPlanHasIsRefused() throws Exception {
    assertThat(check(plan()).findBlockers(plan(), coverage, plan(create("a"))))
        .singleElement()
        .matches(skip -> skip.hasReason(ItemProblem.NOT_IN_SAVED_PLAN));
  }

  @Test
  void replacedMountMustBeListed() throws Exception {
    Plan plan = plan(create("kv/a"));
    Plan replaced = plan.plusNotices(List.of(PlanNotice.DIFFERENT_ENGINE.noteAbout(KV)));
    Plan enabling = plan.plusNotices(List.of(PlanNotice.ENABLES_ENGINE.noteAbout(KV, "command")));

    assertThat(outdated(plan, replaced)).containsExactly(ItemProblem.CHANGED_SINCE_SAVED);
    assertThat(outdated(replaced, enabling)).isNotEmpty();
    assertThat(outdated(enabling, replaced)).isEmpty();
    assertThat(
            outdated(plan, plan.plusNotices(List.of(PlanNotice.AFFECTS_OWN_TOKEN.noteAbout(KV)))))
        .isEmpty();
  }

  @Test
  void followUpsNeedTheChangeThatTheyComplete() throws Exception {
    Plan fresh =
        plan(
            update("kv/a/b", SideEffect.UNDELETES_VERSIONS.note(1)),
            update("pki/issuer/root", SideEffect.REBUILDS_CRL.note()));
    Plan saved = plan(change(Action.UPDATE, "kv/config", 1, LIFETIME), create("pki/"));

    assertThat(check(saved).findUnlistedPaths(fresh)).isEqualTo(DroppedPaths.NOTHING);
    assertThat(outdated(saved, fresh)).isEmpty();
    assertThat(check(plan(update("kv/config"))).findUnlistedPaths(fresh).notInSavedPlan())
        .hasSize(2);
    excluded = Set.of(KV.append("a/b"));
    assertThat(check(saved).findUnlistedPaths(fresh)).isEqualTo(DroppedPaths.ofExcluded(excluded));
  }

  @Test
  void onlyAnExclusionLeavesOutRevocationsOrAMissingEnforcement() throws Exception {
    Plan saved = plan(create("pki/issuer/root"));
    Plan fresh =
        skipping(
            "enforcement",
            Category.FAILED,
            ItemProblem.ENFORCEMENT_MISSING.note(),
            create("pki/issuer/root"),
            create("pki/certs/revoked", SideEffect.REVOKES_CERTIFICATES.note(1)));

    assertThat(check(saved).findUnlistedPaths(fresh)).isEqualTo(DroppedPaths.NOTHING);
    assertThat(outdated(saved, fresh)).containsExactly(ItemProblem.NOT_IN_SAVED_PLAN);
    excluded = Set.of(new FullPath("enforcement"), new FullPath("pki/certs/revoked"));
    assertThat(check(saved).findUnlistedPaths(fresh)).isEqualTo(DroppedPaths.ofExcluded(excluded));
    assertThat(outdated(saved, fresh)).isEmpty();
  }

  @Test
  void editedExclusionsAreRejected() {
    ApprovedPlan edited =
        new ApprovedPlan(plan(), Map.of(), Set.of(KV), Optional.of(MACS.macOfExclusions(Set.of())));

    assertThatThrownBy(() -> new SavedPlanCheck(edited, MACS)).hasMessageContaining("--exclude");
  }

  @Test
  void fileWithoutAMacOfItsExclusionsMayBeOlder() {
    ApprovedPlan older = new ApprovedPlan(plan(), Map.of(), Set.of(), Optional.empty());

    assertThatThrownBy(() -> new SavedPlanCheck(older, MACS))
        .hasMessageContainingAll("older release", "Save the plan again");
  }

  @Test
  void notesThatOlderFilesLackDoNotOutdateThem() throws Exception {
    Plan fresh =
        plan(update("group", SideEffect.LOSES_POLICIES.note("later")))
            .plusNotices(
                List.of(
                    PlanNotice.KV_EXPIRY_CHANGED.noteAbout(KV),
                    PlanNotice.WAS_KV_V1.noteAbout(KV)));

    assertThat(outdated(plan(update("group")), fresh)).isEmpty();
  }

  @Test
  void safeguardOfARevertOutdatesNoPlan() throws Exception {
    Plan saved = plan(update("login"), update("kv/a"));
    Note credentials = MergeSkipReason.BOUND_TO_RUN_CREDENTIALS.note();
    Note denial = MergeSkipReason.KEPT_IN_DENYING_GROUP.noteAbout(new FullPath("group"));

    assertThat(outdated(saved, skipping("login", Category.CONFLICT, credentials, update("kv/a"))))
        .isEmpty();
    assertThat(outdated(saved, skipping("login", Category.OMITTED, denial, update("kv/a"))))
        .isEmpty();
  }

  @Test
  void keyMayBecomeOverdueDuringTheReview() throws Exception {
    assertThat(covers(update("key"), update("key", SideEffect.OVERDUE_KEY.note()))).isTrue();
  }

  private static PlannedChange replace(FieldDiff... comparison) {
    return change(Action.REPLACE, "group", 1)
        .withDiffFromReplacedItem(Optional.of(List.of(comparison)));
  }

  private static FieldDiff removing(String field, String... elements) {
    return new FieldDiff.ListDiff(field, List.of(elements), List.of());
  }

  @Test
  void replacementRemovesOnlyWhatIsListed() throws Exception {
    PlannedChange saved = replace(removing("members", "ann", "bob"), LIFETIME);

    assertThat(covers(saved, replace(removing("members", "ann"), LIFETIME))).isTrue();
    assertThat(covers(saved, replace(removing("members", "eve")))).isFalse();
    assertThat(covers(saved, replace(removing("aliases", "ann")))).isFalse();
  }

  @Test
  void fileWithoutAComparisonApprovesNoReplacement() throws Exception {
    PlannedChange saved = change(Action.REPLACE, "group", 1);

    assertThat(covers(saved, replace(removing("members", "ann")))).isFalse();
    assertThat(covers(saved, replace(removing("members"), removing("policies", "web"), LIFETIME)))
        .isFalse();
  }

  @Test
  void outdatedChangeNamesItsUnreviewedNotes() throws Exception {
    Note listed = SideEffect.EVICTS_VERSIONS.note(1);
    Note loss = SideEffect.LOSES_VALUE.note();
    Plan fresh = plan(update("a", listed, loss));

    assertThat(check(plan(update("a", listed))).findBlockers(fresh, coverage, fresh))
        .flatExtracting(Skip::reasons)
        .containsExactly(ItemProblem.CHANGED_SINCE_SAVED.note(), loss);
  }

  /** A run whose changes are independent, and that gains the follow-ups when it is limited. */
  private record SampleRun(Plan plan, ComparedPaths comparedPaths, List<PlannedChange> followUps)
      implements Replannable<SampleRun> {
    @Override
    public SampleRun replanWithout(DroppedPaths paths) {
      List<PlannedChange> rest =
          plan.changes().stream().filter(each -> !paths.contains(each.path())).toList();
      return new SampleRun(
          Plan.of(
              Stream.concat(rest.stream(), followUps.stream()).toList(), List.of(), List.of(), 0),
          comparedPaths,
          List.of());
    }
  }

  @Test
  void savedConflictIsNeitherWrittenNorForgotten() throws Exception {
    Plan saved =
        skipping(
            "conflict", Category.CONFLICT, MergeSkipReason.DELETED_LATER.note(), update("listed"));
    Plan fresh = plan(update("listed"), update("conflict"), update("new"));

    RunLimitedToSavedPlan<SampleRun> limited =
        RunLimitedToSavedPlan.of(new SampleRun(fresh, coverage, List.of()), check(saved));

    assertThat(limited.limitedRun().plan()).isEqualTo(plan(update("listed")));
    assertThat(limited.outdatedReasons()).isEmpty();
    assertThat(limited.unlistedPaths()).containsExactly(new FullPath("new"));
    assertThat(limited.unresolvedFailures())
        .containsExactly(
            new Skip(
                new FullPath("conflict"), Category.CONFLICT, ItemProblem.NOT_IN_SAVED_PLAN.note()));
  }

  @Test
  void conflictThatWasRepairedByHandIsResolved() throws Exception {
    Plan saved = skipping("a", Category.CONFLICT, MergeSkipReason.DELETED_LATER.note());

    assertThat(
            RunLimitedToSavedPlan.of(new SampleRun(plan(), coverage, List.of()), check(saved))
                .unresolvedFailures())
        .isEmpty();
  }

  @Test
  void macCoversTheStateAndTheContentsOfAMountThatMovesAside() {
    PlannedChange reviewed = update("kv/").withMovedMountHash(Optional.of(new MountHash("a")));
    PlannedChange edited = update("kv/").withMovedMountHash(Optional.of(new MountHash("b")));

    assertThat(reviewing(reviewed).wasChangeReviewed(reviewed, reviewed)).isTrue();
    assertThat(reviewing(reviewed).wasChangeReviewed(reviewed, edited)).isFalse();
    assertThat(reviewing(update("a")).wasChangeReviewed(update("a"), change(Action.UPDATE, "a", 2)))
        .isFalse();
  }

  @Test
  void followUpOfAWithheldChangeIsNotReportedAsUnchanged() throws Exception {
    Plan followUp = plan(update("pki/issuer/root", SideEffect.REBUILDS_CRL.note()));
    SampleRun run = new SampleRun(plan(update("pki/issuer/root")), coverage, followUp.changes());

    assertThat(RunLimitedToSavedPlan.of(run, check(plan(create("pki/")))).unlistedPaths())
        .isEmpty();
  }
}
