package vaultsnapshot.cli.restore;

import static vaultsnapshot.core.text.Printable.shellWord;

import java.net.URI;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import vaultsnapshot.cli.terminal.CommandContext;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.recovery.restore.Rotations;
import vaultsnapshot.recovery.restore.Rotations.LostKey;
import vaultsnapshot.recovery.restore.Rotations.Repair;

/**
 * The commands that a user can run after a restore to recover newer keys and passwords from the
 * pre-restore backup.
 *
 * @param backup the S3 URI or file path of the pre-restore backup
 * @param inNamespace whether the user has set {@code VAULT_NAMESPACE}, which the commands must then
 *     clear
 */
record RepairTexts(
    Rotations rotations, URI cluster, String backup, boolean inNamespace, String awsOptions) {
  private static final String REPLACE = " --overwrite --old-credentials";

  /**
   * Returns the repair steps in order, each ending with a line break. A step that doesn't apply is
   * an empty string.
   */
  List<String> steps() {
    return List.of(safeRepair(), newNamespaces(), replacedVersions());
  }

  private String safeRepair() {
    if (rotations.pathsToRecover().isEmpty()) {
      return "";
    }
    return "The restore reverted keys and passwords that your encrypted data and external systems still need. Once all nodes are running, recover the newer ones from the pre-restore backup:\n"
        + recover(rotations.pathsToRecover(), REPLACE)
        + "If you restored because of an attack, review the plan of the 'recover' command above before you confirm. It also brings back these items' newer settings, which the attacker may have changed.\n";
  }

  /**
   * Returns the step that recreates removed namespaces, parents first, and recovers their keys.
   * Only OpenBao has namespaces.
   */
  private String newNamespaces() {
    List<LostKey> keys = rotations.keys(Repair.IN_NEW_NAMESPACE);
    if (keys.isEmpty()) {
      return "";
    }
    Set<String> namespaces = new TreeSet<>();
    keys.forEach(key -> namespaces.addAll(key.missingNamespaces()));
    return "The restore removed namespaces that were created after the snapshot, along with their keys. To get those keys back, recreate the namespaces and recover their secrets engines from the pre-restore backup:\n"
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

  /**
   * Suggests recovering trimmed or recreated transit keys under a second name, because the trim or
   * recreation may be the reason for the restore.
   */
  private String replacedVersions() {
    List<String> paths =
        rotations.keys(Repair.REPLACES_VERSIONS).stream().map(LostKey::path).toList();
    if (paths.isEmpty()) {
      return "";
    }
    return "These transit keys were trimmed or recreated after the snapshot, so the restored keys can't decrypt recent data. To decrypt that data, recover each newer key under a second name:\n"
        + paths.stream()
            .map(path -> recover(List.of(path), " --to " + shellWord(path + "-newer")))
            .collect(Collectors.joining())
        + "To overwrite the restored key with the newer key instead, use --overwrite --old-credentials in place of --to. Data encrypted with the overwritten key may become unreadable.\n";
  }

  private String recover(List<String> paths, String options) {
    return line(
        "%s recover %s --snapshot %s%s%s"
            .formatted(
                CommandContext.program(),
                paths.stream().map(Printable::shellWord).collect(Collectors.joining(" ")),
                shellWord(backup),
                options,
                awsOptions));
  }

  private String line(String command) {
    return "  VAULT_ADDR=%s %s%s\n"
        .formatted(
            shellWord(cluster.toString()),
            inNamespace ? "VAULT_NAMESPACE= BAO_NAMESPACE= " : "",
            command);
  }
}
