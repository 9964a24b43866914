package vaultsnapshot.recovery.compare;

import com.google.gson.JsonObject;
import java.util.List;
import java.util.stream.Stream;
import vaultsnapshot.recovery.snapshot.items.Fields;
import vaultsnapshot.recovery.snapshot.items.RecordName;

/**
 * The settings that Vault's API can turn on or set, but never turn off or unset. Reverting them
 * needs a pause, which writes the storage record directly.
 */
public final class ApiLimits {
  /** The path of a PKI engine's cluster URLs, both in the API and in storage. */
  public static final String PKI_ADDRESSES = "config/cluster";

  private ApiLimits() {}

  /**
   * Returns whether reverting an item from its current fields to its old ones needs a pause,
   * because Vault's API can't make that change.
   */
  public static boolean needsPause(RecordName item, JsonObject old, JsonObject now) {
    return item.isTransitKey()
        ? !toSwitchOff(old, now).isEmpty()
        : item.name().equals(PKI_ADDRESSES) && !toUnset(old, now).isEmpty();
  }

  /**
   * Returns the transit key settings that were off in {@code old} and are on in {@code now}, and
   * that Vault's API can't turn off again.
   */
  public static List<String> toSwitchOff(JsonObject old, JsonObject now) {
    return setSince(old, now, "exportable", "allow_plaintext_backup");
  }

  /**
   * Returns the cluster URL fields of a PKI engine that were unset in {@code old} and are set in
   * {@code now}. Vault's API can't unset them again.
   */
  public static List<String> toUnset(JsonObject old, JsonObject now) {
    return setSince(old, now, "path", "aia_path");
  }

  private static List<String> setSince(JsonObject old, JsonObject now, String... fields) {
    return Stream.of(fields)
        .filter(name -> Fields.isSet(now.get(name)) && !Fields.isSet(old.get(name)))
        .toList();
  }
}
