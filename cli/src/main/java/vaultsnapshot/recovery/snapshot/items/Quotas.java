package vaultsnapshot.recovery.snapshot.items;

import com.google.gson.JsonObject;
import vaultsnapshot.core.text.Json;

/** The paths of rate limit quotas, and helpers that read a quota's stored JSON. */
public final class Quotas {
  /** The prefix of rate limit quotas below {@code sys/}, in the API and in storage. */
  public static final String RATE_LIMIT_PREFIX = "quotas/rate-limit/";

  /** The start of the path, below {@code sys/}, of every rate limit quota that a pause adds. */
  public static final String PAUSE_QUOTA_PREFIX = RATE_LIMIT_PREFIX + "vault-snapshot-pause";

  private Quotas() {}

  /** Returns whether a pause has parked a stored quota. See {@link ParkedPath}. */
  public static boolean isParked(JsonObject quota) {
    return ParkedPath.parse(targetPathOf(quota)).isPresent();
  }

  /** Returns a stored quota's {@code path}, as the API returns it. */
  public static String targetPathOf(JsonObject quota) {
    return mountPathOf(quota) + pathSuffixOf(quota);
  }

  /** Joins a quota's namespace and mount paths. Either can be empty, and both if it is global. */
  public static String mountPathOf(JsonObject quota) {
    return Json.text(quota, "namespace_path").filter(path -> !path.equals("root")).orElse("")
        + Json.text(quota, "mount_path").orElse("");
  }

  /** Returns whether a quota limits a mount, and not the cluster or a namespace. */
  public static boolean isMountScoped(JsonObject quota) {
    return !Json.text(quota, "mount_path").orElse("").isEmpty();
  }

  /** Returns the path inside the mount that a quota limits, or an empty string. */
  public static String pathSuffixOf(JsonObject quota) {
    return Json.text(quota, "path_suffix").orElse("");
  }
}
