package vaultsnapshot.recovery.recover.api;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import vaultsnapshot.core.tasks.IoSupplier;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.compare.IdentifiedItem;
import vaultsnapshot.recovery.compare.ItemIdLookup;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;
import vaultsnapshot.recovery.write.api.LiveMounts;
import vaultsnapshot.recovery.write.api.MountClient;
import vaultsnapshot.vault.LogicalApi;

/**
 * Checks through Vault's API whether the IDs that items refer to still exist, so that a run without
 * a pause needs no snapshot of the cluster.
 */
public final class LiveIdLookup implements ItemIdLookup {
  private final LogicalApi api;
  private final LiveMounts mounts;
  private final Map<String, Optional<Boolean>> existenceById = new HashMap<>();

  public LiveIdLookup(LogicalApi api, LiveMounts mounts) {
    this.api = api;
    this.mounts = mounts;
  }

  @Override
  public Optional<Boolean> checkExists(String id, Optional<IdentifiedItem> oldItem)
      throws IOException, InterruptedException {
    if (oldItem.isPresent() && !existenceById.containsKey(id)) {
      existenceById.put(
          id,
          IoSupplier.emptyOnPermanentFailure(() -> readExistence(id, oldItem.get()))
              .orElse(Optional.empty()));
    }
    return existenceById.getOrDefault(id, Optional.empty());
  }

  /** Checks the item that had the ID in the snapshot. Returns empty if the token can't tell. */
  private Optional<Boolean> readExistence(String id, IdentifiedItem oldItem)
      throws IOException, InterruptedException {
    NamespacedMount mount = oldItem.mount();
    if (!mount.tableEntry().isUserMountedOrToken()) {
      // The item is in a built-in mount, such as identity/ or sys/. Its apiPath is relative to that
      // mount, except for MFA methods, whose path lies outside it.
      String prefix =
          oldItem.path().startsWith(mount.fullPathText()) ? mount.tableEntry().path() : "";
      LogicalApi namespaceApi = api.inNamespace(mount.namespace());
      String path = prefix + oldItem.apiPath();
      // OpenBao reports a missing external key with status 400.
      if (path.startsWith("sys/external-keys/")
          && namespaceApi.readResponse(path).status() == 400) {
        return Optional.of(false);
      }
      return Optional.of(namespaceApi.read(path).isPresent());
    }
    Optional<MountClient> mountClient = mounts.findByUuid(mount);
    if (mountClient.isEmpty()) {
      // A token that can't list the auth methods may just be unable to see the mount.
      return mounts.canListAuthMethods(mount.namespace()) ? Optional.of(false) : Optional.empty();
    }
    return Optional.of(
        switch (oldItem.kind()) {
          case LOGIN_METHOD -> true; // The ID is the accessor of the mount that was just found.
          case ROLE -> { // An AppRole role's ID is ACCESSOR/ROLE_ID, like its logins' alias.
            JsonObject role = mountClient.get().read(oldItem.apiPath()).orElse(Json.of());
            yield id.equals(mount.accessor() + "/" + Json.text(role, "role_id").orElse(""));
          }
          case IDENTITY, OTHER -> {
            // Only issuer/ID and key/ID get here, as identity/ is built in. List "issuers" or
            // "keys", because Vault responds to a read of a missing one with an error, not 404.
            String[] kindAndId = oldItem.apiPath().split("/", 2);
            String listPath = mountClient.get().path() + kindAndId[0] + "s";
            yield mountClient.get().api().list(listPath).contains(id);
          }
        });
  }

  /** Referrers only matter if a write removes an ID, and writes through the API never do. */
  @Override
  public List<Referrer> referrersOf(String id) {
    return List.of();
  }
}
