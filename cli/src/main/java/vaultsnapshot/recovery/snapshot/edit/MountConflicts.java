package vaultsnapshot.recovery.snapshot.edit;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import vaultsnapshot.core.text.TerminalText;
import vaultsnapshot.recovery.snapshot.NamespaceReader;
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
      SnapshotMounts current, NamespacedMount recovered, Set<String> movedAsideUuids)
      throws IOException {
    List<NamespacedMount> replaceableMounts = new ArrayList<>();
    List<String> blockerMessages = new ArrayList<>();
    String path = recovered.fullPathText();
    for (NamespacedMount other : current.all()) {
      if (movedAsideUuids.contains(other.uuid())) {
        continue;
      }
      if (other.fullPathText().equals(path)) {
        if (other.tableEntry().isTainted()
            || current.namespaceReaderOf(other).isMountEmpty(other.tableEntry())) {
          replaceableMounts.add(other);
        } else {
          blockerMessages.add(
              pathInUseMessage(
                  other, current.countLeases(other), canRecoverItemsInto(other, recovered)));
        }
      } else if (other.uuid().equals(recovered.uuid())
          || other.accessor().equals(recovered.accessor())) {
        blockerMessages.add(
            TerminalText.escapeLine(
                "The mount %s wasn't deleted. It was moved to %s. To get the old path back, use '%s move'."
                    .formatted(
                        recovered.tableEntry().path(),
                        other.fullPathText(),
                        commandFor(other.tableEntry()))));
      } else if (overlap(other.fullPathText(), path)) {
        blockerMessages.add(
            overlapMessage(other.fullPathText(), path)
                + " Move the existing mount with '%s move', then retry."
                    .formatted(commandFor(other.tableEntry())));
      }
    }
    for (String namespace : current.snapshot().namespacePathPrefixes()) {
      if (!recovered.namespacePrefix().startsWith(namespace) && overlap(namespace, path)) {
        blockerMessages.add(
            overlapMessage("the namespace " + namespace, path)
                + " To read the mount's data without deleting that namespace, run 'vault-snapshot open'.");
      }
    }
    return new MountConflicts(replaceableMounts, blockerMessages);
  }

  /** Returns whether the mount's namespace still exists. A recreated one has a new prefix. */
  public static boolean namespaceStillExists(
      NamespacedMount mount, SnapshotMounts older, SnapshotMounts current) {
    return current
        .namespace(mount.namespace())
        .map(NamespaceReader::storagePrefix)
        .equals(Optional.of(older.namespaceReaderOf(mount).storagePrefix()));
  }

  private static boolean overlap(String one, String other) {
    return one.startsWith(other) || other.startsWith(one);
  }

  /**
   * Returns whether individual items of the original mount can be recovered into the mount that now
   * has its path. A recreated mount has different encryption keys and salts, so this works only for
   * the engine types whose items are recovered through the API.
   */
  private static boolean canRecoverItemsInto(NamespacedMount current, NamespacedMount original) {
    return current.uuid().equals(original.uuid())
        || (current.tableEntry().type().equals(original.tableEntry().type())
            && original.tableEntry().baseType().matches("kv|generic|transit|pki"));
  }

  /** A mount with data is never replaced, because it has newer data and external passwords. */
  private static String pathInUseMessage(
      NamespacedMount mount, long leaseCount, boolean canRecoverItems) {
    Mount entry = mount.tableEntry();
    String command = commandFor(entry);
    String namespace =
        mount.namespace().isEmpty()
            ? ""
            : " -namespace=" + TerminalText.shellQuote(mount.namespace());
    return """
    %s is already mounted and contains data. To replace it with the snapshot's mount, move or disable it, then try again. Either command revokes its %s (currently %d).%s
    To keep its data at another path:
      %s move%s %s %s
    Or, to delete its data:
      %s disable%s %s\
    """
        .formatted(
            TerminalText.escapeLine(entry.path()),
            entry.isAuthMethod() ? "tokens" : "leases",
            leaseCount,
            canRecoverItems
                ? " To keep the mount where it is, use 'recover' on individual items in it (without --whole)."
                : "",
            command,
            namespace,
            TerminalText.shellQuote(entry.path()),
            TerminalText.shellQuote(entry.path().replaceFirst("/$", "-replaced/")),
            command,
            namespace,
            TerminalText.shellQuote(entry.path().replaceFirst("^auth/", "")));
  }

  private static String commandFor(Mount entry) {
    return entry.isAuthMethod() ? "vault auth" : "vault secrets";
  }

  private static String overlapMessage(String other, String path) {
    return TerminalText.escapeLine(
        "Can't recover the mount %s, because its path overlaps %s.".formatted(path, other));
  }
}
