package vaultsnapshot.recovery.write.api;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.compare.Difference;
import vaultsnapshot.recovery.compare.Difference.State;
import vaultsnapshot.recovery.compare.LiveComparison;
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.snapshot.items.FieldRules;

/** Compares and writes workflows, which only OpenBao has, under {@code sys/workflows}. */
public record Workflows(LiveMount systemMount, SourceAndTargetProducts products) {
  public static final String API_PREFIX = "workflows/manage/";

  private static final String VERSION = "version";

  /**
   * Compares a stored workflow with the running cluster. The record needs no conversion, because
   * the API uses the stored field names and a write replaces all fields.
   */
  LiveComparison compare(String targetPath, JsonObject stored)
      throws IOException, InterruptedException {
    if (!products.isTargetOpenBao()) {
      return LiveComparison.withoutWrite(
          Difference.notWrittenBecause(ItemProblem.NEEDS_OPENBAO.note()));
    }
    Optional<JsonObject> live = systemMount.read(targetPath);
    JsonObject wanted = stored.deepCopy();
    wanted.remove(VERSION);
    JsonObject body = wanted.deepCopy();
    // Use check-and-set, so that OpenBao refuses the write if the workflow has changed since this
    // read. The value -1 requires that the workflow doesn't exist.
    body.addProperty(
        "cas", live.flatMap(liveWorkflow -> Json.wholeNumber(liveWorkflow, VERSION)).orElse(-1L));
    LiveComparison comparison =
        new JsonItem(wanted, FieldRules.forApiFormat().ignore("path " + VERSION))
            .compare(live, State.WOULD_DESTROY_VALUE, _ -> systemMount.write(targetPath, body));
    return live.isEmpty() && Json.flag(wanted, "allow_unauthenticated").orElse(false)
        ? comparison.withDifference(
            Difference.of(State.MISSING, List.of(SideEffect.UNAUTHENTICATED.note())))
        : comparison;
  }
}
