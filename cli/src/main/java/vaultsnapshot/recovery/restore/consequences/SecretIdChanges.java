package vaultsnapshot.recovery.restore.consequences;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.access.SecretId;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.items.ItemRecord;
import vaultsnapshot.recovery.snapshot.items.ItemScan;
import vaultsnapshot.recovery.snapshot.items.RecordParser;
import vaultsnapshot.recovery.snapshot.items.RecordType.RecordFormat;

/**
 * What a restore does to the secret IDs of AppRoles.
 *
 * @param revivedIds the secret IDs that were destroyed or used up since the snapshot, and become
 *     valid again; also empty if the cluster's current data is unavailable
 * @param rolesNeedingNewIds the paths of the roles whose clients may need a new secret ID for their
 *     next login, because the role's secret IDs have a use limit, or some were created after the
 *     snapshot
 */
public record SecretIdChanges(
    List<SecretId> revivedIds, NavigableSet<String> rolesNeedingNewIds, boolean hasAppRoles) {
  /** The paths of a snapshot's AppRoles, and the storage keys of its unexpired secret IDs. */
  private record AppRoleIndex(
      Map<String, String> rolesBySecretIdPrefix,
      Set<String> rolesWithUseLimit,
      Set<String> validSecretIdKeys) {
    Optional<String> roleOf(String key) {
      return Optional.ofNullable(
          rolesBySecretIdPrefix.get(key.substring(0, key.lastIndexOf('/') + 1)));
    }
  }

  static SecretIdChanges of(
      UnsealedSnapshot snapshot, Optional<UnsealedSnapshot> current, Instant now)
      throws IOException {
    AppRoleIndex old = read(snapshot, now);
    List<SecretId> revivedIds = new ArrayList<>();
    NavigableSet<String> rolesNeedingNewIds = new TreeSet<>(old.rolesWithUseLimit());
    if (current.isPresent()) {
      Set<String> validNow = read(current.get(), now).validSecretIdKeys();
      List<String> prefixes = appRoleStoragePrefixes(snapshot);
      revivedIds.addAll(SecretId.readAll(snapshot, prefixes, key -> !validNow.contains(key), now));
      validNow.stream()
          .filter(key -> !old.validSecretIdKeys().contains(key))
          .flatMap(key -> old.roleOf(key).stream())
          .forEach(rolesNeedingNewIds::add);
    }
    boolean hasRoles = !old.rolesBySecretIdPrefix().isEmpty();
    return new SecretIdChanges(revivedIds, rolesNeedingNewIds, hasRoles);
  }

  private static List<String> appRoleStoragePrefixes(UnsealedSnapshot snapshot) throws IOException {
    SnapshotMounts mounts = new SnapshotMounts(snapshot);
    return mounts.all().stream()
        .filter(mount -> mount.tableEntry().type().equals("approle"))
        .map(mounts::storagePrefixOf)
        .toList();
  }

  private static AppRoleIndex read(UnsealedSnapshot snapshot, Instant now) throws IOException {
    AppRoleIndex appRoles = new AppRoleIndex(new HashMap<>(), new HashSet<>(), new HashSet<>());

    ItemScan.visit(
        snapshot,
        appRoleStoragePrefixes(snapshot),
        (parsedKey, content) -> {
          RecordFormat format = parsedKey.type().format();
          if (format == RecordFormat.APP_ROLE) {
            ItemRecord role = RecordParser.parse(parsedKey, content.read(), now).getFirst();
            role.secretIdPrefix()
                .ifPresent(prefix -> appRoles.rolesBySecretIdPrefix().put(prefix, role.path()));
            if (Json.wholeNumber(role.fields(), "secret_id_num_uses").orElse(0L) > 0) {
              appRoles.rolesWithUseLimit().add(role.path());
            }
          } else if (format == RecordFormat.SECRET_ID
              && !SecretId.hasExpired(
                  RecordParser.parse(parsedKey, content.read(), now).getFirst(), now)) {
            appRoles.validSecretIdKeys().add(parsedKey.storageKey());
          }
        });
    return appRoles;
  }
}
