package vaultsnapshot.cli.restore;

import java.util.Optional;
import java.util.stream.Collectors;
import vaultsnapshot.recovery.restore.RestoreImpact;
import vaultsnapshot.recovery.snapshot.edit.Declarations;

/** The texts about the audit devices and plugins in the configuration file of OpenBao. */
final class DeclarationTexts {
  private static final String PAGE = "docs/outage/no-active-node.md";

  private DeclarationTexts() {}

  /** Warns if the snapshot wasn't compared with the file. */
  static String inPlan(RestoreImpact impact) {
    if (!impact.mayContradictDeclarations()) {
      return "";
    }
    return "If an audit device or plugin in the snapshot conflicts with OpenBao's"
        + " configuration file, no node will become active after the restore.\nIf that happens, "
        + remedy(impact.declared());
  }

  /** Returns what to try if the cluster doesn't answer after it has got the snapshot. */
  static Optional<String> afterFailure(RestoreImpact impact) {
    if (impact.declared().filter(Declarations::isEmpty).isPresent()) {
      return Optional.empty();
    }
    return Optional.of(
        "If no node becomes active and the server log shows an audit device or plugin"
            + " error, the snapshot conflicts with the configuration file. To fix this, "
            + remedy(impact.declared()));
  }

  private static String remedy(Optional<Declarations> declared) {
    String blocks =
        declared
            .map(known -> known.blocks().stream().map("\n  "::concat).collect(Collectors.joining()))
            .map(" The configuration file has these blocks:"::concat)
            .orElse("");
    return ("remove the 'audit' or 'plugin' block mentioned in the log from each"
            + " node's configuration file, restart the nodes, and follow %s.%s")
        .formatted(PAGE, blocks);
  }
}
