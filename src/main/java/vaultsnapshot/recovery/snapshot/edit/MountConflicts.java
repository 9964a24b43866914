package vaultsnapshot.recovery.snapshot.edit;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.recovery.snapshot.Mount;
import vaultsnapshot.recovery.snapshot.Namespace;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;

/**
 * Checks that a cluster has room for engines and login methods of an older snapshot. With two
 * mounts on one path, it would seal itself, and never become active again.
 */
final class MountConflicts {
  private MountConflicts() {}

  /**
   * Returns the half removed and empty mounts that {@code added} will replace.
   *
   * @throws ExplainedException if anything else is in their way
   */
  static List<Mount> findRemains(OpenSnapshot present, String namespace, List<Mount> added)
      throws IOException {
    Namespace live = present.namespace(namespace);
    List<Mount> remains = new ArrayList<>();
    for (Mount mount : added) {
      for (Mount other : live.mounts()) {
        if (other.path().equals(mount.path())) {
          requireUnused(live, other);
          remains.add(other);
        }
      }
    }
    // An engine can also have moved to another namespace.
    for (String name : present.readableNamespaces()) {
      for (Mount other : present.namespace(name).mounts()) {
        if (!remains.contains(other)) {
          requireNotMoved(prefix(name), other, added);
          requireApart(prefix(name) + other.path(), prefix(namespace), added);
        }
      }
    }
    for (String other : present.namespaces()) {
      if (!prefix(namespace).startsWith(other)) {
        requireApart(other, prefix(namespace), added);
      }
    }
    return remains;
  }

  private static String prefix(String namespace) {
    return namespace.isEmpty() ? "" : namespace + "/";
  }

  /** An engine that is in use has newer data, and newer passwords for other systems. */
  private static void requireUnused(Namespace live, Mount mount) throws IOException {
    if (!mount.isHalfRemoved() && !live.isEmpty(mount)) {
      throw new ExplainedException(
          "Vault has %s, with data, so nothing was changed. If you have just recovered it, leave it out. If you need neither this data nor its leases and tokens, first run: vault %s disable %s"
              .formatted(
                  Printable.line(mount.path()),
                  mount.isLogin() ? "auth" : "secrets",
                  Printable.shellWord(mount.path().replaceFirst("^auth/", ""))));
    }
  }

  private static void requireNotMoved(String prefix, Mount other, List<Mount> added)
      throws ExplainedException {
    for (Mount mount : added) {
      if (other.uuid().equals(mount.uuid())
          || Json.text(other.description(), "accessor")
              .equals(Json.text(mount.description(), "accessor"))) {
        throw new ExplainedException(
            Printable.line(
                "Vault still has %s. It was moved to %s."
                    .formatted(mount.path(), prefix + other.path())));
      }
    }
  }

  private static void requireApart(String other, String prefix, List<Mount> added)
      throws ExplainedException {
    for (Mount mount : added) {
      String path = prefix + mount.path();
      if (other.startsWith(path) || path.startsWith(other)) {
        throw new ExplainedException(
            "Vault now has %s, and %s can't exist beside it. Move the new one first, for example with 'vault secrets move'."
                .formatted(Printable.line(other), Printable.line(path)));
      }
    }
  }
}
