package vaultsnapshot.recovery.snapshot.edit;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.recovery.snapshot.Namespace;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.mounts.Mount;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;

/**
 * The current mounts and namespaces that conflict with a mount being recovered from an older
 * snapshot. With two mounts on one path, the cluster would seal itself and never become active
 * again.
 *
 * @param replaceableMounts the current mounts at the same path that the recovered mount can
 *     replace, because they are empty or tainted (partly disabled)
 * @param blockerMessages an error message, with advice, for each conflict that blocks the recovery
 */
public record MountConflicts(
    List<NamespacedMount> replaceableMounts, List<String> blockerMessages) {
  /** Finds the conflicts, except with the mounts that the plan moves to other paths. */
  public static MountConflicts find(
      SnapshotMounts current, NamespacedMount recoveredMount, Set<String> movedAsideUuids)
      throws IOException {
    List<NamespacedMount> replaceableMounts = new ArrayList<>();
    List<String> blockerMessages = new ArrayList<>();
    String path = recoveredMount.pathText();
    for (NamespacedMount other : current.all()) {
      if (movedAsideUuids.contains(other.uuid())) {
        continue;
      }
      if (other.pathText().equals(path)) {
        if (other.entry().isTainted()
            || current.namespaceContaining(other).isMountEmpty(other.entry())) {
          replaceableMounts.add(other);
        } else {
          blockerMessages.add(
              pathInUseMessage(
                  other, current.countLeases(other), canRecoverItemsInto(other, recoveredMount)));
        }
      } else if (other.uuid().equals(recoveredMount.uuid())
          || other.accessor().equals(recoveredMount.accessor())) {
        blockerMessages.add(
            Printable.escapeLine(
                "The mount %s wasn't deleted. It was moved to %s. To get the old path back, use '%s move'."
                    .formatted(
                        recoveredMount.entry().path(),
                        other.pathText(),
                        commandFor(other.entry()))));
      } else if (overlap(other.pathText(), path)) {
        blockerMessages.add(
            overlapMessage(other.pathText(), path)
                + " Move the existing mount with '%s move', then retry."
                    .formatted(commandFor(other.entry())));
      }
    }
    for (String namespace : current.snapshot().namespacePaths()) {
      if (!recoveredMount.namespacePrefix().startsWith(namespace) && overlap(namespace, path)) {
        blockerMessages.add(
            overlapMessage("the namespace " + namespace, path)
                + " To read the mount's data without deleting that namespace, run 'vault-snapshot open'.");
      }
    }
    return new MountConflicts(replaceableMounts, blockerMessages);
  }

  /** A recreated namespace doesn't count, and is recognized by its new storage prefix. */
  public static boolean hasNamespaceOf(
      NamespacedMount mount, SnapshotMounts older, SnapshotMounts current) {
    return current
        .namespace(mount.namespace())
        .map(Namespace::storagePrefix)
        .equals(Optional.of(older.namespaceContaining(mount).storagePrefix()));
  }

  private static boolean overlap(String one, String other) {
    return one.startsWith(other) || other.startsWith(one);
  }

  /**
   * Returns whether individual items of the original mount can be recovered into the mount that now
   * has its path. A recreated mount has different encryption keys and salts, so this works only for
   * the engine types whose items are recovered through the API.
   */
  private static boolean canRecoverItemsInto(
      NamespacedMount current, NamespacedMount originalMount) {
    return current.uuid().equals(originalMount.uuid())
        || (current.entry().type().equals(originalMount.entry().type())
            && originalMount.entry().typeWithoutNsPrefix().matches("kv|generic|transit|pki"));
  }

  /** A mount with data is never replaced, because it has newer data and external passwords. */
  private static String pathInUseMessage(
      NamespacedMount mount, long leaseCount, boolean canRecoverItems) {
    Mount entry = mount.entry();
    String command = commandFor(entry);
    String namespace =
        mount.namespace().isEmpty() ? "" : " -namespace=" + Printable.shellWord(mount.namespace());
    return """
    %s is already mounted and contains data. To replace it with the snapshot's mount, move or disable it, then try again. Either command revokes its %s (currently %d).%s
    To keep its data at another path:
      %s move%s %s %s
    Or, to delete its data:
      %s disable%s %s\
    """
        .formatted(
            Printable.escapeLine(entry.path()),
            entry.isAuthMethod() ? "tokens" : "leases",
            leaseCount,
            canRecoverItems
                ? " To keep the mount where it is, use 'recover' on individual items in it (without --whole)."
                : "",
            command,
            namespace,
            Printable.shellWord(entry.path()),
            Printable.shellWord(entry.path().replaceFirst("/$", "-replaced/")),
            command,
            namespace,
            Printable.shellWord(entry.path().replaceFirst("^auth/", "")));
  }

  private static String commandFor(Mount entry) {
    return entry.isAuthMethod() ? "vault auth" : "vault secrets";
  }

  private static String overlapMessage(String other, String path) {
    return Printable.escapeLine(
        "Can't recover the mount %s, because its path overlaps %s.".formatted(path, other));
  }
}
