package vaultsnapshot.recovery.products;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Finds the fields of a stored entry that mean something. */
public final class StoredFields {
  /** What Go stores for a field that nobody has set. */
  private static final Set<String> UNSET =
      Set.of("null", "false", "0", "\"\"", "[]", "{}", "\"0001-01-01T00:00:00Z\"");

  private StoredFields() {}

  public static boolean isSet(@Nullable JsonElement value) {
    return !UNSET.contains(String.valueOf(value));
  }

  /** Returns the names of the fields that are set, apart from the known ones. */
  public static List<String> otherThan(Set<String> known, JsonObject stored) {
    return stored.keySet().stream()
        .filter(name -> !known.contains(name) && isSet(stored.get(name)))
        .toList();
  }
}
