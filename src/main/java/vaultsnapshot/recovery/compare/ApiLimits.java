package vaultsnapshot.recovery.compare;

import com.google.gson.JsonObject;
import java.util.List;
import java.util.stream.Stream;
import vaultsnapshot.recovery.snapshot.items.Fields;
import vaultsnapshot.recovery.snapshot.items.RecordName;

/**
 * The settings that the API changes only in one direction, so that reverting them needs a pause.
 */
public final class ApiLimits {
  /** The path of a PKI engine's cluster URLs, both in the API and in storage. */
  public static final String PKI_ADDRESSES = "config/cluster";

  private ApiLimits() {}

  /** Returns whether the API can't give a stored item its old fields. */
  public static boolean needsPause(RecordName item, JsonObject old, JsonObject now) {
    return item.isTransitKey()
        ? !toSwitchOff(old, now).isEmpty()
        : item.name().equals(PKI_ADDRESSES) && !toUnset(old, now).isEmpty();
  }

  /** Returns the settings of a transit key that were off, and are on now. */
  public static List<String> toSwitchOff(JsonObject old, JsonObject now) {
    return setSince(old, now, "exportable", "allow_plaintext_backup");
  }

  /** Returns the cluster URL fields of a PKI engine that were unset, and are set now. */
  public static List<String> toUnset(JsonObject old, JsonObject now) {
    return setSince(old, now, "path", "aia_path");
  }

  private static List<String> setSince(JsonObject old, JsonObject now, String... fields) {
    return Stream.of(fields)
        .filter(name -> Fields.isSet(now.get(name)) && !Fields.isSet(old.get(name)))
        .toList();
  }
}
