package vaultsnapshot.recovery.compare;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.Pattern;
import vaultsnapshot.recovery.snapshot.items.FieldRules;
import vaultsnapshot.recovery.snapshot.items.ItemRecord;

/**
 * Finds the values in an item that look like the ID of another item: a UUID, the accessor of an
 * auth method, or an entity alias. This works for any kind of item. An AppRole alias contains a
 * role ID, which is a credential, so never print the results.
 */
public final class IdScanner {
  private static final String ACCESSOR_REGEX = "auth_[\\w-]+_[0-9a-f]{8}";
  private static final Pattern UUID_OR_ACCESSOR =
      Pattern.compile("[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}|" + ACCESSOR_REGEX);
  private static final Pattern ACCESSOR_AND_NAME =
      Pattern.compile(ACCESSOR_REGEX + "/.+", Pattern.DOTALL);

  private IdScanner() {}

  /** Also finds the IDs that are embedded in texts, such as policies and templates. */
  public static Set<String> referencesIn(JsonElement value) {
    Set<String> ids = new HashSet<>();
    collectIds(value, ids);
    return ids;
  }

  /** Skips the item's credentials, and the ignored fields, which include its own ID. */
  public static Set<String> referencesIn(ItemRecord item) {
    FieldRules rules = item.type().fieldRules();
    Set<String> ids = new HashSet<>();
    for (String field : item.fields().keySet()) {
      if (!rules.credentialFields().contains(field) && !rules.ignoredFields().contains(field)) {
        collectIds(item.fields().get(field), ids);
      }
    }
    return ids;
  }

  private static void collectIds(JsonElement value, Set<String> ids) {
    switch (value) {
      case JsonObject object -> object.asMap().values().forEach(member -> collectIds(member, ids));
      case JsonArray array -> array.forEach(member -> collectIds(member, ids));
      case JsonPrimitive text when text.isString() -> {
        UUID_OR_ACCESSOR.matcher(text.getAsString()).results().forEach(id -> ids.add(id.group()));
        if (ACCESSOR_AND_NAME.matcher(text.getAsString()).matches()) {
          ids.add(text.getAsString());
        }
      }
      default -> {
        // Numbers and booleans can't contain IDs.
      }
    }
  }
}
