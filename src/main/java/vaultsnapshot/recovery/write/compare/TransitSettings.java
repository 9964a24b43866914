package vaultsnapshot.recovery.write.compare;

import com.google.gson.JsonObject;
import java.util.List;
import vaultsnapshot.recovery.snapshot.items.Fields;

/** What both ways of recovering know about transit keys. */
public final class TransitSettings {
  /** What a deleted key comes back without. */
  public static final String NEWER_VERSIONS = "any versions that the key got after the snapshot";

  /** The API switches these on, but never off. */
  private static final List<String> ONE_WAY = List.of("exportable", "allow_plaintext_backup");

  private TransitSettings() {}

  /** Returns the settings that were off and are on now, and that only a pause can change back. */
  public static List<String> toSwitchOff(JsonObject old, JsonObject now) {
    return ONE_WAY.stream()
        .filter(name -> Fields.isSet(now.get(name)) && !Fields.isSet(old.get(name)))
        .toList();
  }
}
