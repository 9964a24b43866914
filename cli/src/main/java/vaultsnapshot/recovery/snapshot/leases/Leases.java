package vaultsnapshot.recovery.snapshot.leases;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.NamespaceReader;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.storage.StoredJson;

/** Reads the leases and tokens of a snapshot one at a time, because there can be millions. */
public final class Leases {
  private static final String STORAGE_PREFIX = "sys/expire/id/";

  private Leases() {}

  /**
   * Passes each lease to the receiver, in archive order, skipping namespaces that have their own
   * unseal keys. Batch tokens aren't stored, and the initial root token has no lease.
   */
  public static void forEach(UnsealedSnapshot snapshot, Consumer<Lease> receiver)
      throws IOException {
    Map<String, String> namespacesByPrefix = new HashMap<>(Map.of(STORAGE_PREFIX, ""));
    NamespaceReader.storagePrefixesByPath(snapshot)
        .forEach((path, prefix) -> {
          if (!NamespaceReader.hasSeparateKeyring(snapshot, prefix)) {
            namespacesByPrefix.put(prefix + STORAGE_PREFIX, path);
          }
        });
    snapshot.scan(
        namespacesByPrefix.keySet(),
        (key, content) -> {
          int idStart = key.indexOf(STORAGE_PREFIX) + STORAGE_PREFIX.length();
          String namespace =
              Objects.requireNonNull(namespacesByPrefix.get(key.substring(0, idStart)));
          receiver.accept(read(namespace, key.substring(idStart), content.read()));
        });
  }

  static Lease read(String namespace, String id, byte[] content) throws IOException {
    String errorSubject = "The lease " + namespace + id;
    JsonObject storedLease = StoredJson.parse(errorSubject, content);
    Optional<JsonObject> tokenAuth = Json.object(storedLease, "auth");
    JsonObject authOrSecret = tokenAuth.orElseGet(() -> Json.objectOrEmpty(storedLease, "secret"));
    Optional<Instant> expiresAt;
    try {
      // Treat Go's zero time, in the year 1, as "never expires".
      expiresAt =
          Optional.of(Instant.parse(Json.text(storedLease, "expire_time").orElse("")))
              .filter(Instant.EPOCH::isBefore);
    } catch (DateTimeParseException malformedTime) {
      throw StoredJson.unknownFormatError(errorSubject);
    }
    // Vault keeps a lease that it failed to revoke, but never renews it, so it isn't renewable.
    boolean isIrrevocable = !Json.text(storedLease, "revokeErr").orElse("").isEmpty();
    boolean isRenewable =
        Json.bool(authOrSecret, "renewable").orElse(false)
            && expiresAt.isPresent()
            && !isIrrevocable;
    Optional<String> role = tokenAuth.flatMap(auth -> loginRole(storedLease, auth));
    return new Lease(
        /* isToken= */ tokenAuth.isPresent(), namespace, id, role, expiresAt, isRenewable);
  }

  /** Vault can leave {@code login_role} empty, but most methods put the role in the metadata. */
  private static Optional<String> loginRole(JsonObject storedLease, JsonObject auth) {
    JsonObject metadata = Json.objectOrEmpty(auth, "metadata");
    // Report no role for tokens from auth/token/. Their metadata is user-supplied, and their path
    // already names the role.
    boolean isFromLogin = !Json.text(storedLease, "path").orElse("").startsWith("auth/token/");
    return Stream.of(
            Json.text(storedLease, "login_role"),
            Json.text(metadata, "role_name"),
            Json.text(metadata, "role"))
        .flatMap(Optional::stream)
        .filter(role -> isFromLogin && !role.isEmpty())
        .findFirst();
  }
}
