package vaultsnapshot.cli.restore;

import java.io.IOException;
import java.util.Collections;
import java.util.Locale;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.cli.selection.SelectedSnapshot;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.core.text.TerminalText;
import vaultsnapshot.recovery.restore.check.ClusterComparison;
import vaultsnapshot.recovery.restore.check.RestorePurpose;

/** Asks the user whether a restore makes a test copy, or takes over the snapshot's leases. */
record CopyOrMovePrompt(
    CommandContext context,
    RestoreArguments arguments,
    SelectedSnapshot snapshot,
    ClusterComparison comparison) {
  /** Asks on a terminal, unless an option has decided it or the answer makes no difference. */
  RestorePurpose askIfUnknown(RestorePurpose requested) throws IOException, InterruptedException {
    failIfCannotAsk(requested);

    RestorePurpose purpose = requested;
    while (comparison.isCopyOrMoveUndecided(purpose)) {
      context.print(
          "You are about to restore %s into %s."
              .formatted(
                  TerminalText.escapeLine(snapshot.location()),
                  comparison.target().advertisedAddress()));
      purpose = hasSameIdOnOtherNodes(comparison) ? askWhetherClone() : askWhetherSourceRuns();
    }
    return purpose;
  }

  /** Refuses a script that hasn't decided, because a move harms a source that still runs. */
  void failIfCannotAsk(RestorePurpose requested) throws InvalidInputException {
    if (context.isInteractive() || !comparison.isCopyOrMoveUndecided(requested)) {
      return;
    }

    // Replaced nodes are neither a copy nor a move to the user, who must not just take the first.
    boolean hasSameId = hasSameIdOnOtherNodes(comparison);
    String forCopy = hasSameId ? "If this is a separate clone, run:" : "For a copy, run:";
    String forMove = hasSameId ? "If you replaced the cluster's nodes, run:" : "For a move, run:";
    throw new InvalidInputException(
        "--copy or --move is missing. The snapshot comes from %s. %s%s. The cluster was not changed.%s\n%s"
            .formatted(
                describeOrigin(),
                forgeryWarning(" "),
                hasSameId
                    ? "If this is the snapshot's cluster on new nodes, add --move. If it is a separate clone, add --copy, or it will rotate and delete credentials that the original still uses"
                    : "Check that VAULT_ADDR is the cluster whose data you want to replace. If the source cluster is still running, add --copy, which leaves its leases and static roles alone. If it is gone, add --move to take them over",
                arguments.typedLineWith("--copy").suggestionText(forCopy, context),
                arguments.typedLineWith("--move").suggestionText(forMove, context).strip()));
  }

  /** The target is then a clone, or the source itself, which must not become a test copy. */
  private static boolean hasSameIdOnOtherNodes(ClusterComparison comparison) {
    return comparison.sourceRelation() == ClusterComparison.SourceRelation.SAME_ID_OTHER_NODES;
  }

  /** The answer is a word, so that a habitual "y" decides nothing. */
  private RestorePurpose askWhetherClone() throws IOException, InterruptedException {
    String question =
"""
The snapshot matches this cluster, but was taken on other nodes (%s). Which cluster is %s?
  same   The snapshot's cluster, on new nodes. It gets the snapshot's leases, tokens, static roles and audit devices.
  clone  A separate cluster beside the original. It becomes a test copy, which gets none of those.
Type same or clone: \
"""
            .formatted(
                TerminalText.escapeLine(String.join(", ", comparison.snapshotMeta().addresses())),
                comparison.target().advertisedAddress());
    return switch (context.ask(question, "same or clone").toLowerCase(Locale.ROOT)) {
      case "same" -> RestorePurpose.MOVE;
      case "clone" -> RestorePurpose.TEST_COPY;
      default -> RestorePurpose.UNKNOWN;
    };
  }

  private RestorePurpose askWhetherSourceRuns() throws IOException, InterruptedException {
    String question =
"""
The snapshot comes from %s. %sWhat happens next depends on whether that cluster is still running:
  yes  This cluster becomes a copy. It gets no leases, tokens, static roles or audit devices from the snapshot.
  no   This cluster takes over. It gets the leases, and deletes their database and cloud users when they expire.
Is that cluster still running? (y/n): \
"""
            .formatted(describeOrigin(), forgeryWarning("\n"));
    return switch (context.ask(question, "yes or no").toLowerCase(Locale.ROOT)) {
      case "y", "yes" -> RestorePurpose.TEST_COPY;
      case "n", "no" -> RestorePurpose.MOVE;
      default -> RestorePurpose.UNKNOWN;
    };
  }

  private String forgeryWarning(String separator) {
    return comparison.hasUnprovenClusterId() ? RestoreTexts.FORGERY_WARNING + separator : "";
  }

  private String describeOrigin() {
    if (comparison.hasUnprovenClusterId()) {
      return "a cluster that has none of this cluster's keys, although it claims this cluster's ID";
    }
    // If the target has the same addresses, as after a rebuild, they wouldn't tell the user which
    // cluster is meant.
    return Collections.disjoint(
            comparison.snapshotMeta().addresses(), comparison.target().raftAddresses())
        ? RestoreTexts.describeOrigin(snapshot, comparison)
        : "another cluster that had the same node addresses as this one";
  }
}
