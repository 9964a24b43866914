package vaultsnapshot.recovery.snapshot.items;

import com.google.gson.JsonObject;
import java.util.Collection;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;

/**
 * Which auth methods tell the aliases {@code Kim} and {@code kim} apart. In newer OpenBao releases,
 * that is the tuning field {@code case_sensitive_alias}. Other auth methods ignore case.
 */
public record AliasCase(Map<String, Boolean> isSensitiveByAccessor) {
  public static final String TUNING_FIELD = "case_sensitive_alias";
  public static final AliasCase UNKNOWN = new AliasCase(Map.of());

  public static AliasCase of(Collection<NamespacedMount> mounts) {
    Map<String, Boolean> settings = new HashMap<>();
    for (NamespacedMount mount : mounts) {
      if (mount.tableEntry().isAuthMethod()) {
        settings.put(mount.accessor(), isSensitive(mount.tableEntry().json()));
      }
    }
    return new AliasCase(Map.copyOf(settings));
  }

  /** Takes a stored or an API mount entry. */
  public static boolean isSensitive(JsonObject mountEntry) {
    return Json.bool(Json.objectOrEmpty(mountEntry, "config"), TUNING_FIELD).orElse(false);
  }

  /**
   * Combines two states of a cluster. An auth method ignores case if it does so in either, because
   * two aliases that the server takes for one make it merge their entities.
   */
  public AliasCase and(AliasCase other) {
    Map<String, Boolean> settings = new HashMap<>(isSensitiveByAccessor);
    other.isSensitiveByAccessor.forEach(
        (accessor, isSensitive) -> settings.merge(accessor, isSensitive, Boolean::logicalAnd));
    return new AliasCase(Map.copyOf(settings));
  }

  boolean ignoresCaseEverywhere() {
    return !isSensitiveByAccessor.containsValue(true);
  }

  /** Returns a text that is equal for two names if the auth method takes them for one alias. */
  String keyOf(String accessor, String name) {
    boolean isSensitive = isSensitiveByAccessor.getOrDefault(accessor, false);
    return accessor + "/" + (isSensitive ? name : name.toLowerCase(Locale.ROOT));
  }
}
