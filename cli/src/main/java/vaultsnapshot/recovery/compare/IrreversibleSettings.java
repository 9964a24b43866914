package vaultsnapshot.recovery.compare;

import com.google.gson.JsonObject;
import java.util.List;
import java.util.stream.Stream;
import vaultsnapshot.recovery.snapshot.items.FieldRules;
import vaultsnapshot.recovery.snapshot.items.ParsedStorageKey;

/**
 * The settings that Vault's API can turn on or set, but never turn off or unset. Reverting them
 * needs a pause, which writes the storage record directly.
 */
public final class IrreversibleSettings {
  /** The path of a PKI engine's cluster URLs, both in the API and in storage. */
  public static final String PKI_CLUSTER_CONFIG_PATH = "config/cluster";

  private IrreversibleSettings() {}

  public static boolean needsPause(ParsedStorageKey parsedKey, JsonObject old, JsonObject current) {
    return parsedKey.isTransitKey()
        ? !newlyEnabledFlags(old, current).isEmpty()
        : parsedKey.relativeKey().equals(PKI_CLUSTER_CONFIG_PATH)
            && !newlySetUrls(old, current).isEmpty();
  }

  /** Returns the transit key flags that have been turned on, which the API can't turn off. */
  public static List<String> newlyEnabledFlags(JsonObject old, JsonObject current) {
    return newlySetFields(old, current, "exportable", "allow_plaintext_backup");
  }

  /** Returns the PKI cluster URLs that have been set, which the API can't unset. */
  public static List<String> newlySetUrls(JsonObject old, JsonObject current) {
    return newlySetFields(old, current, "path", "aia_path");
  }

  private static List<String> newlySetFields(
      JsonObject old, JsonObject current, String... fieldNames) {
    return Stream.of(fieldNames)
        .filter(
            name -> FieldRules.isNonZero(current.get(name)) && !FieldRules.isNonZero(old.get(name)))
        .toList();
  }
}
