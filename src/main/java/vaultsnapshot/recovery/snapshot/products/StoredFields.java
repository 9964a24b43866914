package vaultsnapshot.recovery.snapshot.products;

import com.google.gson.JsonObject;
import java.util.List;
import java.util.Set;
import vaultsnapshot.recovery.snapshot.items.Fields;

/** Finds the fields of a stored entry that are set. */
public final class StoredFields {

  private StoredFields() {}

  /** Returns the names of the fields that are set, apart from the known ones. */
  public static List<String> otherThan(Set<String> known, JsonObject stored) {
    return stored.keySet().stream()
        .filter(name -> !known.contains(name) && Fields.isSet(stored.get(name)))
        .toList();
  }
}
