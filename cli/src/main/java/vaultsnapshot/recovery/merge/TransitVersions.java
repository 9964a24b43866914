package vaultsnapshot.recovery.merge;

import com.google.gson.JsonObject;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.items.FieldRules;
import vaultsnapshot.recovery.snapshot.items.StoredItem;

/** Works out which versions of a transit key exist, and which of them its settings allow. */
final class TransitVersions {
  private static final String MIN_DECRYPTION_FIELD = "min_decryption_version";

  private TransitVersions() {}

  /** Returns the key's oldest version that hasn't been trimmed. */
  static long oldestStoredVersion(StoredItem key) {
    return versionField(key, "min_available_version");
  }

  /**
   * Returns whether the key has permanently lost versions that the incident trimmed, or that it
   * disabled by raising {@code min_decryption_version}.
   *
   * @param oldestVersionNow the oldest version that the key still has in the running cluster
   */
  static boolean hasLostVersions(StoredItem before, StoredItem after, long oldestVersionNow) {
    long trimmedBelow = Math.min(oldestStoredVersion(after), oldestVersionNow);
    long disabledBelow = Math.min(versionField(after, MIN_DECRYPTION_FIELD), oldestVersionNow);
    return trimmedBelow > oldestStoredVersion(before)
        || disabledBelow > versionField(before, MIN_DECRYPTION_FIELD);
  }

  /** If the key had an {@code auto_rotate_period}, all its rotations count as automatic. */
  static boolean wasRotatedByHand(StoredItem before, StoredItem after) {
    return !FieldRules.isNonZero(before.fields().get("auto_rotate_period"))
        && versionField(before, "latest_version") != versionField(after, "latest_version");
  }

  static StoredItem withMinVersionsAtLeast(long oldestVersion, StoredItem key) {
    JsonObject fields = key.fields().deepCopy();
    fields.addProperty(
        MIN_DECRYPTION_FIELD, Math.max(oldestVersion, versionField(key, MIN_DECRYPTION_FIELD)));
    // Raise min_encryption_version too. The server trims a key only if this is set, and refuses to
    // unset it afterwards.
    fields.addProperty(
        "min_encryption_version",
        Math.max(oldestVersion, versionField(key, "min_encryption_version")));
    return key.withFields(fields);
  }

  /** Versions start at 1, and Vault stores 0 for a limit that isn't set. */
  private static long versionField(StoredItem key, String field) {
    return Math.max(1, Json.wholeNumber(key.fields(), field).orElse(1L));
  }
}
