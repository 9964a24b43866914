package vaultsnapshot.cli.inspect;

import com.google.gson.JsonObject;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.cli.plan.policy.PolicyDiff;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.text.JsonMapper;
import vaultsnapshot.recovery.inspect.diff.Change.Kind;
import vaultsnapshot.recovery.inspect.diff.ChangedItem;
import vaultsnapshot.recovery.inspect.diff.SnapshotDiff;

/** Builds the JSON document of one comparison, for {@code diff --json}. */
final class DiffJson {
  private DiffJson() {}

  static JsonObject of(Comparison comparison, boolean showsPatch) {
    SnapshotDiff diff = comparison.diff();
    List<JsonObject> unreadable =
        diff.damagedItems().stream()
            .map(item ->
                Json.of("path", item.path(), "in", item.isInCluster() ? "cluster" : "snapshot"))
            .toList();
    return Json.of(
        "from", Json.of("location", comparison.fromLocation(), "takenAt", diff.from().toString()),
        "to", Json.of("location", comparison.toLocation(), "takenAt", diff.to().toString()),
        "until", comparison.intervalEnd().toString(),
        "added", diff.count(Kind.ADDED),
        "changed", diff.count(Kind.CHANGED),
        "deleted", diff.count(Kind.DELETED),
        "changes",
            diff.items().stream().map(item -> changeJson(comparison, item, showsPatch)).toList(),
        "unreadable", unreadable,
        "changesAtOtherPaths", diff.outOfScopeCount(),
        "noise", JsonMapper.toObject(diff.routineChangeCounts()),
        "notes", DiffTexts.notes(diff));
  }

  private static JsonObject changeJson(
      Comparison comparison, ChangedItem item, boolean showsPatch) {
    JsonObject change = JsonMapper.toObject(item.change());
    Optional<List<String>> policyLines =
        item.policyTexts()
            .filter(_ -> showsPatch)
            .map(policy -> PolicyDiff.diffLines(policy.before(), policy.after()));
    List<String> secretLines = DiffTexts.fieldLines(comparison, item);
    Optional<List<String>> lines = secretLines.isEmpty() ? policyLines : Optional.of(secretLines);
    change.asMap().putAll(Json.of("diff", lines).asMap());
    return change;
  }
}
