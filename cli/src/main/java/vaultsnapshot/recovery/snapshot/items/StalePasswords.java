package vaultsnapshot.recovery.snapshot.items;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.mounts.Mount;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;

/**
 * Marks the recovered static roles and LDAP library accounts whose passwords must be rotated,
 * because the real passwords may have changed since the snapshot. The mark is part of the stored
 * record, and disappears when the server rotates the password. So after an interrupted run, the
 * next run can tell which rotations are still missing.
 */
public final class StalePasswords {
  public static final String STATIC_ROLE_PREFIX = "static-role/";
  public static final String LIBRARY_PREFIX = "library/";
  public static final String CHECK_OUT_PREFIX = "checkout/";

  /**
   * The extra field that marks a stored static role as needing a password rotation. The server
   * ignores the field, and drops it when it next writes the role.
   */
  public static final String NEEDS_ROTATION_FIELD = "vault_snapshot_needs_rotation";

  private StalePasswords() {}

  public static boolean supportsRotateRole(Mount mount) {
    return RotatingEngine.of(mount).filter(RotatingEngine::hasRotateEndpoint).isPresent();
  }

  public static boolean supportsLibraries(Mount mount) {
    return Set.of("ldap", "openldap", "ad").contains(ItemTable.mountKindOf(mount));
  }

  /**
   * Returns new records for a mount, by storage key: each static role with the mark added, and a
   * check-out without a borrower in place of each LDAP library check-out.
   */
  public static Map<String, byte[]> recordsMarkedForRotation(
      SnapshotMounts mounts, NamespacedMount mount) throws IOException {
    String prefix = mounts.storagePrefixOf(mount);
    UnsealedSnapshot snapshot = mounts.snapshot();
    Map<String, byte[]> records = new HashMap<>();
    if (supportsRotateRole(mount.tableEntry())) {
      snapshot.scan(
          List.of(prefix + STATIC_ROLE_PREFIX),
          (key, role) -> records.put(key, withRotationMark(role.read())));
    }
    if (supportsLibraries(mount.tableEntry())) {
      snapshot.scan(
          List.of(prefix + CHECK_OUT_PREFIX), (key, _) -> records.put(key, blockedCheckOut()));
    }
    return records;
  }

  /** Content that isn't a JSON object has no place for the mark, and is returned unchanged. */
  public static byte[] withRotationMark(byte[] storedRole) {
    Optional<JsonObject> role = Json.parseObject(new String(storedRole, UTF_8));
    role.ifPresent(fields -> fields.addProperty(NEEDS_ROTATION_FIELD, true));
    return role.map(fields -> fields.toString().getBytes(UTF_8)).orElse(storedRole);
  }

  public static boolean isMarkedForRotation(StoredItem role) {
    return role.fields().has(NEEDS_ROTATION_FIELD);
  }

  /**
   * Returns a check-out record without a borrower, which keeps anyone from checking out a library
   * account until a check-in rotates its password.
   */
  public static byte[] blockedCheckOut() {
    return Json.of("is_available", false).toString().getBytes(UTF_8);
  }

  /** Returns the library accounts whose {@link #blockedCheckOut} still awaits a rotation. */
  public static Set<String> blockedAccounts(SnapshotMounts mounts, NamespacedMount mount)
      throws IOException {
    String prefix = mounts.storagePrefixOf(mount) + CHECK_OUT_PREFIX;
    Set<String> accounts = new HashSet<>();
    mounts
        .snapshot()
        .scan(
            List.of(prefix),
            (key, checkOut) -> {
              if (Arrays.equals(checkOut.read(), blockedCheckOut())) {
                accounts.add(key.substring(prefix.length()));
              }
            });
    return accounts;
  }
}
