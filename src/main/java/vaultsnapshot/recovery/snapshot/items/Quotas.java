package vaultsnapshot.recovery.snapshot.items;

import com.google.gson.JsonObject;
import vaultsnapshot.core.text.Json;

/** How rate limit quotas are stored. */
public final class Quotas {
  /** The prefix of rate limit quotas below {@code sys/}, in the API and in storage. */
  public static final String FOLDER = "quotas/rate-limit/";

  /** The path prefix of the quotas that a pause adds. */
  public static final String OF_PAUSE = FOLDER + "vault-snapshot-pause";

  private Quotas() {}

  /** Returns the quota's {@code path}, as the API shows it. */
  public static String pathOf(JsonObject stored) {
    return mountPathOf(stored) + suffixOf(stored);
  }

  /** Returns the namespace and the mount that a quota limits. Both can be empty. */
  public static String mountPathOf(JsonObject stored) {
    return Json.text(stored, "namespace_path").filter(path -> !path.equals("root")).orElse("")
        + Json.text(stored, "mount_path").orElse("");
  }

  /** Returns whether a quota limits a mount, and not the cluster or a namespace. */
  public static boolean limitsMount(JsonObject stored) {
    return !Json.text(stored, "mount_path").orElse("").isEmpty();
  }

  /** Returns the path inside the mount that a quota limits, or an empty string. */
  public static String suffixOf(JsonObject stored) {
    return Json.text(stored, "path_suffix").orElse("");
  }
}
