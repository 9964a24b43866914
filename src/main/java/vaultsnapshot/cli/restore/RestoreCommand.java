package vaultsnapshot.cli.restore;

import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import vaultsnapshot.cli.cluster.LiveSnapshots;
import vaultsnapshot.cli.cluster.SafetyBackup;
import vaultsnapshot.cli.cluster.StageTexts;
import vaultsnapshot.cli.options.ClusterLogin;
import vaultsnapshot.cli.options.FormerOptions;
import vaultsnapshot.cli.options.HostConfirmation;
import vaultsnapshot.cli.options.SnapshotArgument;
import vaultsnapshot.cli.options.SpareKeyOption;
import vaultsnapshot.cli.options.YesOption;
import vaultsnapshot.cli.selection.CatalogConnection;
import vaultsnapshot.cli.selection.DoubtfulTime;
import vaultsnapshot.cli.selection.SealKeyChange;
import vaultsnapshot.cli.selection.SelectedSnapshot;
import vaultsnapshot.cli.selection.SnapshotFile;
import vaultsnapshot.cli.selection.SnapshotSelector;
import vaultsnapshot.cli.selection.TemporarySnapshot;
import vaultsnapshot.cli.terminal.CommandContext;
import vaultsnapshot.cli.terminal.Deadlines;
import vaultsnapshot.cli.terminal.ExitCode;
import vaultsnapshot.cli.terminal.Folding;
import vaultsnapshot.cli.terminal.ProgressLine;
import vaultsnapshot.core.archive.SnapshotMeta;
import vaultsnapshot.core.archive.VerifiedSnapshot;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.core.stream.StagedFile;
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.core.vault.Polling;
import vaultsnapshot.core.vault.VaultClient;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.recovery.cluster.ClientPause;
import vaultsnapshot.recovery.cluster.PermissionCheck;
import vaultsnapshot.recovery.cluster.RequiredCapabilities;
import vaultsnapshot.recovery.cluster.TargetCluster;
import vaultsnapshot.recovery.restore.ClusterComparison;
import vaultsnapshot.recovery.restore.Consequences;
import vaultsnapshot.recovery.restore.Decrypted;
import vaultsnapshot.recovery.restore.Effect;
import vaultsnapshot.recovery.restore.IncomingSnapshot;
import vaultsnapshot.recovery.restore.OldCluster;
import vaultsnapshot.recovery.restore.PlainRestore;
import vaultsnapshot.recovery.restore.Replacement;
import vaultsnapshot.recovery.restore.Restore;
import vaultsnapshot.recovery.restore.RestoreDamage;
import vaultsnapshot.recovery.restore.RestoreImpact;
import vaultsnapshot.recovery.restore.RestoreMethod;
import vaultsnapshot.recovery.restore.RestorePlan;
import vaultsnapshot.recovery.restore.RestoreResult;
import vaultsnapshot.recovery.restore.RestoreToken;
import vaultsnapshot.recovery.restore.RewrittenRestore;
import vaultsnapshot.recovery.restore.Rotations;
import vaultsnapshot.recovery.restore.TargetCheck;
import vaultsnapshot.recovery.restore.TickGuard;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.SealedSnapshot;
import vaultsnapshot.recovery.snapshot.ServerVersion;
import vaultsnapshot.recovery.snapshot.SnapshotOrigin;
import vaultsnapshot.recovery.snapshot.UnknownContent;
import vaultsnapshot.recovery.snapshot.damage.KnownDamage;
import vaultsnapshot.recovery.snapshot.edit.MountTableSize;
import vaultsnapshot.recovery.snapshot.edit.RewriteReport;
import vaultsnapshot.recovery.snapshot.seal.KeyRequest;
import vaultsnapshot.recovery.snapshot.seal.Seal;
import vaultsnapshot.recovery.snapshot.seal.SealServices;
import vaultsnapshot.recovery.snapshot.unseal.SnapshotUnsealer;

/** Restores a cluster from a snapshot. */
@Command(
    name = "restore",
    mixinStandardHelpOptions = true,
    header = "Replace all cluster data with a snapshot, losing later changes.",
    footer = {
      "  vault-snapshot restore newest --dry-run",
      "  vault-snapshot restore 2026-11-22T14:00Z",
      "  vault-snapshot restore backup.snap --copy --confirm test.example.com"
    },
    description =
        "Verifies the snapshot, prompts for unseal keys, shows what will be lost, and asks"
            + " you to confirm with the cluster's host name. It then backs up the current data,"
            + " restores the snapshot, and prints the next steps.")
