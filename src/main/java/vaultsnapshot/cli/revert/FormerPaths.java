package vaultsnapshot.cli.revert;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.recovery.plan.FieldDiff;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.Plan;
import vaultsnapshot.recovery.plan.PlannedChange;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.snapshot.Folders;
import vaultsnapshot.recovery.snapshot.FullPath;
import vaultsnapshot.recovery.snapshot.NamespacedMount;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;

/**
 * Finds the paths that a plan's items have before it is applied. The plan can list an item under
 * its path in the snapshot, although it has been renamed, or its mount has moved.
 *
 * @param moved the current paths of the items in moved mounts, by their paths in the plan
 * @param namespaces the prefixes of the snapshot's namespaces
 */
public record FormerPaths(Map<FullPath, FullPath> moved, Set<String> namespaces) {
  public static final FormerPaths UNMOVED = new FormerPaths(Map.of(), Set.of());

  /**
   * Reads the moves from a plan's notes, given the mounts of the snapshot that it recovers from.
   */
  public static FormerPaths in(Plan plan, SnapshotMounts older) {
    Set<FullPath> tuningPaths =
        older.all().stream().map(NamespacedMount::tuningPath).collect(Collectors.toSet());
    Set<String> namespaces =
        older.all().stream().map(NamespacedMount::namespacePrefix).collect(Collectors.toSet());
    Map<FullPath, FullPath> moved = new HashMap<>();
    for (PlannedChange change : plan.changes()) {
      for (Note note : change.notes()) {
        if (note.is(SideEffect.MOVES_MOUNT) || note.is(SideEffect.IN_MOVED_MOUNT)) {
          String path = change.path().text();
          if (tuningPaths.contains(change.path())) {
            moved.put(change.path(), tuningPath(namespaces, note.path(0)));
          } else {
            older
                .owning(path)
                .ifPresent(old -> {
                  moved.put(
                      change.path(), note.path(0).resolve(path.substring(old.pathText().length())));
                  moved.put(old.tuningPath(), tuningPath(namespaces, note.path(0)));
                });
          }
        }
      }
    }
    return new FormerPaths(moved, namespaces);
  }

  private static FullPath tuningPath(Set<String> namespaces, FullPath mount) {
    String namespacePrefix =
        Folders.upFrom(mount.text()).stream().filter(namespaces::contains).findFirst().orElse("");
    String path = mount.text().substring(namespacePrefix.length());
    return new FullPath(
        namespacePrefix + (path.startsWith("auth/") ? "sys/" : "sys/mounts/") + path + "tune");
  }

  FullPath ofItem(PlannedChange change) {
    String path = moved.getOrDefault(change.path(), change.path()).text();
    for (FieldDiff field : change.fields()) {
      if (field instanceof FieldDiff.Value(String name, String before, String after)
          && name.matches("name|issuer_name|key_name")
          && !before.isEmpty()
          && path.endsWith("/" + after)) {
        return new FullPath(path.substring(0, path.length() - after.length()) + before);
      }
    }
    return new FullPath(path);
  }

  /**
   * Returns the paths that a change writes, as {@code undo} names them. {@code recover} lists a
   * mount's tune settings under the mount itself.
   */
  Stream<FullPath> of(PlannedChange change) {
    FullPath item = ofItem(change);
    List<FullPath> paths = new ArrayList<>(List.of(item));
    if (item.isFolder() && !change.fields().isEmpty()) {
      paths.add(tuningPath(namespaces, item));
    }
    change.notes().forEach(note -> linkedIdentities(item, note).forEach(paths::add));
    return paths.stream();
  }

  /**
   * Returns the entities and groups that a change writes, although only its note names them. Vault
   * stores an entity's membership in the group, and a subgroup's in the subgroup.
   */
  private static Stream<FullPath> linkedIdentities(FullPath item, Note note) {
    FullPath mount =
        new FullPath(item.text().replaceFirst("(?s)(?<=identity/)(entity|group)/name/.*", ""));
    FullPath entities = mount.resolve("entity/name/");
    if (note.is(SideEffect.DELETES_LOGIN_ENTITY) || note.is(SideEffect.TAKES_ALIAS)) {
      return note.values().stream().map(entities::resolve);
    }
    return note.is(entities.contains(item) ? SideEffect.JOINS_GROUPS : SideEffect.REGAINS_SUBGROUPS)
        ? note.values().stream().map(mount.resolve("group/name/")::resolve)
        : Stream.empty();
  }
}
