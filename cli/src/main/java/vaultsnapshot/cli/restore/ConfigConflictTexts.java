package vaultsnapshot.cli.restore;

import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.recovery.restore.RestoreImpact;
import vaultsnapshot.recovery.snapshot.edit.ConfigFileDeclarations;

/**
 * The messages of {@code restore} about audit devices and plugins that are declared in OpenBao's
 * configuration file, and can conflict with those in a snapshot.
 */
final class ConfigConflictTexts {

  private ConfigConflictTexts() {}

  /** Returns an empty string if no conflict is possible. */
  static String planWarning(RestoreImpact impact) {
    if (!impact.mayConflictWithConfigFile()) {
      return "";
    }
    return "If an audit device or plugin in the snapshot conflicts with OpenBao's"
        + " configuration file, no node will become active after the restore.\nIf that happens, "
        + remedy(impact.declarations());
  }

  /** Returns advice for a restore that failed after the snapshot was sent. */
  static Optional<String> failureAdvice(RestoreImpact impact) {
    if (impact.declarations().filter(ConfigFileDeclarations::isEmpty).isPresent()) {
      return Optional.empty();
    }
    return Optional.of(
        "If no node becomes active and the server log shows an audit device or plugin"
            + " error, the snapshot conflicts with the configuration file. To fix this, "
            + remedy(impact.declarations()));
  }

  private static String remedy(Optional<ConfigFileDeclarations> declarations) {
    String remedy =
        "remove the 'audit' or 'plugin' block mentioned in the log from each node's configuration file, restart the nodes, and follow docs/outage/no-active-node.md.";
    if (declarations.isEmpty()) {
      return remedy;
    }
    Stream<String> lines = declarations.get().blockHeaders().stream().map("\n  "::concat);
    return remedy
        + " The configuration file has these blocks:"
        + lines.collect(Collectors.joining());
  }
}
