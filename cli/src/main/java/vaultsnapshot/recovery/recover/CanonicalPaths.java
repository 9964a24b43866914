package vaultsnapshot.recovery.recover;

import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;
import vaultsnapshot.recovery.snapshot.names.IdentityPath;

/** Finds the items that were typed in another case or by ID, which Vault's API also accepts. */
record CanonicalPaths(SnapshotMounts oldMounts) {
  /**
   * Maps typed paths to their spelling in the snapshot, such as {@code auth/userpass/users/Ann} to
   * {@code auth/userpass/users/ann}. A path that is exactly an item's path has no entry.
   */
  Map<String, String> resolve(Collection<String> typedPaths) throws IOException {
    Map<String, String> typedByLowerCase = new HashMap<>();
    Set<NamespacedMount> mounts = new HashSet<>();
    for (String typedPath : typedPaths) {
      Optional<NamespacedMount> mount = oldMounts.findMountOf(typedPath);
      if (mount.isPresent() && mayHaveOtherSpelling(mount.get(), typedPath)) {
        mounts.add(mount.get());
        typedByLowerCase.put(typedPath.toLowerCase(Locale.ROOT), typedPath);
      }
    }

    Map<String, String> storedByTyped = new HashMap<>();
    Set<String> exactMatches = new HashSet<>();
    SimilarPaths.scanItems(
        oldMounts,
        mounts,
        (storedPath, id) -> {
          for (String spelling : List.of(storedPath, pathById(storedPath, id))) {
            String typedPath = typedByLowerCase.get(spelling.toLowerCase(Locale.ROOT));
            if (typedPath != null) {
              storedByTyped.put(typedPath, storedPath);
            }
          }
          if (typedPaths.contains(storedPath)) {
            exactMatches.add(storedPath);
          }
        });
    storedByTyped.keySet().removeAll(exactMatches);
    return storedByTyped;
  }

  /**
   * Returns an item's path with its Vault ID in place of its name, such as {@code pki/issuer/UUID}.
   * The {@code itemId} is this tool's ID for the item, and has the Vault ID after its last slash.
   */
  private static String pathById(String path, String itemId) {
    String prefix =
        IdentityPath.parseNamePath(path)
            .map(identity -> identity.mountPath() + identity.kind() + "/id/")
            .orElseGet(() -> path.substring(0, path.lastIndexOf('/') + 1));
    return prefix + SimilarPaths.lastSegmentOf(itemId);
  }

  /**
   * Returns whether the snapshot may have this item under another spelling. Auth methods store
   * names in lower case, except for token roles. Entities, groups, issuers and keys can also be
   * given by ID.
   */
  private static boolean mayHaveOtherSpelling(NamespacedMount mount, String path) {
    if (path.endsWith("/") || path.length() < mount.fullPathText().length()) {
      return false;
    }
    String name = path.substring(mount.fullPathText().length());
    if (mount.tableEntry().isAuthMethod()) {
      return !mount.tableEntry().isBuiltIn() && !name.equals(name.toLowerCase(Locale.ROOT));
    }
    return mount.tableEntry().baseType().equals("identity")
        ? IdentityPath.parse(path).isPresent()
        : mount.tableEntry().type().matches("pki|ssh")
            && name.matches("(issuer|key)/[0-9a-f-]{36}");
  }
}
