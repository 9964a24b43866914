package vaultsnapshot.recovery.write.api;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.compare.Difference;
import vaultsnapshot.recovery.compare.Difference.State;
import vaultsnapshot.recovery.compare.DifferenceAndWrite;
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.snapshot.items.FieldRules;

/** Compares and writes workflows, which only OpenBao has, under {@code sys/workflows}. */
public record WorkflowComparer(MountClient systemMount, ServerProducts products) {
  public static final String API_PREFIX = "workflows/manage/";

  private static final String VERSION = "version";

  /**
   * Compares a stored workflow with the running cluster. The record needs no conversion, because
   * the API uses the stored field names and a write replaces all fields.
   */
  DifferenceAndWrite compare(String targetPath, JsonObject stored)
      throws IOException, InterruptedException {
    if (!products.isTargetOpenBao()) {
      return DifferenceAndWrite.withNoOpWrite(
          Difference.wontWrite(ItemProblem.NEEDS_OPENBAO.note()));
    }
    Optional<JsonObject> live = systemMount.read(targetPath);
    JsonObject wanted = stored.deepCopy();
    wanted.remove(VERSION);
    JsonObject body = wanted.deepCopy();
    // Use check-and-set, so that OpenBao refuses the write if the workflow has changed since this
    // read. The value -1 requires that the workflow doesn't exist.
    body.addProperty("cas", live.flatMap(json -> Json.wholeNumber(json, VERSION)).orElse(-1L));
    DifferenceAndWrite comparison =
        new JsonComparer(wanted, FieldRules.forApiJson().ignoreFields("path " + VERSION))
            .compare(live, State.WOULD_OVERWRITE, _ -> systemMount.write(targetPath, body));
    return live.isEmpty() && Json.bool(wanted, "allow_unauthenticated").orElse(false)
        ? comparison.withDifference(
            Difference.of(State.MISSING, List.of(SideEffect.UNAUTHENTICATED.note())))
        : comparison;
  }
}
