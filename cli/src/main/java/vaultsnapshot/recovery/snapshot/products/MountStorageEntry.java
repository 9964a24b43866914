package vaultsnapshot.recovery.snapshot.products;

import com.google.gson.JsonObject;
import java.io.IOException;
import vaultsnapshot.recovery.snapshot.LazyContent;
import vaultsnapshot.recovery.snapshot.mounts.Mount;
import vaultsnapshot.recovery.snapshot.storage.StoredJson;

/**
 * A storage entry of a secrets engine or auth method, or of {@code sys/}.
 *
 * @param mountPath the mount's path, including its namespace, such as {@code team/transit/}
 * @param storagePrefix the mount's storage prefix
 * @param relativeKey the entry's storage key relative to that prefix, such as {@code
 *     policy/payments}
 */
public record MountStorageEntry(
    Mount mount,
    String mountPath,
    String storagePrefix,
    String relativeKey,
    LazyContent<byte[]> content) {
  public JsonObject json() throws IOException {
    return StoredJson.parse(storageKey(), content.read());
  }

  public String storageKey() {
    return storagePrefix + relativeKey;
  }

  /**
   * Returns whether the entry's mount has this type, and the entry's storage key, relative to the
   * mount, begins with the prefix.
   */
  public boolean hasTypeAndPrefix(String type, String prefix) {
    return relativeKey.startsWith(prefix) && mount.typeWithoutNsPrefix().equals(type);
  }

  /**
   * Returns the entry's full API path, given the API prefix that corresponds to the first segment
   * of its name. With {@code keys/}, the entry {@code policy/payments} becomes {@code
   * transit/keys/payments}.
   */
  public String apiPathUnder(String apiPrefix) {
    return mountPath + apiPrefix + relativeKey.substring(relativeKey.indexOf('/') + 1);
  }
}
