package vaultsnapshot.cli.restore;

import java.io.IOException;
import java.util.Optional;
import vaultsnapshot.cli.advice.RawCommandLine;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.cli.options.HostConfirmation;
import vaultsnapshot.recovery.restore.check.ClusterComparison;
import vaultsnapshot.recovery.restore.check.RestorePurpose;

/** The options of {@code restore}. {@code purpose} stands for --copy, --move or --new-keys. */
record RestoreArguments(
    boolean forcesNewCluster,
    RestorePurpose purpose,
    boolean noBackup,
    Optional<String> confirmedHost,
    boolean dryRun,
    boolean decrypt,
    boolean skipDamagedLeases,
    boolean listAll,
    RawCommandLine typedLine) {

  /** Returns the typed command with one more option, for an error to suggest. */
  RawCommandLine typedLineWith(String flag) {
    RawCommandLine line = typedLine.withoutOption(flag);
    int end = line.endOfOptions();
    return line.replaceWords(end, end - 1, flag); // An empty range inserts, even at the end.
  }

  /** Checks the value of {@code --confirm}, or asks for the cluster's host name. */
  void confirmHost(CommandContext context, ClusterComparison comparison)
      throws IOException, InterruptedException {
    HostConfirmation.requireConfirmed(
        context,
        comparison.target(),
        confirmedHost,
        "replace this cluster's data",
        context.environment().text("CLUSTER_NAME").filter(_ -> comparison.mayConfirmByName()));
  }
}
