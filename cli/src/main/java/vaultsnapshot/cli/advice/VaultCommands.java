package vaultsnapshot.cli.advice;

import java.util.Optional;
import vaultsnapshot.recovery.cluster.UrlPaths;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/**
 * Renders {@code vault} commands that write without asking. Their options name the cluster and the
 * namespace, and so override the variables of any shell.
 *
 * @param address a single address, because {@code vault} accepts no list
 */
public record VaultCommands(String address) {
  public Optional<String> rollbackLine(String namespace, FullPath secret, long version) {
    return line("kv rollback -version=" + version, namespace, secret);
  }

  public Optional<String> deleteLine(String namespace, FullPath item) {
    return line("delete", namespace, item);
  }

  public Optional<String> disableAuthLine(String namespace, FullPath authMethod) {
    String name = authMethod.relativeTo(namespace).replaceAll("^auth/|/$", "");
    return line("auth disable", namespace, FullPath.of(namespace, name));
  }

  public Optional<String> destroySecretIdLine(String namespace, FullPath role, String accessor) {
    return line("write", namespace, role.append("/secret-id-accessor/destroy"))
        .map(command -> command + " secret_id_accessor=" + ShellText.quote(accessor));
  }

  /** Returns nothing if {@code vault} would take the path for another, or for an option. */
  private Optional<String> line(String command, String namespace, FullPath item) {
    return Optional.of(item.relativeTo(namespace))
        .filter(path -> UrlPaths.worksInVaultCli(path) && !path.matches("(?sU)[-\\s].*|.*\\s"))
        .map(path ->
            "\n  vault %s -address=%s -namespace=%s %s"
                .formatted(
                    command,
                    ShellText.quote(address),
                    ShellText.quote(namespace),
                    ShellText.quote(path)));
  }
}
