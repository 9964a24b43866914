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
public final class OneWaySettings {
  /** The path of a PKI engine's cluster URLs, both in the API and in storage. */
  public static final String PKI_CLUSTER_CONFIG_PATH = "config/cluster";

  private OneWaySettings() {}

  public static boolean needsPause(
      ParsedStorageKey parsedKey, JsonObject oldFields, JsonObject currentFields) {
    return parsedKey.isTransitKey()
        ? !flagsToTurnOff(oldFields, currentFields).isEmpty()
        : parsedKey.relativeKey().equals(PKI_CLUSTER_CONFIG_PATH)
            && !urlFieldsToUnset(oldFields, currentFields).isEmpty();
  }

  /** Returns the transit key flags that have been turned on, which the API can't turn off. */
  public static List<String> flagsToTurnOff(JsonObject oldFields, JsonObject currentFields) {
    return newlySetFields(oldFields, currentFields, "exportable", "allow_plaintext_backup");
  }

  /** Returns the PKI cluster URLs that have been set, which the API can't unset. */
  public static List<String> urlFieldsToUnset(JsonObject oldFields, JsonObject currentFields) {
    return newlySetFields(oldFields, currentFields, "path", "aia_path");
  }

  private static List<String> newlySetFields(
      JsonObject oldFields, JsonObject currentFields, String... fieldNames) {
    return Stream.of(fieldNames)
        .filter(name ->
            FieldRules.isSet(currentFields.get(name)) && !FieldRules.isSet(oldFields.get(name)))
        .toList();
  }
}
