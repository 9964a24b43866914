package vaultsnapshot.recovery.restore.consequences;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import vaultsnapshot.core.archive.Sha256;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.LazyContent;
import vaultsnapshot.recovery.snapshot.NamespaceReader;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.items.FieldRules;
import vaultsnapshot.recovery.snapshot.items.ItemRecord;
import vaultsnapshot.recovery.snapshot.items.ItemScan;
import vaultsnapshot.recovery.snapshot.items.ParsedStorageKey;
import vaultsnapshot.recovery.snapshot.items.RecordParser;
import vaultsnapshot.recovery.snapshot.mounts.Mount;

/**
 * The secrets in a snapshot that something outside Vault depends on: keys that have encrypted or
 * signed data, and passwords in other systems. It keeps only their hashes.
 *
 * <p>{@code diff} can't compare these secrets, because it hides what Vault rotates by itself.
 *
 * @param keys the cryptographic keys, by item ID
 * @param passwords the passwords, by item ID, or by storage key if stored apart from their role
 * @param mountPrefixes the storage prefixes of the mounts that were read
 * @param namespaces the paths of the namespaces that were read, without a trailing slash
 */
record ExternallyUsedSecrets(
    Map<String, CryptoKey> keys,
    Map<String, Password> passwords,
    Set<String> mountPrefixes,
    Set<String> namespaces) {
  /** Timestamps are left out of the hash, because they can change while the password doesn't. */
  private static final Pattern TIMESTAMP_FIELD = Pattern.compile(".*(rotation|password_last_set)");

  /**
   * A cryptographic key, without its key material.
   *
   * @param versions a fingerprint of each version, by version number. A transit key's versions
   *     start at 1, and any other key has only version 0
   * @param oldestVersion a transit key's oldest version that wasn't trimmed; unused for other keys
   */
  record CryptoKey(
      String path,
      ParsedStorageKey parsedKey,
      TreeMap<Long, String> versions,
      long oldestVersion) {}

  /** A password for an external system. The times are empty if unknown or not scheduled. */
  record Password(
      String path, String hash, Optional<Instant> rotatedAt, Optional<Instant> nextRotationAt) {
    boolean isRotationOverdue(Instant now) {
      return nextRotationAt.filter(time -> !time.isAfter(now)).isPresent();
    }
  }

  static ExternallyUsedSecrets read(UnsealedSnapshot snapshot) throws IOException {
    Map<String, Mount> mounts = new HashMap<>();
    for (String path : snapshot.readableNamespacePaths()) {
      NamespaceReader namespace = snapshot.namespace(path);
      for (Mount entry : namespace.mounts()) {
        if (entry.isUserMountedOrToken()
            && !Set.of(Mount.KV_V1, Mount.KV_V2).contains(entry.typeLabel())) {
          mounts.put(namespace.storagePrefixOf(entry), entry);
        }
      }
    }
    // In auth methods and PKI engines, read only the storage keys that begin with "config". An auth
    // method's other credentials belong to clients, and a PKI engine has many certificates.
    List<String> prefixes = new ArrayList<>();
    mounts.forEach((prefix, mount) -> {
      boolean readsOnlyConfig = mount.isAuthMethod() || mount.type().equals("pki");
      prefixes.add(readsOnlyConfig ? prefix + "config" : prefix);
    });
    ExternallyUsedSecrets secrets =
        new ExternallyUsedSecrets(
            new HashMap<>(),
            new HashMap<>(),
            mounts.keySet(),
            snapshot.readableNamespacePaths().stream()
                .map(path -> path.replaceFirst("/$", ""))
                .collect(Collectors.toSet()));

    Instant takenAt = snapshot.takenAt();
    ItemScan.visit(
        snapshot,
        prefixes,
        (parsedKey, content) -> {
          Mount mount = mounts.get(parsedKey.mountStoragePrefix());
          if (mount != null) {
            secrets.addIfKeyOrPassword(mount, parsedKey, content, takenAt);
          }
        });
    return secrets;
  }

  private void addIfKeyOrPassword(
      Mount mount, ParsedStorageKey parsedKey, LazyContent<byte[]> content, Instant takenAt)
      throws IOException {
    if (parsedKey.type().isRotatedPassword()) {
      // The AWS and Active Directory engines store a role's rotated credentials in a separate
      // record, so report them under the role's path.
      String rolePath =
          parsedKey.mountPath() + parsedKey.relativeKey().replaceFirst("creds/", "roles/");
      passwords.put(
          parsedKey.storageKey(),
          new Password(rolePath, Sha256.hex(content.read()), Optional.empty(), Optional.empty()));
    } else if (parsedKey.type().holdsKeyMaterial()
        || !parsedKey.type().fieldRules().credentialFields().isEmpty()) {
      ItemRecord item = RecordParser.parse(parsedKey, content.read(), takenAt).getFirst();
      // A mount without an external system has no password for one, so its credentials are keys.
      if (parsedKey.type().holdsKeyMaterial() || mount.hasNoExternalDependency()) {
        long minVersion = Json.wholeNumber(item.fields(), "min_available_version").orElse(0L);
        TreeMap<Long, String> versions = fingerprintsOf(item);
        keys.put(
            item.id(), new CryptoKey(item.path(), parsedKey, versions, Math.max(1, minVersion)));
      } else {
        passwords.put(item.id(), passwordOf(item));
      }
    }
  }

  private static TreeMap<Long, String> fingerprintsOf(ItemRecord key) {
    if (!key.parsedKey().isTransitKey()) {
      return new TreeMap<>(Map.of(0L, hashCredentials(key)));
    }
    // Identify each version by its creation time, because a recreated key reuses the numbers.
    JsonObject stored = Json.objectOrEmpty(key.fields(), "keys");
    TreeMap<Long, String> versions = new TreeMap<>();
    for (String number : stored.keySet()) {
      versions.put(
          Long.valueOf(number), Json.text(Json.objectOrEmpty(stored, number), "time").orElse(""));
    }
    return versions;
  }

  private static Password passwordOf(ItemRecord item) {
    Optional<Instant> lastRotation = timestampOf(item, "static_account.last_vault_rotation");
    long periodNanos = Json.wholeNumber(item.fields(), "static_account.rotation_period").orElse(0L);
    // Older servers don't store next_vault_rotation, so compute it from the last rotation.
    Optional<Instant> nextRotation =
        timestampOf(item, "static_account.next_vault_rotation")
            .or(() ->
                lastRotation.filter(_ -> periodNanos > 0).map(time -> time.plusNanos(periodNanos)));
    return new Password(item.path(), hashCredentials(item), lastRotation, nextRotation);
  }

  /** Returns nothing for Go's zero time (in the year 1), which means "never". */
  private static Optional<Instant> timestampOf(ItemRecord item, String field) {
    return Json.text(item.fields(), field).map(Instant::parse).filter(Instant.EPOCH::isBefore);
  }

  private static String hashCredentials(ItemRecord item) {
    FieldRules rules = item.type().fieldRules();
    List<String> values =
        rules.credentialFields().stream()
            .filter(field -> !TIMESTAMP_FIELD.matcher(field).matches())
            .map(field -> rules.normalizedValue(item.fields(), field).toString())
            .toList();
    return Sha256.hex(values.toString().getBytes(UTF_8));
  }
}
