package vaultsnapshot.cli;

import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import vaultsnapshot.cli.selection.CatalogConnection;
import vaultsnapshot.cli.selection.KmsKeyChange;
import vaultsnapshot.cli.selection.SelectedSnapshot;
import vaultsnapshot.cli.selection.SnapshotFile;
import vaultsnapshot.cli.selection.SnapshotSelector;
import vaultsnapshot.cli.selection.SnapshotUnsealer;
import vaultsnapshot.cli.selection.TemporarySnapshot;
import vaultsnapshot.cli.terminal.CommandContext;
import vaultsnapshot.cli.terminal.Deadlines;
import vaultsnapshot.cli.terminal.ProgressLine;
import vaultsnapshot.core.archive.SnapshotMeta;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.core.stream.StagedFile;
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.core.vault.VaultClient;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.recovery.contents.OpenSnapshot;
import vaultsnapshot.recovery.contents.SealedSnapshot;
import vaultsnapshot.recovery.contents.SnapshotOrigin;
import vaultsnapshot.recovery.contents.rewrite.SnapshotRewriter.Purpose;
import vaultsnapshot.recovery.restore.PlainRestore;
import vaultsnapshot.recovery.restore.Replacement;
import vaultsnapshot.recovery.restore.Restore;
import vaultsnapshot.recovery.restore.RestorePlan;
import vaultsnapshot.recovery.restore.RewrittenRestore;
import vaultsnapshot.recovery.restore.TargetCluster;

/** Restores a cluster from a snapshot. */
@Command(
    name = "restore",
    mixinStandardHelpOptions = true,
    header = "Replace all data of a cluster with a snapshot.",
    description =
        "The command verifies the snapshot, asks for unseal keys if it needs any, shows what will be lost, and asks for the cluster's host name. Then it backs up the present data, restores the snapshot, and prints the next steps.")
final class RestoreCommand implements Callable<Integer> {
  private final CommandContext context;
  private final SnapshotUnsealer unsealer;

  @Parameters(paramLabel = "SNAPSHOT", description = SnapshotSelector.DESCRIPTION)
  private String argument = "";

  @Option(
      names = "--new-cluster",
      description = "Restore into a newly initialised node. Its data isn't backed up.")
  private boolean newCluster;

  @Option(
      names = "--copy",
      description = "The snapshot's cluster still runs, and the copy must not disturb it.")
  private boolean copy;

  @Option(names = "--move", description = "The snapshot's cluster no longer runs.")
  private boolean move;

  @Option(
      names = "--no-backup",
      description = "Don't back up the present data, for example of a test copy.")
  private boolean noBackup;

  @Option(
      names = "--confirm",
      paramLabel = "HOST",
      description =
          "Confirm with the host name of the cluster, so that the command doesn't ask. CLUSTER_NAME"
              + " works too if the snapshot was taken from this cluster.")
  private Optional<String> confirmed = Optional.empty();

  @Mixin private FormerOptions formerOptions = new FormerOptions();

  RestoreCommand(CommandContext context) {
    this.context = context;
    this.unsealer = new SnapshotUnsealer(context);
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    formerOptions.refuseSecretFile();
    if (copy && move) {
      throw HostConfirmation.refused("--copy and --move", "can't be used together");
    }
    try (unsealer;
        VaultClient vault = connect();
        SelectedSnapshot snapshot = SnapshotSelector.select(context, argument)) {
      VaultSession cluster = ClusterLogin.logIn(context, vault);
      TargetCluster target = TargetCluster.read(cluster);
      if (newCluster) {
        target.requireNew();
      }
      SnapshotOrigin origin = new SnapshotOrigin();
      SnapshotMeta meta = snapshot.verify(context, origin).meta();
      RestorePlan plan = new RestorePlan(target, snapshot.clusterId(), meta, origin, newCluster);
      plan.requirePossible();
      if (plan.needsRewriting() || canRewriteWithKms(plan) || isCopy(snapshot, plan)) {
        restoreRewritten(cluster, snapshot, plan);
      } else {
        Task<InputStream> upload =
            () ->
                new ProgressLine(context)
                    .follow(snapshot.open(Deadlines.transfer()), "Restoring", snapshot.sizeBytes());
        replaceData(cluster, snapshot, plan, new PlainRestore(plan, upload, snapshot.sizeBytes()));
      }
      return ExitCode.SUCCESS;
    }
  }

  private VaultClient connect() throws InvalidInputException {
    try {
      return ClusterLogin.connect(context);
    } catch (InvalidInputException incomplete) {
      throw CatalogConnection.explain(incomplete, argument);
    }
  }

