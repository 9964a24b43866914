package vaultsnapshot.recovery.snapshot.products;

import com.google.gson.JsonObject;
import java.util.List;
import java.util.Set;
import vaultsnapshot.recovery.snapshot.items.FieldRules;

/** Finds the fields of a stored JSON entry that are set to something other than a zero value. */
public final class StoredFields {
  private StoredFields() {}

  public static List<String> findUnknownFields(Set<String> knownFields, JsonObject storedEntry) {
    return storedEntry.keySet().stream()
        .filter(name -> !knownFields.contains(name) && FieldRules.isNonZero(storedEntry.get(name)))
        .toList();
  }
}
