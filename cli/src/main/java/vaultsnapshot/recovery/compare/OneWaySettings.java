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
  public static final String PKI_ADDRESSES = "config/cluster";

  private OneWaySettings() {}

  /**
   * Returns whether reverting an item from its current fields to its old ones needs a pause,
   * because Vault's API can't make that change.
   */
  public static boolean needsPause(ParsedStorageKey item, JsonObject old, JsonObject now) {
    return item.isTransitKey()
        ? !flagsToTurnOff(old, now).isEmpty()
        : item.relativeKey().equals(PKI_ADDRESSES) && !urlFieldsToUnset(old, now).isEmpty();
  }

  /**
   * Returns the transit key settings that were off in {@code old} and are on in {@code now}, and
   * that Vault's API can't turn off again.
   */
  public static List<String> flagsToTurnOff(JsonObject old, JsonObject now) {
    return setSince(old, now, "exportable", "allow_plaintext_backup");
  }

  /**
   * Returns the cluster URL fields of a PKI engine that were unset in {@code old} and are set in
   * {@code now}. Vault's API can't unset them again.
   */
  public static List<String> urlFieldsToUnset(JsonObject old, JsonObject now) {
    return setSince(old, now, "path", "aia_path");
  }

  private static List<String> setSince(JsonObject old, JsonObject now, String... fields) {
    return Stream.of(fields)
        .filter(name -> FieldRules.isSet(now.get(name)) && !FieldRules.isSet(old.get(name)))
        .toList();
  }
}
