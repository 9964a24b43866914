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
 * @param relativeKey the storage key below the mount's storage prefix, such as {@code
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

  public boolean hasTypeAndPrefix(String type, String prefix) {
    return relativeKey.startsWith(prefix) && mount.baseType().equals(type);
  }

  /** With {@code keys/}, the entry {@code policy/app} has the path {@code transit/keys/app}. */
  public String toApiPath(String apiPrefix) {
    return mountPath + apiPrefix + relativeKey.substring(relativeKey.indexOf('/') + 1);
  }
}
