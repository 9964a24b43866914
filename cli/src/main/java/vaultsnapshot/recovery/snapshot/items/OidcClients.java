package vaultsnapshot.recovery.snapshot.items;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.storage.StoredJson;

/**
 * The client IDs of the OIDC roles and clients in an identity mount, by the OIDC key that they use.
 *
 * <p>An OIDC key has no ID that would show that it was recreated. But it can't be deleted while a
 * role or client uses it, so a recreated key must have lost all its former roles and clients.
 */
public final class OidcClients {
  static final OidcClients NONE = new OidcClients();

  private final Map<String, Set<String>> clientIdsByKey = new HashMap<>();

  private OidcClients() {}

  /**
   * Reads the snapshot's OIDC roles and clients, and stores them in each of these records that is
   * an OIDC key. A comparison needs them to tell whether the key was recreated.
   */
  public static void attachToOidcKeys(UnsealedSnapshot snapshot, Collection<ItemRecord> records)
      throws IOException {
    Map<String, OidcClients> clientsByMount = new HashMap<>();
    for (ItemRecord record : records) {
      if (record.type().format() == RecordType.RecordFormat.OIDC_KEY) {
        String prefix = record.parsedKey().mountStoragePrefix();
        if (!clientsByMount.containsKey(prefix)) {
          clientsByMount.put(prefix, read(snapshot, prefix));
        }
        record.oidcClients = Objects.requireNonNull(clientsByMount.get(prefix));
      }
    }
  }

  private static OidcClients read(UnsealedSnapshot snapshot, String prefix) throws IOException {
    OidcClients clients = new OidcClients();
    snapshot.scan(
        List.of(prefix + "oidc_tokens/roles/", prefix + "oidc_provider/client/"),
        (key, content) -> {
          JsonObject client = StoredJson.parse(key, content.read());
          clients
              .clientIdsByKey
              .computeIfAbsent(Json.text(client, "key").orElse(""), _ -> new HashSet<>())
              .add(Json.text(client, "client_id").orElse(""));
        });
    return clients;
  }

  /** Returns whether the named OIDC key had roles or clients, and none of them exists later. */
  boolean areAllGone(String key, OidcClients laterClients) {
    Set<String> clientIds = clientIdsByKey.getOrDefault(key, Set.of());
    return !clientIds.isEmpty()
        && laterClients.clientIdsByKey.values().stream()
            .allMatch(ids -> Collections.disjoint(clientIds, ids));
  }
}
