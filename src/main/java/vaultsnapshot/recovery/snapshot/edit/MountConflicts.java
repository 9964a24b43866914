package vaultsnapshot.recovery.snapshot.edit;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.recovery.snapshot.Engine;
import vaultsnapshot.recovery.snapshot.Engines;
import vaultsnapshot.recovery.snapshot.Mount;
import vaultsnapshot.recovery.snapshot.Namespace;

/**
 * What a cluster has in the place of an engine or login method from an older snapshot. With two
 * mounts on one path, it would seal itself, and never become active again.
 *
 * @param remains the half removed or empty mount that the older one replaces
 * @param obstacles all that is in its way, and what to do about it
 */
public record MountConflicts(List<Engine> remains, List<String> obstacles) {
  /**
   * Finds what is in the way of an engine.
   *
   * @param movedAside the UUIDs of the present engines that get other paths
   */
  public static MountConflicts find(Engines present, Engine added, Set<String> movedAside)
      throws IOException {
    List<Engine> remains = new ArrayList<>();
    List<String> obstacles = new ArrayList<>();
    String path = added.fullPath();
    for (Engine other : present.all()) {
      if (movedAside.contains(other.uuid())) {
        continue;
      }
      if (other.fullPath().equals(path)) {
        if (other.mount().isHalfRemoved() || present.home(other).isEmpty(other.mount())) {
          remains.add(other);
        } else {
          obstacles.add(inUse(other, present.countLeases(other)));
        }
      } else if (other.uuid().equals(added.uuid()) || other.accessor().equals(added.accessor())) {
        obstacles.add(
            Printable.line(
                "The mount %s wasn't deleted. It was moved to %s. To get the old path back, use '%s move'."
                    .formatted(added.mount().path(), other.fullPath(), commandFor(other.mount()))));
      } else if (overlap(other.fullPath(), path)) {
        obstacles.add(
            overlapping(other.fullPath(), path)
                + " Move the existing mount with '%s move', then retry."
                    .formatted(commandFor(other.mount())));
      }
    }
    for (String namespace : present.snapshot().namespaces()) {
      if (!added.namespacePrefix().startsWith(namespace) && overlap(namespace, path)) {
        obstacles.add(
            overlapping("the namespace " + namespace, path)
                + " To read the mount's data without deleting that namespace, run 'vault-snapshot open'.");
      }
    }
    return new MountConflicts(remains, obstacles);
  }

  /** A namespace that was deleted and created again has another folder. */
  public static boolean hasNamespaceOf(Engine engine, Engines older, Engines present) {
    return present
        .namespace(engine.namespace())
        .map(Namespace::folder)
        .equals(Optional.of(older.home(engine).folder()));
  }

  private static boolean overlap(String one, String other) {
    return one.startsWith(other) || other.startsWith(one);
  }

  /** An engine that is in use has newer data, and newer passwords for other systems. */
  private static String inUse(Engine engine, long leases) {
    Mount mount = engine.mount();
    String command = commandFor(mount);
    String namespace =
        engine.namespace().isEmpty()
            ? ""
            : " -namespace=" + Printable.shellWord(engine.namespace());
    return """
    %s is already mounted and contains data. To replace it with the snapshot's mount, move or disable it, then try again. Either command revokes its %s (currently %d).
    To keep its data at another path:
      %s move%s %s %s
    Or, to delete its data:
      %s disable%s %s
    To keep the mount where it is, use 'recover' on individual items in it (without --whole).\
    """
        .formatted(
            Printable.line(mount.path()),
            mount.isLogin() ? "tokens" : "leases",
            leases,
            command,
            namespace,
            Printable.shellWord(mount.path()),
            Printable.shellWord(mount.path().replaceFirst("/$", "-replaced/")),
            command,
            namespace,
            Printable.shellWord(mount.path().replaceFirst("^auth/", "")));
  }

  private static String commandFor(Mount mount) {
    return mount.isLogin() ? "vault auth" : "vault secrets";
  }

  private static String overlapping(String other, String path) {
    return Printable.line(
        "Can't recover the mount %s, because its path overlaps %s.".formatted(path, other));
  }
}
