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
import vaultsnapshot.recovery.snapshot.Mount;
import vaultsnapshot.recovery.snapshot.NamespacedMount;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;

/**
 * Marks recovered static roles and library accounts, whose passwords may have changed since the
 * snapshot. The server clears a mark when it rotates the password, so a later run can tell what an
 * interrupted one left unfinished.
 */
public final class StalePasswords {
  public static final String STATIC_ROLES = "static-role/";
  public static final String LIBRARIES = "library/";
  public static final String CHECK_OUTS = "checkout/";

  /** The server ignores this field of a static role, and drops it with the next write. */
  static final String MARK = "vault_snapshot_needs_rotation";

  private StalePasswords() {}

  public static boolean hasStaticRoles(Mount mount) {
    return Set.of("database", "ldap", "openldap").contains(ItemTable.kindOf(mount));
  }

  public static boolean hasLibraries(Mount mount) {
    return Set.of("ldap", "openldap", "ad").contains(ItemTable.kindOf(mount));
  }

  /** Returns the marked versions of a whole mount's records, by key. */
  public static Map<String, byte[]> markAll(SnapshotMounts snapshot, NamespacedMount mount)
      throws IOException {
    String folder = snapshot.folderOf(mount);
    Map<String, byte[]> marked = new HashMap<>();
    if (hasStaticRoles(mount.entry())) {
      snapshot
          .snapshot()
          .scan(
              List.of(folder + STATIC_ROLES),
              (key, role) -> marked.put(key, markRole(role.read())));
    }
    if (hasLibraries(mount.entry())) {
      snapshot
          .snapshot()
          .scan(List.of(folder + CHECK_OUTS), (key, _) -> marked.put(key, heldCheckOut()));
    }
    return marked;
  }

  public static byte[] markRole(byte[] stored) {
    Optional<JsonObject> role = Json.object(new String(stored, UTF_8));
    role.ifPresent(fields -> fields.addProperty(MARK, true));
    return role.map(fields -> fields.toString().getBytes(UTF_8)).orElse(stored);
  }

  public static boolean isMarked(StoredItem role) {
    return role.fields().has(MARK);
  }

  /**
   * Returns a check-out record without a borrower, which blocks the account until a check-in
   * rotates its password.
   */
  public static byte[] heldCheckOut() {
    return Json.of("is_available", false).toString().getBytes(UTF_8);
  }

  /** Returns the accounts that have a {@link #heldCheckOut}. */
  public static Set<String> heldAccounts(SnapshotMounts snapshot, NamespacedMount mount)
      throws IOException {
    String prefix = snapshot.folderOf(mount) + CHECK_OUTS;
    Set<String> accounts = new HashSet<>();
    snapshot
        .snapshot()
        .scan(
            List.of(prefix),
            (key, checkOut) -> {
              if (Arrays.equals(checkOut.read(), heldCheckOut())) {
                accounts.add(key.substring(prefix.length()));
              }
            });
    return accounts;
  }
}