public final class RestoreCommand implements Callable<Integer> {
  private final CommandContext context;

  @Mixin private final SnapshotArgument chosen = new SnapshotArgument();

  @Option(
      names = "--new-cluster",
      description = "Restore into a newly initialized node, without backing up its data.")
  private boolean newCluster;

  @Option(
      names = "--copy",
      description =
          "Restore as a copy that won't interfere with the snapshot's source cluster. Use this if that cluster is still running.")
  private boolean copy;

  @Option(
      names = "--move",
      description =
          "Replace the snapshot's source cluster, which must no longer be running. This cluster takes over its leases and static roles.")
  private boolean move;

  @Option(
      names = "--no-backup",
      description = "Skip the backup of the current data, for example on a test cluster.")
  private boolean noBackup;

  @Option(
      names = "--confirm",
      paramLabel = "HOST",
      description =
          "Confirm without a prompt. HOST is the cluster's host name. If the cluster took the snapshot or is empty, its CLUSTER_NAME works too.")
  private Optional<String> confirmed = Optional.empty();

  @Option(names = "--dry-run", description = "Show the plan without changing anything.")
  private boolean dryRun;

  @Option(
      names = "--decrypt",
      description =
          "Read unseal keys from standard input, so that the plan can show what will change. Interactive runs prompt for the keys without this option.")
  private boolean decrypt;

  @Option(
      names = RestoreDamage.FLAG,
      description =
          "Leave out leases that can't be decrypted, and list the credentials to revoke by hand. Implies --decrypt.")
  private boolean skipDamagedLeases;

  @Option(
      names = {"--list-all", "--all"},
      description = "Show every path, token and lease in the plan.")
  private boolean listAll;

  @Mixin private final SpareKeyOption spareKey = new SpareKeyOption();

  @Mixin
  @SuppressWarnings("unused") // Only picocli reads it.
  private final YesOption.WithoutEffect yes = new YesOption.WithoutEffect();

  @Mixin private FormerOptions formerOptions = new FormerOptions();

  public RestoreCommand(CommandContext context) {
    this.context = context;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    formerOptions.refuseSecretFile();
    String argument = chosen.required();
    if (copy && move) {
      throw HostConfirmation.refused(
          "--copy and --move can't be used together. Use --copy if the snapshot's source cluster is still running, or --move if it isn't");
    }
    try (SnapshotUnsealer unsealer = spareKey.unsealer(context);
        VaultClient vault = connect(argument);
        SelectedSnapshot snapshot = SnapshotSelector.select(context, argument)) {
      ClientPause.requireNone(vault.data(ClusterLogin.token(context), ""));
      VaultSession cluster = ClusterLogin.logIn(context, vault);
      RestoreToken.require(cluster, newCluster);
      TargetCluster target =
          new PermissionCheck(cluster, RequiredCapabilities.RESTORE)
              .run(() -> TargetCluster.read(cluster));
      if (newCluster) {
        target.requireNew();
      }
      SnapshotOrigin origin = new SnapshotOrigin();
      VerifiedSnapshot verified = snapshot.verify(context, origin);
      SnapshotMeta meta = verified.meta();
      ClusterComparison comparison =
          new ClusterComparison(
              target, snapshot.clusterId(), snapshot.reportedVersion(), meta, origin, newCluster);
      comparison.requirePossible();
      if (confirmed.isPresent() && context.terminal() && !dryRun) {
        // Reject a wrong --confirm host name before the key holders are asked for their unseal
        // keys.
        confirm(comparison);
      }
      OldCluster oldCluster = typedDecision();
      RestoreMethod method =
          RestoreMethod.choose(comparison, oldCluster, unsealer.services()::opens);
      // Report a missing permission before the key holders are asked for their keys.
      TargetCheck.requirePermission(cluster, newCluster && method == RestoreMethod.PLAIN);
      if (method == RestoreMethod.PLAIN) {
        return restorePlain(unsealer, cluster, snapshot, comparison, oldCluster);
      }
      // Fail early if the snapshot has content that the CLI doesn't recognize. Re-encrypting the
      // snapshot would fail on it too, but only after prompting for the unseal keys of both the
      // snapshot and the cluster.
      UnknownContent.requireNone(UnknownContent.OF_SNAPSHOT, verified.unknownContent());
      UnknownContent.requireNone(
          UnknownContent.OF_CLUSTER,
          target.seal().isFound()
              ? List.of()
              : List.of("seal settings that aren't stored where the CLI expects them"));
      return restoreRewritten(unsealer, cluster, snapshot, comparison, oldCluster);
    }
  }

