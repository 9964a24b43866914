package vaultsnapshot.recovery.merge;

import com.google.gson.JsonObject;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.items.FieldRules;
import vaultsnapshot.recovery.snapshot.items.StoredItem;

/** Works out which versions of a transit key exist, and which of them its settings allow. */
final class TransitVersions {
  private static final String OLDEST_USABLE = "min_decryption_version";

  private TransitVersions() {}

  /** Returns the key's oldest version that hasn't been trimmed. */
  static long oldestStored(StoredItem key) {
    return number(key, "min_available_version");
  }

  /**
   * Returns whether the key has permanently lost versions that the incident trimmed, or that it
   * disabled by raising {@code min_decryption_version}.
   *
   * @param oldestNow the oldest version that the key still has in the running cluster
   */
  static boolean hasLostAny(StoredItem from, StoredItem to, long oldestNow) {
    return Math.min(oldestStored(to), oldestNow) > oldestStored(from)
        || Math.min(number(to, OLDEST_USABLE), oldestNow) > number(from, OLDEST_USABLE);
  }

  /**
   * Returns whether the key was rotated manually between two states. If it had an {@code
   * auto_rotate_period}, all rotations count as automatic.
   */
  static boolean wasRotatedByHand(StoredItem from, StoredItem to) {
    return !FieldRules.isSet(from.fields().get("auto_rotate_period"))
        && number(from, "latest_version") != number(to, "latest_version");
  }

  /**
   * Returns the key with its minimum decryption and encryption versions raised to at least {@code
   * oldest}.
   */
  static StoredItem usableFrom(long oldest, StoredItem key) {
    JsonObject fields = key.fields().deepCopy();
    fields.addProperty(OLDEST_USABLE, Math.max(oldest, number(key, OLDEST_USABLE)));
    // Raise min_encryption_version too. The server trims a key only if this is set, and refuses to
    // unset it afterwards.
    fields.addProperty(
        "min_encryption_version", Math.max(oldest, number(key, "min_encryption_version")));
    return key.withFields(fields);
  }

  private static long number(StoredItem key, String field) {
    return Math.max(1, Json.wholeNumber(key.fields(), field).orElse(1L));
  }
}