  /**
   * A cluster with the same KMS key would take the snapshot as it is, but lose its root tokens.
   * That remains the way for users who may not use the key.
   */
  private boolean canRewriteWithKms(RestorePlan plan) {
    return !newCluster
        && plan.source() != RestorePlan.Source.TARGET
        && unsealer.opensWithoutAsking(plan.origin().seal());
  }

  /** Asks for all keys before the questions whose answers appear on the screen. */
  private void restoreRewritten(VaultSession cluster, SelectedSnapshot snapshot, RestorePlan plan)
      throws IOException, InterruptedException {
    if (plan.needsRewriting() && isUndecided(plan) && !context.terminal()) {
      throw HostConfirmation.refused(
          "--copy or --move",
          "is missing. The snapshot comes from %s. Add --copy if that cluster still runs, or --move if it doesn't"
              .formatted(RestoreTexts.origin(snapshot, plan)));
    }
    context.print(RestoreTexts.whyRewritten(plan, copy));
    try (TemporarySnapshot file = TemporarySnapshot.copy(context, snapshot);
        OpenSnapshot source = unseal(file);
        StagedFile present = StagedFile.createIn(context.temporaryFolder())) {
      if (copy) {
        plan.requireOtherCluster(source);
      }
      try (OpenSnapshot target = PresentData.open(context, cluster, present, unsealer)) {
        Purpose purpose = isCopy(snapshot, plan) ? Purpose.COPY : Purpose.MOVE;
        replaceData(
            cluster,
            snapshot,
            plan,
            RewrittenRestore.prepare(source, target, purpose, plan.target().plugins()::has));
      }
    }
  }

  private OpenSnapshot unseal(TemporarySnapshot file) throws IOException, InterruptedException {
    SealedSnapshot sealed = file.read();
    KmsKeyChange.describe(context, file.location(), sealed.seal()).ifPresent(context::print);
    return unsealer.unseal(sealed, "the snapshot's unseal key");
  }

  private boolean isUndecided(RestorePlan plan) {
    return !copy && !move && !newCluster && plan.source() != RestorePlan.Source.TARGET;
  }

  /** Returns whether the snapshot's cluster still runs, so that this restore makes a copy of it. */
  private boolean isCopy(SelectedSnapshot snapshot, RestorePlan plan)
      throws IOException, InterruptedException {
    String question =
        "The snapshot comes from %s. Does that cluster still run? (y/n): "
            .formatted(RestoreTexts.origin(snapshot, plan));
    while (isUndecided(plan) && context.terminal()) {
      String answer = context.ask(question, "yes or no");
      copy = answer.matches("(?i)y|yes");
      move = answer.matches("(?i)n|no");
    }
    return copy;
  }

  /** Shows the plan, asks, backs up the present data, replaces it, and prints the next steps. */
  private void replaceData(
      VaultSession cluster, SelectedSnapshot snapshot, RestorePlan plan, Replacement replacement)
      throws IOException, InterruptedException {
    TargetCluster target = plan.target();
    Optional<String> clusterName = context.environment().text("CLUSTER_NAME");
    // A copy can have the cluster ID of the original.
    boolean mayBeCopy = plan.source() == RestorePlan.Source.OTHER_NODES;
    Optional<PresentData> backup =
        newCluster || noBackup
            ? Optional.empty()
            : Optional.of(PresentData.of(context, target, !mayBeCopy));
    context.out().print(RestoreTexts.plan(snapshot, plan, replacement, backup, clusterName));
    HostConfirmation.require(
        context,
        target,
        confirmed,
        "replace this cluster's data",
        clusterName.filter(_ -> plan.acceptsClusterName()));
    Instant begin = context.clock().instant();
    Restore restore = new Restore(cluster.until(Deadlines.transfer()), target, context::print);
    try {
      if (backup.isPresent()) {
        context.print(NextSteps.undo(plan, backup.get().backUp(cluster)));
      }
      replacement.run(restore);
    } catch (IOException | InterruptedException | RuntimeException failure) {
      context.note(restore.effect().message());
      throw failure;
    }
    context.print(NextSteps.after(plan, replacement, restore));
    boolean usesBucket =
        !(snapshot instanceof SnapshotFile)
            || context.environment().text("SNAPSHOT_BUCKET").isPresent();
    if (!copy && usesBucket) {
      context.print(NextSteps.otherSnapshot(plan, begin));
    }
  }
}