  private VaultClient connect(String argument) throws InvalidInputException {
    try {
      return ClusterLogin.connectWithRetries(context);
    } catch (InvalidInputException incomplete) {
      throw CatalogConnection.explain(context, incomplete, argument);
    }
  }

  private OldCluster typedDecision() {
    if (copy) {
      return OldCluster.RUNS;
    }
    return move ? OldCluster.IS_GONE : OldCluster.UNKNOWN;
  }

  /**
   * Restores a snapshot without re-encrypting it, so that the cluster gets the snapshot's seal and
   * keys. Like {@link #restoreRewritten}, it prompts for unseal keys before asking whether the
   * source cluster still runs.
   */
  private int restorePlain(
      SnapshotUnsealer unsealer,
      VaultSession cluster,
      SelectedSnapshot snapshot,
      ClusterComparison comparison,
      OldCluster known)
      throws IOException, InterruptedException {
    checkSealKey(snapshot.location(), comparison.origin().seal(), comparison);
    try (OptionalDecryption decryption = new OptionalDecryption(context, asking())) {
      Decrypted data = decryption.open(cluster, snapshot, comparison);
      OldCluster oldCluster = askIfUnknown(snapshot, comparison, known);
      if (RestoreMethod.PLAIN.with(oldCluster) == RestoreMethod.REWRITTEN) {
        decryption.release();
        return restoreRewritten(unsealer, cluster, snapshot, comparison, oldCluster);
      }
      SealServices services = unsealer.services();
      PlainRestore unchanged = plain(snapshot, comparison, services, data.current().isPresent());
      RestoreDamage damage = RestoreDamage.find(data, skipDamagedLeases);
      damage.requireSafe(_ -> true);
      Decrypted readable = damage.readable(data);
      RestorePlan plan =
          plan(
              cluster,
              snapshot,
              comparison,
              oldCluster,
              damage.applyTo(unchanged, readable),
              readable);
      if (plan.replacement().report().leftOut().isEmpty() && damage.dropped().leases().isEmpty()) {
        // The snapshot is sent unchanged, so free the temporary files: the backup or the server may
        // need the disk space.
        decryption.release();
      }
      return askAndRestore(cluster, snapshot, plan, damage, /* needsSpareKey= */ false);
    }
  }

  private OptionalDecryption.Asking asking() {
    if (decrypt || skipDamagedLeases) {
      return OptionalDecryption.Asking.REQUIRED;
    }
    return context.terminal() && confirmed.isEmpty()
        ? OptionalDecryption.Asking.OPTIONAL
        : OptionalDecryption.Asking.NEVER;
  }

  private RestorePlan plan(
      VaultSession cluster,
      SelectedSnapshot snapshot,
      ClusterComparison comparison,
      OldCluster oldCluster,
      Replacement replacement,
      Decrypted data)
      throws IOException, InterruptedException {
    VaultSession session = cluster.until(Deadlines.transfer());
    RestoreImpact impact =
        RestoreImpact.of(
            session.data(""),
            comparison,
            oldCluster,
            replacement,
            data,
            snapshot.takenAt(),
            context.clock().instant());
    return RestorePlan.of(session, comparison, oldCluster, impact);
  }

  private PlainRestore plain(
      SelectedSnapshot snapshot,
      ClusterComparison comparison,
      SealServices services,
      boolean sealHasWorked) {
    Task<MountTableSize> mountTable =
        () -> MountTableSize.read(snapshot.open(Deadlines.transfer()));
    Task<InputStream> upload =
        () ->
            new ProgressLine(context)
                .follow(snapshot.open(Deadlines.transfer()), "Restoring", snapshot.sizeBytes());
    return new PlainRestore(
        new IncomingSnapshot.Unchanged(comparison, mountTable, services, sealHasWorked),
        upload,
        snapshot.sizeBytes(),
        new RewriteReport());
  }

