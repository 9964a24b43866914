package vaultsnapshot.recovery.merge;

import com.google.gson.JsonObject;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.items.Fields;
import vaultsnapshot.recovery.snapshot.items.StoredItem;

/** Which versions of a transit key exist, and which ones its settings allow. */
final class TransitVersions {
  private static final String OLDEST_USABLE = "min_decryption_version";

  private TransitVersions() {}

  /** Returns the first version that wasn't trimmed. */
  static long oldestStored(StoredItem key) {
    return number(key, "min_available_version");
  }

  /**
   * Returns whether versions are gone that the incident has trimmed or switched off.
   *
   * @param oldestNow the first version that the key still has
   */
  static boolean hasLostAny(StoredItem from, StoredItem to, long oldestNow) {
    return Math.min(oldestStored(to), oldestNow) > oldestStored(from)
        || Math.min(number(to, OLDEST_USABLE), oldestNow) > number(from, OLDEST_USABLE);
  }

  /**
   * Returns whether the key was rotated manually. With {@code auto_rotate_period} set, all
   * rotations count as routine.
   */
  static boolean wasRotatedByHand(StoredItem from, StoredItem to) {
    return !Fields.isSet(from.fields().get("auto_rotate_period"))
        && number(from, "latest_version") != number(to, "latest_version");
  }

  /**
   * Returns the key with its minimum decryption and encryption versions raised to at least {@code
   * oldest}.
   */
  static StoredItem usableFrom(long oldest, StoredItem key) {
    JsonObject fields = key.fields().deepCopy();
    fields.addProperty(OLDEST_USABLE, Math.max(oldest, number(key, OLDEST_USABLE)));
    // The server trims only a key with this setting, and refuses to unset it afterwards.
    fields.addProperty(
        "min_encryption_version", Math.max(oldest, number(key, "min_encryption_version")));
    return key.withFields(fields);
  }

  private static long number(StoredItem key, String field) {
    return Math.max(1, Json.wholeNumber(key.fields(), field).orElse(1L));
  }
}
