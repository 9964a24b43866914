package vaultsnapshot.cli.restore;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import vaultsnapshot.cli.advice.CommandRenderer;
import vaultsnapshot.recovery.restore.consequences.RevertedCredentials;
import vaultsnapshot.recovery.restore.consequences.RevertedCredentials.LostKey;
import vaultsnapshot.recovery.restore.consequences.RevertedCredentials.Recoverability;

/**
 * The commands that a user can run after a restore to recover newer keys and passwords from the
 * pre-restore backup.
 *
 * @param backupLocation the S3 URI or file path of the pre-restore backup
 */
record RepairTexts(
    RevertedCredentials credentials, String backupLocation, CommandRenderer renderer) {
  /** Returns the repair steps in order. A step that doesn't apply is an empty string. */
  List<String> steps() {
    return List.of(revertedCredentialsStep(), removedNamespacesStep(), replacedKeyVersionsStep());
  }

  private String revertedCredentialsStep() {
    if (credentials.pathsToRecover().isEmpty()) {
      return "";
    }
    return "The restore reverted keys and passwords that your encrypted data and external systems still need. Once all nodes are running, recover the newer ones from the pre-restore backup:"
        + recoverCommand(credentials.pathsToRecover(), "--overwrite", "--old-credentials")
        + "\nIf you restored because of an attack, review the plan of the 'recover' command above before you confirm. It also brings back these items' newer settings, which the attacker may have changed.";
  }

  /** Only OpenBao has namespaces. Sorting them by path creates the parents first. */
  private String removedNamespacesStep() {
    List<LostKey> keys = credentials.lostKeys(Recoverability.NEEDS_NAMESPACE);
    if (keys.isEmpty()) {
      return "";
    }
    Set<String> namespaces = new TreeSet<>();
    keys.forEach(key -> namespaces.addAll(key.missingNamespaces()));
    return "The restore removed namespaces that were created after the snapshot, along with their keys. To get those keys back, recreate the namespaces and recover their secrets engines from the pre-restore backup:"
        + namespaces.stream().map(this::createNamespaceCommand).collect(Collectors.joining())
        + recoverCommand(keys.stream().map(LostKey::pathToRecover).distinct().toList());
  }

  private String createNamespaceCommand(String namespace) {
    int slashIndex = namespace.lastIndexOf('/');
    List<String> words = new ArrayList<>(List.of("namespace", "create"));
    if (slashIndex >= 0) {
      words.add("-namespace=" + namespace.substring(0, slashIndex));
    }
    words.add(namespace.substring(slashIndex + 1));
    return renderer.rootNamespaceLine("bao", words);
  }

  /**
   * Suggests recovering trimmed or recreated transit keys under a second name, because the trim or
   * recreation may be the reason for the restore.
   */
  private String replacedKeyVersionsStep() {
    List<String> paths =
        credentials.lostKeys(Recoverability.REPLACES_VERSIONS).stream().map(LostKey::path).toList();
    if (paths.isEmpty()) {
      return "";
    }
    return "These transit keys were trimmed or recreated after the snapshot, so the restored keys can't decrypt recent data. To decrypt that data, recover each newer key under a second name:"
        + paths.stream()
            .map(path -> recoverCommand(List.of(path), "--to", path + "-newer"))
            .collect(Collectors.joining())
        + "\nTo overwrite the restored key with the newer key instead, use --overwrite --old-credentials in place of --to. Data encrypted with the overwritten key may become unreadable.";
  }

  private String recoverCommand(List<String> paths, String... options) {
    List<String> words = new ArrayList<>(List.of("recover"));
    words.addAll(paths);
    words.addAll(List.of("--snapshot", backupLocation));
    words.addAll(List.of(options));
    return renderer.inRootNamespace().onNewLine(words);
  }
}