  /**
   * Restores a snapshot after re-encrypting it for the target cluster's seal. It prompts for all
   * unseal keys before asking whether the source cluster still runs and for the host name, because
   * those answers are echoed on the screen.
   */
  private int restoreRewritten(
      SnapshotUnsealer unsealer,
      VaultSession cluster,
      SelectedSnapshot snapshot,
      ClusterComparison comparison,
      OldCluster known)
      throws IOException, InterruptedException {
    if (comparison.requiresDecision(known) && !context.terminal()) {
      throw HostConfirmation.refused(
          "--copy or --move is missing. The snapshot comes from %s. If that source cluster is still running, add --copy, which leaves its leases and static roles alone. If it is gone, add --move to take them over"
              .formatted(RestoreTexts.origin(snapshot, comparison)));
    }
    context.print(RestoreTexts.whyRewritten(comparison, known == OldCluster.RUNS));
    try (TemporarySnapshot file = TemporarySnapshot.copy(context, snapshot);
        OpenSnapshot source = unseal(unsealer, file, comparison);
        StagedFile current = StagedFile.createIn(context.temporaryFolder())) {
      comparison.requireOtherCluster(source, known);
      try (OpenSnapshot target = LiveSnapshots.openUnpacked(context, cluster, current, unsealer)) {
        OldCluster oldCluster = askIfUnknown(snapshot, comparison, known);
        Decrypted whole = Decrypted.both(source, target);
        // Ignore --skip-damaged-leases when restoring as a copy. A copy gets no leases anyway, and
        // the source cluster still revokes their credentials.
        RestoreDamage damage =
            RestoreDamage.find(whole, skipDamagedLeases && oldCluster != OldCluster.RUNS);
        Decrypted data = damage.readable(whole);
        RewrittenRestore rewritten =
            RewrittenRestore.prepare(
                KnownDamage.reveal(data.snapshot().orElseThrow()),
                comparison.reported(ServerVersion.of(source)),
                data.current().orElseThrow(),
                oldCluster.purpose(),
                comparison.target().plugins());
        damage.requireSafe(rewritten.carriesRecord());
        RestorePlan plan = plan(cluster, snapshot, comparison, oldCluster, rewritten, data);
        boolean needsSpareKey =
            unsealer.hasUsedSpareKey() && comparison.target().seal().allowsSpareKey();
        return askAndRestore(cluster, snapshot, plan, damage, needsSpareKey);
      }
    }
  }

  private OpenSnapshot unseal(
      SnapshotUnsealer unsealer, TemporarySnapshot file, ClusterComparison comparison)
      throws IOException, InterruptedException {
    SealedSnapshot sealed = file.read();
    checkSealKey(file.location(), sealed.seal(), comparison);
    return unsealer.unseal(sealed, KeyRequest.Owner.SNAPSHOT);
  }

  private void checkSealKey(String location, Seal seal, ClusterComparison comparison)
      throws IOException, InterruptedException {
    if (comparison.target().seal().hasKeyOf(seal)) {
      return;
    }
    if (dryRun) {
      SealKeyChange.warn(context, location, seal);
    } else {
      SealKeyChange.confirm(context, location, seal);
    }
  }

  /**
   * Asks whether the snapshot's source cluster is still running, if that matters, neither {@code
   * --copy} nor {@code --move} was given, and there is a terminal.
   */
  private OldCluster askIfUnknown(
      SelectedSnapshot snapshot, ClusterComparison comparison, OldCluster known)
      throws IOException, InterruptedException {
    String question = RestoreTexts.question(snapshot, comparison);
    while (comparison.needsDecision(known) && context.terminal()) {
      String answer = context.ask(question, "yes or no");
      if (answer.matches("(?i)y|yes|n|no")) {
        return answer.matches("(?i)y|yes") ? OldCluster.RUNS : OldCluster.IS_GONE;
      }
    }
    return known;
  }

