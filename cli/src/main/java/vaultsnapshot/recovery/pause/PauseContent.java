package vaultsnapshot.recovery.pause;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.recovery.access.SecretId;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.edit.RecordChange;
import vaultsnapshot.recovery.snapshot.edit.SnapshotMerge;
import vaultsnapshot.recovery.snapshot.items.IdentityChange;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;
import vaultsnapshot.recovery.snapshot.names.PolicyName;
import vaultsnapshot.recovery.snapshot.products.PolicyText;
import vaultsnapshot.recovery.snapshot.storage.StoredJson;

/**
 * What is recovered while the clients are paused.
 *
 * @param mounts the mounts that are recovered as a whole
 * @param omittedStorageKeys the storage keys of the records in those mounts that aren't recovered
 * @param movedAsidePaths the new path of each current mount that is moved to make room for a
 *     recovered mount, by mount UUID
 * @param items the items that are recovered individually
 * @param dependentChanges changes to other storage records that the items require, such as the CA
 *     chains of other issuers. If an item changes the same record itself, the item's change wins
 */
public record PauseContent(
    List<NamespacedMount> mounts,
    Set<String> omittedStorageKeys,
    Map<String, String> movedAsidePaths,
    List<PauseItem> items,
    List<RecordChange> dependentChanges) {

  public static final PauseContent NOTHING =
      new PauseContent(List.of(), Set.of(), Map.of(), List.of(), List.of());

  public static PauseContent of(PauseItem item, List<RecordChange> dependentChanges) {
    return new PauseContent(List.of(), Set.of(), Map.of(), List.of(item), dependentChanges);
  }

  public static PauseContent ofMount(
      NamespacedMount mount, Set<String> omittedStorageKeys, Map<String, String> movedAsidePaths) {
    return new PauseContent(
        List.of(mount), omittedStorageKeys, movedAsidePaths, List.of(), List.of());
  }

  public static PauseContent join(List<PauseContent> parts) {
    Map<String, String> movedAsidePaths = new HashMap<>();
    parts.forEach(content -> movedAsidePaths.putAll(content.movedAsidePaths));
    return new PauseContent(
        parts.stream().flatMap(content -> content.mounts.stream()).toList(),
        parts.stream()
            .flatMap(content -> content.omittedStorageKeys.stream())
            .collect(Collectors.toSet()),
        movedAsidePaths,
        parts.stream().flatMap(content -> content.items.stream()).toList(),
        parts.stream().flatMap(content -> content.dependentChanges.stream()).toList());
  }

  /** Returns the paths of the secrets engines and auth methods that the pause writes to. */
  public List<String> mountPaths() {
    return allMounts()
        .filter(mount -> mount.tableEntry().isUserMountedOrToken())
        .map(NamespacedMount::fullPathText)
        .distinct()
        .toList();
  }

  private Stream<NamespacedMount> allMounts() {
    return Stream.concat(mounts.stream(), items.stream().map(PauseItem::mount));
  }

  /** Returns the root namespace's ACL policies that the pause writes, with their new texts. */
  public Map<PolicyName, PolicyText> policies() throws IOException {
    Map<PolicyName, PolicyText> policies = new HashMap<>();
    for (PauseItem item : items) {
      if (item.isPolicy() && item.mount().namespace().isEmpty()) {
        String name = item.relativeKey().substring(item.relativeKey().indexOf('/') + 1);
        byte[] stored = item.recordChanges().getFirst().after().orElseThrow();
        policies.put(new PolicyName(name), PolicyText.of(StoredJson.parse(item.path(), stored)));
      }
    }
    return policies;
  }

  public boolean isEmpty() {
    return mounts.isEmpty() && items.isEmpty();
  }

  SnapshotMerge.Changes toMergeChanges(SnapshotMounts clusterMounts) throws IOException {
    List<RecordChange> allChanges = new ArrayList<>(recordChanges());
    // A recovered LDAP library can't lend an account that has no check-out record.
    allChanges.addAll(new LdapLibraries(this, clusterMounts).planCheckOuts());
    return new SnapshotMerge.Changes(
        mounts, omittedStorageKeys, movedAsidePaths, allChanges, identityChanges());
  }

  /** The items' changes come last, to override a dependent change to the same record. */
  List<RecordChange> recordChanges() {
    return Stream.concat(
            dependentChanges.stream(),
            items.stream().flatMap(item -> item.recordChanges().stream()))
        .toList();
  }

  public List<IdentityChange> identityChanges() {
    return items.stream().flatMap(item -> item.identityChanges().stream()).toList();
  }

  /** Returns a fixed text, to keep the cluster's data out of logs and error messages. */
  @Override
  public String toString() {
    return "content of a pause";
  }

  /**
   * Returns the unexpired AppRole secret IDs that the pause makes valid again, by writing their
   * records or their whole mount. {@code sourceMounts} is the snapshot to recover from.
   */
  public List<SecretId> revivedSecretIds(SnapshotMounts sourceMounts) throws IOException {
    Set<String> writtenKeys =
        recordChanges().stream()
            .filter(record -> record.after().isPresent())
            .map(RecordChange::key)
            .collect(Collectors.toSet());
    Set<String> wholeMountPrefixes = appRolePrefixes(sourceMounts, mounts.stream());
    Predicate<String> isInWholeMount =
        key ->
            wholeMountPrefixes.stream().anyMatch(key::startsWith)
                && !omittedStorageKeys.contains(key);
    List<String> prefixes = List.copyOf(appRolePrefixes(sourceMounts, allMounts()));
    return SecretId.readAll(
        sourceMounts.snapshot(), prefixes, isInWholeMount.or(writtenKeys::contains), Instant.now());
  }

  private static Set<String> appRolePrefixes(
      SnapshotMounts sourceMounts, Stream<NamespacedMount> mounts) {
    return mounts
        .filter(mount -> mount.tableEntry().type().equals("approle"))
        .flatMap(mount -> sourceMounts.byUuid(mount.uuid()).stream())
        .map(sourceMounts::storagePrefixOf)
        .collect(Collectors.toSet());
  }
}
