package vaultsnapshot.recovery.write.compare;

import com.google.gson.JsonObject;
import java.util.List;
import java.util.stream.Stream;
import vaultsnapshot.recovery.snapshot.items.Fields;

/** The addresses of a PKI engine's cluster. The API sets them, but never unsets them. */
public final class PkiAddresses {
  /** Their name in the API and in the storage. */
  public static final String NAME = "config/cluster";

  private PkiAddresses() {}

  /** Returns those that were unset and are set now, which only a pause can change back. */
  public static List<String> toUnset(JsonObject old, JsonObject now) {
    return Stream.of("path", "aia_path")
        .filter(name -> Fields.isSet(now.get(name)) && !Fields.isSet(old.get(name)))
        .toList();
  }
}
