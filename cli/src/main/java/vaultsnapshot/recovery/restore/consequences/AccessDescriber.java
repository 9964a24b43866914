package vaultsnapshot.recovery.restore.consequences;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import vaultsnapshot.recovery.access.AccessChange;
import vaultsnapshot.recovery.access.AccessChanges;
import vaultsnapshot.recovery.access.PolicyHolders;
import vaultsnapshot.recovery.access.SecretId;
import vaultsnapshot.recovery.inspect.diff.Change;
import vaultsnapshot.recovery.inspect.diff.ChangedItem;
import vaultsnapshot.recovery.inspect.diff.SnapshotDiff;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.items.Identity;
import vaultsnapshot.recovery.snapshot.items.IdentityStore;
import vaultsnapshot.recovery.snapshot.items.RecordType;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/** Describes how a restore changes access, by inverting the changes since the snapshot. */
final class AccessDescriber {
  private static final String REPLACED = "will be replaced by the snapshot's item of the same name";

  private final SnapshotMounts oldMounts;

  private final Map<String, IdentityStore> identitiesByMountPrefix = new HashMap<>();

  private AccessDescriber(SnapshotMounts oldMounts) {
    this.oldMounts = oldMounts;
  }

  /** Lists recreated items first, and removed ones last. The diff is from snapshot to current. */
  static List<Consequences.AccessEffect> describeEffects(
      UnsealedSnapshot snapshot,
      UnsealedSnapshot current,
      SnapshotDiff diff,
      List<SecretId> revivedSecretIds)
      throws IOException, InterruptedException {
    SnapshotMounts oldMounts = new SnapshotMounts(snapshot);
    SnapshotMounts currentMounts = new SnapshotMounts(current);
    List<ChangedItem> items =
        diff.items().stream()
            .sorted(Comparator.comparing((ChangedItem item) -> item.change().kind()).reversed())
            .toList();
    Map<FullPath, AccessChange> accessChanges =
        AccessChanges.classify(
            items.stream().map(item -> new FullPath(item.change().path())).toList(),
            List.of(oldMounts, currentMounts),
            namespace -> PolicyHolders.countIn(currentMounts, namespace),
            revivedSecretIds);
    AccessDescriber describer = new AccessDescriber(oldMounts);
    Map<String, List<String>> descriptions = new HashMap<>();
    for (ChangedItem item : items) {
      if (accessChanges.containsKey(new FullPath(item.change().path()))) {
        List<String> texts =
            descriptions.computeIfAbsent(item.change().path(), _ -> new ArrayList<>());
        // The diff lists a recreated mount as both deleted and added. Don't report "will be
        // removed" for a path that is already reported as replaced.
        if (item.change().kind() != Change.Kind.ADDED || !texts.contains(REPLACED)) {
          texts.addAll(describer.describe(item));
        }
      }
    }
    return accessChanges.entrySet().stream()
        .map(each ->
            new Consequences.AccessEffect(
                each.getKey(),
                descriptions.getOrDefault(each.getKey().text(), List.of()),
                each.getValue()))
        .toList();
  }

  private List<String> describe(ChangedItem item) throws IOException {
    Change change = item.change();
    if (change.subject() == Change.Subject.LOCKED_NAMESPACE) {
      return List.of("can't be compared, because this namespace has its own unseal keys");
    }
    if (change.kind() == Change.Kind.ADDED) {
      boolean isRevocation = item.parsedKey().type().isRevocation();
      return List.of(isRevocation ? "will no longer be revoked" : "will be removed");
    }
    List<String> descriptions = new ArrayList<>();
    if (change.kind() == Change.Kind.DELETED || change.createdAgain()) {
      descriptions.add(change.createdAgain() ? REPLACED : "will be recreated");
      if (item.parsedKey().type().format() == RecordType.RecordFormat.IDENTITIES) {
        descriptions.addAll(describeIdentity(item));
        return descriptions;
      }
    }
    change.fields().forEach(field -> descriptions.add(field.reversed().describe()));
    return descriptions;
  }

  /** The diff has no fields for a deleted entity or group, so they are read from the snapshot. */
  private List<String> describeIdentity(ChangedItem item) throws IOException {
    String prefix = item.parsedKey().mountStoragePrefix();
    IdentityStore store =
        identitiesByMountPrefix.containsKey(prefix)
            ? identitiesByMountPrefix.get(prefix)
            : IdentityStore.read(oldMounts.snapshot(), prefix);
    identitiesByMountPrefix.put(prefix, store);
    List<String> descriptions = new ArrayList<>();
    for (Identity identity : item.ids().stream().flatMap(id -> store.get(id).stream()).toList()) {
      List<String> parents = new ArrayList<>();
      List<String> members = new ArrayList<>();
      for (Identity other : store.directlyRelatedTo(identity)) {
        if (identity.isEntity() || identity.parentIds().contains(other.id())) {
          parents.add(other.name());
        } else {
          members.add(other.name());
        }
      }
      addIfAny(descriptions, "policies", identity.policies());
      addIfAny(descriptions, "members", members);
      addIfAny(descriptions, identity.isEntity() ? "groups" : "parent_groups", parents);
    }
    return descriptions;
  }

  private static void addIfAny(List<String> descriptions, String field, List<String> names) {
    if (!names.isEmpty()) {
      descriptions.add(field + " +" + String.join(" +", names));
    }
  }
}
