package vaultsnapshot.recovery.write.api;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.errors.Failures;
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.core.vault.DataApi;
import vaultsnapshot.core.vault.Polling;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.recovery.apply.FollowUpFailed;
import vaultsnapshot.recovery.apply.StepWriter;
import vaultsnapshot.recovery.cluster.RateLimits;
import vaultsnapshot.recovery.snapshot.FullPath;
import vaultsnapshot.recovery.snapshot.NamespacedMount;

/** Moves a mount through the API, which revokes its leases and tokens. */
public final class Remount {
  private static final Duration LIMIT = Duration.ofMinutes(2);

  private Remount() {}

  /**
   * Moves a mount, and waits until the server has finished.
   *
   * @param target the mount with its new namespace and path
   */
  public static void move(LiveMount live, NamespacedMount target)
      throws IOException, InterruptedException {
    boolean staysInNamespace = live.api().namespace().equals(target.namespace());
    DataApi api = staysInNamespace ? live.api() : live.api().in("");
    JsonObject paths =
        staysInNamespace
            ? Json.of("from", live.path(), "to", target.entry().path())
            : Json.of("from", live.fullPath(), "to", target.pathText());
    String id = start(api, paths, target);
    Polling.REAL_TIME.until(LIMIT, () -> hasEnded(api, id, target));
    if (!isAt(api, target)) {
      throw new ExplainedException(
          "Vault failed to move the mount. See the active node's log; the usual cause is a lease that can't be revoked.");
    }
    // The server changes a quota's path only in its memory, and stores the one from before the
    // move.
    try {
      Task.unlessRefused(
          () -> repoint(api, RateLimits.read(api.in("")), target.path(), target.path()));
    } catch (ExplainedException failure) {
      throw quotaFailure(target.path(), failure);
    }
  }

  /** Returns the ID of the migration, or an empty text if it is unknown. */
  private static String start(DataApi api, JsonObject paths, NamespacedMount target)
      throws IOException, InterruptedException {
    try {
      return Json.text(api.write("sys/remount", paths), "migration_id").orElse("");
    } catch (VaultException failure) {
      // If only the response was lost, the quotas must still be written.
      if (failure.canRetry()
          && Polling.REAL_TIME.until(StepWriter.STANDBY_DELAY, () -> isAt(api, target))) {
        return "";
      }
      throw failure;
    }
  }

  public static FollowUpFailed quotaFailure(FullPath mount, ExplainedException failure) {
    return new FollowUpFailed(
        "The mount was moved to %s, but its rate limit quotas may still be stored with the previous path: %s Read each of them with 'vault read sys/quotas/rate-limit/NAME', and write all its settings back with path=%s."
            .formatted(
                Printable.line(mount.text()),
                Failures.sentence(failure),
                Printable.shellWord(mount.text())));
  }

  /** Rewrites the quotas under one mount path, so that they apply to another. */
  public static boolean repoint(DataApi api, RateLimits quotas, FullPath from, FullPath to)
      throws IOException, InterruptedException {
    for (Map.Entry<String, JsonObject> quota : quotas.limits().entrySet()) {
      String path = Json.text(quota.getValue(), "path").orElse("");
      if (path.startsWith(from.text())) {
        JsonObject moved = quota.getValue().deepCopy();
        moved.addProperty("path", to.text() + path.substring(from.text().length()));
        RateLimits.write(api.in(""), quota.getKey(), moved);
      }
    }
    return true;
  }

  /**
   * Returns whether the move has finished. Falls back to the mount's path, because old servers move
   * synchronously, and not every token may read the status.
   */
  private static boolean hasEnded(DataApi api, String id, NamespacedMount target)
      throws IOException, InterruptedException {
    Optional<String> status =
        id.isEmpty()
            ? Optional.empty()
            : Task.unlessRefused(() -> api.read("sys/remount/status/" + id).orElse(Json.of()))
                .flatMap(
                    answer -> Json.text(Json.objectOrEmpty(answer, "migration_info"), "status"));
    return status.isPresent() ? !status.get().equals("in-progress") : isAt(api, target);
  }

  /** Returns whether this very mount has this path. */
  public static boolean isAt(DataApi api, NamespacedMount target)
      throws IOException, InterruptedException {
    return new LiveMounts(api).isAtItsPath(target);
  }
}
