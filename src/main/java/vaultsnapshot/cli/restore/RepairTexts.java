package vaultsnapshot.cli.restore;

import static vaultsnapshot.core.text.Printable.shellWord;

import java.net.URI;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import vaultsnapshot.account.AwsProfileChoice;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.recovery.restore.Rotations;
import vaultsnapshot.recovery.restore.Rotations.LostKey;
import vaultsnapshot.recovery.restore.Rotations.Repair;

/**
 * The commands that copy the newer keys and passwords from the backup that a restore has taken.
 *
 * @param backup the address or file of the data from before the restore
 * @param inNamespace whether the user has set {@code VAULT_NAMESPACE}
 */
record RepairTexts(Rotations rotations, URI cluster, String backup, boolean inNamespace) {
  private static final String REPLACE = " --overwrite --old-credentials";

  /** Returns whole lines, or nothing if no repair is needed. */
  String text() {
    return safeRepair() + newNamespaces() + replacedVersions();
  }

  private String safeRepair() {
    if (rotations.pathsToRecover().isEmpty()) {
      return "";
    }
    return "The snapshot's keys and passwords are older than your ciphertexts and other systems. When all nodes run, copy the newer ones from the backup:\n"
        + recover(rotations.pathsToRecover(), REPLACE)
        + "That copies the settings of these items too. After an attack, don't confirm it before you have read its plan.\n";
  }

  /** Only OpenBao has namespaces. Each needs its parent. */
  private String newNamespaces() {
    List<LostKey> keys = rotations.keys(Repair.IN_NEW_NAMESPACE);
    if (keys.isEmpty()) {
      return "";
    }
    Set<String> namespaces = new TreeSet<>();
    keys.forEach(key -> namespaces.addAll(key.missingNamespaces()));
    return "Some keys are in namespaces that the snapshot doesn't have. If you need them, create these namespaces, and copy the keys' engines:\n"
        + namespaces.stream().map(this::create).collect(Collectors.joining())
        + recover(keys.stream().map(LostKey::pathToRecover).distinct().toList(), "");
  }

  private String create(String namespace) {
    int slash = namespace.lastIndexOf('/');
    return line(
        "bao namespace create %s%s"
            .formatted(
                slash < 0 ? "" : "-namespace=" + shellWord(namespace.substring(0, slash)) + " ",
                shellWord(namespace.substring(slash + 1))));
  }

  /** A key that was trimmed or created again can be the reason for the restore. */
  private String replacedVersions() {
    List<String> paths =
        rotations.keys(Repair.REPLACES_VERSIONS).stream().map(LostKey::path).toList();
    if (paths.isEmpty()) {
      return "";
    }
    return "These transit keys were trimmed or created again after the snapshot. Their names now have the snapshot's versions, so newer ciphertexts can't be read. To read those too, copy each newer key under another name:\n"
        + paths.stream()
            .map(path -> recover(List.of(path), " --to " + shellWord(path + "-newer")))
            .collect(Collectors.joining())
        + "If you need only the newer key, replace --to and its path with --overwrite --old-credentials. That deletes the snapshot's versions again.\n";
  }

  private String recover(List<String> paths, String options) {
    return line(
        "vault-snapshot recover %s --snapshot %s%s%s"
            .formatted(
                paths.stream().map(Printable::shellWord).collect(Collectors.joining(" ")),
                shellWord(backup),
                options,
                AwsProfileChoice.typedOptions()));
  }

  private String line(String command) {
    return "  VAULT_ADDR=%s %s%s\n"
        .formatted(
            shellWord(cluster.toString()),
            inNamespace ? "VAULT_NAMESPACE= BAO_NAMESPACE= " : "",
            command);
  }
}
