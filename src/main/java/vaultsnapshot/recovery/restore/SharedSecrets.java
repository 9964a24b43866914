package vaultsnapshot.recovery.restore;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.time.Instant;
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
import vaultsnapshot.recovery.snapshot.Content;
import vaultsnapshot.recovery.snapshot.Mount;
import vaultsnapshot.recovery.snapshot.Namespace;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.items.Fields;
import vaultsnapshot.recovery.snapshot.items.ItemPart;
import vaultsnapshot.recovery.snapshot.items.RecordName;
import vaultsnapshot.recovery.snapshot.items.RecordNames;
import vaultsnapshot.recovery.snapshot.items.RecordReader;

/**
 * The secrets of a snapshot on which something outside Vault depends: keys that have encrypted or
 * signed, and passwords in other systems. It keeps only their hashes.
 *
 * <p>{@code diff} isn't enough to compare them, because it hides what Vault rotates by itself.
 *
 * @param keys by the IDs of their items, as are the {@code passwords}
 * @param mounts the storage prefixes of the mounts that were read
 * @param namespaces the paths of the namespaces that were read, without a slash at their end
 */
record SharedSecrets(
    Map<String, StoredKey> keys,
    Map<String, Password> passwords,
    Set<String> mounts,
    Set<String> namespaces) {
  /**
   * Matches the timestamps among an item's credential fields. They can change while the password
   * stays the same.
   */
  private static final Pattern TIMES = Pattern.compile(".*(rotation|password_last_set)");

  /**
   * @param versions what identifies each version. Only a transit key has several, from 1 on
   * @param trimmedBelow the versions below this one are deleted for good
   */
  record StoredKey(
      String path, RecordName source, TreeMap<Long, String> versions, long trimmedBelow) {}

  /**
   * @param rotatedAt when Vault has set it, if the item says so
   * @param dueAt when Vault will set another one by itself
   */
  record Password(String path, String hash, Optional<Instant> rotatedAt, Optional<Instant> dueAt) {
    boolean isDue(Instant now) {
      return dueAt.filter(time -> !time.isAfter(now)).isPresent();
    }
  }

  static SharedSecrets read(OpenSnapshot snapshot) throws IOException {
    Map<String, Mount> mounts = new HashMap<>();
    for (String path : snapshot.readableNamespaces()) {
      Namespace namespace = snapshot.namespace(path);
      for (Mount entry : namespace.mounts()) {
        if (entry.hasUserData() && !Set.of(Mount.KV_V1, Mount.KV_V2).contains(entry.kind())) {
          mounts.put(namespace.folderOf(entry), entry);
        }
      }
    }
    // Read only config* of auth methods, whose other credentials belong to clients, and of PKI,
    // which has many certificates.
    List<String> prefixes =
        mounts.entrySet().stream()
            .map(each ->
                each.getKey()
                    + (each.getValue().isAuthMethod() || each.getValue().type().equals("pki")
                        ? "config"
                        : ""))
            .toList();
    SharedSecrets secrets =
        new SharedSecrets(
            new HashMap<>(),
            new HashMap<>(),
            mounts.keySet(),
            snapshot.readableNamespaces().stream()
                .map(path -> path.replaceFirst("/$", ""))
                .collect(Collectors.toSet()));
    RecordNames names = new RecordNames(snapshot);
    Instant takenAt = snapshot.takenAt();
    snapshot.scan(
        prefixes,
        (key, content) -> {
          RecordName name = names.of(key);
          Mount mount = mounts.get(name.folder());
          if (mount != null) {
            secrets.add(mount, name, content, takenAt);
          }
        });
    return secrets;
  }

  private void add(Mount mount, RecordName name, Content<byte[]> content, Instant takenAt)
      throws IOException {
    if (name.type().isRotatedPassword()) {
      // The AWS and Active Directory engines store rotated credentials in a separate record from
      // the role.
      String role = name.mountPath() + name.name().replaceFirst("creds/", "roles/");
      passwords.put(
          name.key(),
          new Password(role, Sha256.hex(content.read()), Optional.empty(), Optional.empty()));
    } else if (name.type().isKey() || !name.type().fields().credentials().isEmpty()) {
      ItemPart item = RecordReader.read(name, content.read(), takenAt).getFirst();
      if (name.type().isKey() || mount.isSelfContained()) {
        long oldest = Json.wholeNumber(item.fields(), "min_available_version").orElse(0L);
        keys.put(item.id(), new StoredKey(item.path(), name, versions(item), Math.max(1, oldest)));
      } else {
        passwords.put(item.id(), password(item));
      }
    }
  }

  private static TreeMap<Long, String> versions(ItemPart key) {
    if (!key.source().isTransitKey()) {
      return new TreeMap<>(Map.of(0L, hash(key)));
    }
    // A recreated key has the same version numbers, but different creation times.
    JsonObject stored = Json.objectOrEmpty(key.fields(), "keys");
    TreeMap<Long, String> versions = new TreeMap<>();
    for (String number : stored.keySet()) {
      versions.put(
          Long.valueOf(number), Json.text(Json.objectOrEmpty(stored, number), "time").orElse(""));
    }
    return versions;
  }

  private static Password password(ItemPart item) {
    Optional<Instant> last = time(item, "static_account.last_vault_rotation");
    long period = Json.wholeNumber(item.fields(), "static_account.rotation_period").orElse(0L);
    // Older servers don't store next_vault_rotation.
    Optional<Instant> next =
        time(item, "static_account.next_vault_rotation")
            .or(() -> last.filter(_ -> period > 0).map(time -> time.plusNanos(period)));
    return new Password(item.path(), hash(item), last, next);
  }

  /** Go's zero time, in the year 1, stands for "never". */
  private static Optional<Instant> time(ItemPart item, String field) {
    return Json.text(item.fields(), field).map(Instant::parse).filter(Instant.EPOCH::isBefore);
  }

  private static String hash(ItemPart item) {
    Fields fields = item.type().fields();
    List<String> values =
        fields.credentials().stream()
            .filter(field -> !TIMES.matcher(field).matches())
            .map(field -> fields.valueOf(item.fields(), field).toString())
            .toList();
    return Sha256.hex(values.toString().getBytes(UTF_8));
  }
}
