package vaultsnapshot.recovery.snapshot.products;

import com.google.gson.JsonObject;
import java.util.List;
import java.util.Set;
import vaultsnapshot.recovery.snapshot.items.FieldRules;

/** Finds the fields of a stored JSON entry that are set to something other than a zero value. */
public final class StoredFields {

  private StoredFields() {}

  /** Returns the names of the fields of {@code stored} that are set and aren't in {@code known}. */
  public static List<String> otherThan(Set<String> known, JsonObject stored) {
    return stored.keySet().stream()
        .filter(name -> !known.contains(name) && FieldRules.isSet(stored.get(name)))
        .toList();
  }
}