  /**
   * Shows the plan, asks for confirmation, backs up the current data, restores the snapshot, and
   * prints the next steps.
   */
  private int askAndRestore(
      VaultSession cluster,
      SelectedSnapshot snapshot,
      RestorePlan plan,
      RestoreDamage damage,
      boolean needsSpareKey)
      throws IOException, InterruptedException {
    ClusterComparison comparison = plan.comparison();
    Optional<String> clusterName = context.environment().text("CLUSTER_NAME");
    Optional<SafetyBackup> backup = SafetyBackup.of(context, comparison, !noBackup);
    Optional<Instant> takenAt = snapshot.takenAt();
    DamageTexts damageTexts = new DamageTexts(damage);
    Function<Folding, String> text =
        folding ->
            RestoreTexts.plan(
                    snapshot, takenAt, plan, damageTexts, backup, clusterName, listAll, folding)
                .stripTrailing();
    context.print(text.apply(folding(Folding.PLAN_LINES, text)));
    DoubtfulTime.warn(context, snapshot, comparison.meta().index());
    if (dryRun) {
      context.print(CommandContext.DRY_RUN);
      return ExitCode.SUCCESS;
    }
    confirm(comparison);
    Instant begin = context.clock().instant();

    Restore restore =
        new Restore(
            cluster.until(Deadlines.transfer()),
            plan.target(),
            plan.link(),
            stage -> context.print(StageTexts.stage(stage)),
            Polling.REAL_TIME);
    Optional<String> stored = Optional.empty();
    RestoreResult result;
    try {
      // Observe the timing of autopilot's checks before the backup, not after it. That takes time,
      // and any write between the backup and the restore is lost for good.
      TickGuard guard =
          TickGuard.observe(
              cluster,
              plan.target(),
              plan.link(),
              () -> context.warn(StageTexts.UNGUARDED),
              Polling.REAL_TIME);
      if (backup.isPresent()) {
        stored = Optional.of(backup.get().backUp(cluster));
        context.print(NextSteps.undo(comparison, stored.get(), context.aws().typedOptions()));
      }
      result = damage.acceptIn(plan.run(restore, guard));
    } catch (IOException | InterruptedException | RuntimeException failure) {
      context.fail(StageTexts.effect(restore.effect()));
      if (restore.effect() != Effect.UNCHANGED) {
        DeclarationTexts.afterFailure(plan.impact()).ifPresent(context::fail);
        repairs(plan, stored).stream().flatMap(String::lines).forEach(context::print);
      }
      throw failure;
    }
    // Leave out the repair commands when calculating how much to shorten the result's lists. The
    // commands can't be shortened, and would leave no room for the lists.
    Folding folding =
        folding(
            Folding.RESULT_LINES,
            each -> NextSteps.after(plan, result, List.of(), needsSpareKey, each));
    context.print(NextSteps.after(plan, result, repairs(plan, stored), needsSpareKey, folding));
    if (!damageTexts.inResult().isEmpty()) {
      context.print(damageTexts.inResult().stripTrailing());
    }
    boolean usesBucket =
        !(snapshot instanceof SnapshotFile)
            || context.environment().text("SNAPSHOT_BUCKET").isPresent();
    if (plan.oldCluster() != OldCluster.RUNS && usesBucket) {
      context.print(NextSteps.otherSnapshot(comparison, begin));
    }
    return result.isUsable() ? ExitCode.SUCCESS : ExitCode.FAILED;
  }

  private void confirm(ClusterComparison comparison) throws IOException, InterruptedException {
    HostConfirmation.require(
        context,
        comparison.target(),
        confirmed,
        "replace this cluster's data",
        context.environment().text("CLUSTER_NAME").filter(_ -> comparison.acceptsClusterName()));
  }

  private Folding folding(int lines, Function<Folding, String> text) {
    return listAll ? Folding.NONE : Folding.toFit(context.layouts().out(), lines, text);
  }

  private List<String> repairs(RestorePlan plan, Optional<String> backup) {
    Optional<Rotations> rotations = plan.impact().consequences().map(Consequences::rotations);
    if (rotations.isEmpty() || backup.isEmpty()) {
      return List.of();
    }
    boolean inNamespace = !context.namespace().isEmpty();
    return new RepairTexts(
            rotations.get(),
            plan.target().addressForCommands(),
            backup.get(),
            inNamespace,
            context.aws().typedOptions())
        .steps();
  }
}
