package vaultsnapshot.support.plans;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import vaultsnapshot.cli.advice.CommandRenderer;
import vaultsnapshot.cli.plan.PlanReport;
import vaultsnapshot.cli.plan.PlanReport.Operation;
import vaultsnapshot.cli.plan.suggest.SuggestedRecover;
import vaultsnapshot.cli.plan.suggest.SuggestedUndo;
import vaultsnapshot.cli.plan.suggest.Suggester;
import vaultsnapshot.recovery.access.AccessChange;
import vaultsnapshot.recovery.plan.FieldDiff;
import vaultsnapshot.recovery.plan.MergeSkipReason;
import vaultsnapshot.recovery.plan.OmissionReason;
import vaultsnapshot.recovery.plan.Plan;
import vaultsnapshot.recovery.plan.PlanNotice;
import vaultsnapshot.recovery.plan.PlannedChange;
import vaultsnapshot.recovery.plan.PlannedChange.Action;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.plan.Skip;
import vaultsnapshot.recovery.plan.Skip.Category;
import vaultsnapshot.recovery.plan.TimeWindow;
import vaultsnapshot.recovery.plan.WriteTimes;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.tasks.ParallelCalls;

/** Plans for the tests that need no server. */
public final class SamplePlans {
  public static final Instant NOW = at("16:30");

  private SamplePlans() {}

  static Instant at(String time) {
    return Instant.parse("2026-12-24T" + time + ":00Z");
  }

  public static PlannedChange change(Action action, String path, FieldDiff... fields) {
    return new PlannedChange(
        new FullPath(path),
        action,
        List.of(fields),
        List.of(),
        Optional.of(AccessChange.WITHOUT_DETAILS)
            .filter(_ -> path.startsWith("auth/") || path.startsWith("sys/")),
        path.startsWith("auth/"),
        WriteTimes.UNKNOWN,
        0);
  }

  public static PlannedChange rotated(String path) {
    return change(Action.UPDATE, path, new FieldDiff.Sensitive("password", FieldDiff.Edit.CHANGE));
  }

  public static Plan plan(PlannedChange... changes) {
    return Plan.of(List.of(changes), List.of(), List.of(), 0);
  }

  public static PlanReport report(Operation operation, Plan plan) {
    return new PlanReport(
        operation,
        new PlanReport.Cluster("https://vault.example.com:8200", "4c1f", "production", ""),
        Optional.empty(),
        List.of(
                new PlanReport.Snapshot("before.snap", "aa", at("13:23")),
                new PlanReport.Snapshot("after.snap", "bb", at("14:23")))
            .subList(0, operation == Operation.UNDO ? 2 : 1),
        new TimeWindow(Optional.of(at("13:40")), Optional.of(at("13:45"))),
        plan,
        Optional.of(new PlanReport.Downtime(5, List.of()))
            .filter(_ -> plan.changes().stream().anyMatch(PlannedChange::needsPause)),
        List.of(),
        Suggester.of(
            new CommandRenderer(
                "./vault-snapshot",
                "",
                Map.of(),
                false,
                "",
                "",
                ParallelCalls.DEFAULT_THREADS,
                Optional.empty()),
            operation == Operation.UNDO
                ? SuggestedUndo.of("before.snap", Optional.of("after.snap"), List.of())
                : SuggestedRecover.of("before.snap", List.of(new FullPath("ITEM"))),
            List.of(),
            /* canSuggestInteractiveUndo= */ false));
  }

  public static PlanReport policy() {
    FieldDiff text =
        new FieldDiff.PolicyDocument(
            "policy",
            "path \"secret/*\" {\n  capabilities = [\"read\", \"list\", \"delete\"]\n}\n",
            "path \"secret/data/payments/*\" {\n  capabilities = [\"read\"]\n}\n");
    AccessChange access =
        new AccessChange(
            Optional.of(new AccessChange.HolderCounts(Map.of("role", 1), Optional.empty())),
            List.of());
    return report(
        Operation.RECOVER,
        plan(
            new PlannedChange(
                new FullPath("sys/policies/acl/payments"),
                Action.UPDATE,
                List.of(text),
                List.of(),
                Optional.of(access),
                false,
                WriteTimes.UNKNOWN,
                0)));
  }

  /** One of each kind of change, followed by {@code size} roles and twice as many secrets. */
  public static PlanReport incident(int size) {
    List<PlannedChange> changes =
        new ArrayList<>(
            List.of(
                rotated("secret/app/stripe")
                    .withWriteTimes(new WriteTimes(List.of(at("13:31")), true)),
                rotated("secret/svc-99/api")
                    .withWriteTimes(new WriteTimes(List.of(at("14:02")), true)),
                rotated("legacy/db").plusNotes(List.of(SideEffect.LOSES_VALUE.note())),
                change(
                    Action.UPDATE,
                    "auth/approle/role/web",
                    new FieldDiff.Value("token_ttl", "24h", "1h"),
                    new FieldDiff.ListDiff("token_policies", List.of("admin"), List.of("web")))));
    Stream.of(
            "ann", "bob", "carol", "dave", "erin", "frank", "grace", "heidi", "ivan", "judy", "ken")
        .limit(size)
        .forEach(name ->
            changes.add(
                change(Action.CREATE, "auth/userpass/users/" + name)
                    .plusNotes(List.of(SideEffect.WITH_CREDENTIALS.note()))));
    for (int i = 0; i < size; i++) {
      changes.add(change(Action.CREATE, "auth/approle/role/svc-" + i));
      changes.add(change(Action.CREATE, "secret/svc-" + i + "/db"));
      changes.add(change(Action.CREATE, "secret/svc-" + i + "/api"));
    }
    return report(
        Operation.UNDO,
        Plan.of(
            changes,
            List.of(
                new Skip(
                    new FullPath("secret/app/db"),
                    Category.CONFLICT,
                    MergeSkipReason.EDITED_LATER.note("value")),
                new Skip(
                    new FullPath("secret/app/new"), Category.ADDED, OmissionReason.ADDED.note())),
            List.of(PlanNotice.WIDER_THAN_REQUESTED.note()),
            0));
  }

  /** 150 bad changes, and two rotations that were made a few minutes apart from them. */
  public static PlanReport badApply() {
    List<PlannedChange> changes = new ArrayList<>(policy().plan().changes());
    for (int i = 0; i < 73; i++) {
      Instant written =
          Map.of(17, at("13:36"), 58, at("13:46")).getOrDefault(i, at("13:41").plusSeconds(i));
      changes.add(
          rotated("secret/svc-" + i + "/db")
              .withWriteTimes(new WriteTimes(List.of(written), false)));
    }
    for (int i = 0; i < 38; i++) {
      changes.add(change(Action.CREATE, "secret/svc-" + i + "/api"));
      changes.add(
          change(
              Action.UPDATE,
              "auth/k8s-%d/role/svc-%d".formatted(i % 15, i),
              new FieldDiff.Value("token_ttl", "24h", "1h")));
    }
    for (String name : List.of("auth/k8s-3/role/billing", "auth/k8s-9/role/deploy")) {
      changes.add(
          change(
              Action.UPDATE,
              name,
              new FieldDiff.ListDiff("bound_service_account_names", List.of("*"), List.of("app"))));
    }
    return report(
        Operation.UNDO,
        Plan.of(changes, List.of(), List.of(PlanNotice.WIDER_THAN_REQUESTED.note()), 0));
  }
}
