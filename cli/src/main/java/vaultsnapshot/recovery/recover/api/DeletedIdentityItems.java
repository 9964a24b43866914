package vaultsnapshot.recovery.recover.api;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import vaultsnapshot.core.tasks.IoSupplier;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.items.ItemScan;
import vaultsnapshot.recovery.snapshot.items.RecordType.RecordFormat;
import vaultsnapshot.recovery.snapshot.items.StorageKeyParser;
import vaultsnapshot.recovery.snapshot.items.StoredItem;

/**
 * The snapshot's OIDC items and MFA methods that the cluster no longer has. Only a pause compares
 * and recovers them, but listing their names needs none. Enforcements restrict logins, so the
 * restriction check reports those.
 *
 * @param paths the full paths of the deleted items
 * @param unlistedPrefixes the full paths that the token can't list, each with a trailing slash
 */
record DeletedIdentityItems(List<String> paths, Set<String> unlistedPrefixes) {
  static final DeletedIdentityItems NONE = new DeletedIdentityItems(List.of(), Set.of());

  /**
   * Lists each kind of item of which the user has selected any in the {@code identity/} mount.
   *
   * @param isLossAccepted tests the path of an MFA enforcement, whose methods then go with it
   */
  static DeletedIdentityItems find(
      MountContext context, Predicate<String> isSelected, Predicate<String> isLossAccepted)
      throws IOException, InterruptedException {
    Set<String> acceptedMethods = readMethodPaths(context, isLossAccepted);
    Map<String, List<String>> pathsByPrefix =
        readItemPaths(context).stream()
            .filter(path -> isSelected.test(path) && !acceptedMethods.contains(path))
            .collect(
                Collectors.groupingBy(
                    path -> path.substring(0, path.lastIndexOf('/') + 1),
                    TreeMap::new,
                    Collectors.toList()));

    List<String> deleted = new ArrayList<>();
    Set<String> unlisted = new HashSet<>();
    for (Map.Entry<String, List<String>> kind : pathsByPrefix.entrySet()) {
      String prefix = kind.getKey();
      String apiPath = prefix.substring(context.oldMount.namespacePrefix().length());
      Optional<Set<String>> names =
          IoSupplier.emptyOnPermanentFailure(
              () -> Set.copyOf(context.targetMount.api().list(apiPath)));
      if (names.isEmpty()) {
        unlisted.add(prefix);
      } else {
        kind.getValue().stream()
            .filter(path -> !names.get().contains(path.substring(prefix.length())))
            .forEach(deleted::add);
      }
    }
    return new DeletedIdentityItems(deleted, unlisted);
  }

  /** The storage keys have the names, so nothing is decrypted. */
  private static List<String> readItemPaths(MountContext context) throws IOException {
    List<String> paths = new ArrayList<>();
    ItemScan.visit(
        context.oldMounts.snapshot(),
        List.of(
            context.oldMounts.storagePrefixOf(context.oldMount) + "oidc_",
            mfaPrefix(context) + "method/"),
        (parsedKey, _) -> {
          RecordFormat format = parsedKey.type().format();
          if (format.isUserManaged() && format != RecordFormat.UNKNOWN) {
            paths.add(parsedKey.path());
          }
        });
    return paths;
  }

  private static Set<String> readMethodPaths(MountContext context, Predicate<String> isEnforcement)
      throws IOException {
    UnsealedSnapshot snapshot = context.oldMounts.snapshot();
    return StoredItem.find(
            snapshot,
            new StorageKeyParser(snapshot),
            List.of(mfaPrefix(context) + "enforcement/"),
            (path, _) -> isEnforcement.test(path))
        .values()
        .stream()
        .flatMap(enforcement -> Json.textList(enforcement.fields(), "mfa_method_ids").stream())
        .map(id -> context.oldMount.fullPathText() + "mfa/method/" + id)
        .collect(Collectors.toSet());
  }

  private static String mfaPrefix(MountContext context) {
    SnapshotMounts mounts = context.oldMounts;
    return mounts.storagePrefixOf(mounts.systemMount(context.oldMount.namespace())) + "login-mfa/";
  }
}
