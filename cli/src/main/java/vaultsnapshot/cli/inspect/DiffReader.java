package vaultsnapshot.cli.inspect;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import vaultsnapshot.cli.cluster.LiveSnapshots;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.cli.options.ClusterLogin;
import vaultsnapshot.cli.selection.DamageFilter;
import vaultsnapshot.cli.selection.SelectedSnapshot;
import vaultsnapshot.cli.selection.SnapshotArgumentErrors;
import vaultsnapshot.cli.selection.SnapshotGap;
import vaultsnapshot.cli.selection.SnapshotPair;
import vaultsnapshot.cli.selection.SnapshotSelector;
import vaultsnapshot.cli.selection.SnapshotWithFile;
import vaultsnapshot.cli.selection.UnpackedSnapshot;
import vaultsnapshot.core.archive.DamagedArchiveException;
import vaultsnapshot.core.stream.TempFile;
import vaultsnapshot.core.vault.VaultClient;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.recovery.cluster.PermissionCheck;
import vaultsnapshot.recovery.cluster.RequiredCapabilities;
import vaultsnapshot.recovery.inspect.diff.SnapshotDiff;
import vaultsnapshot.recovery.plan.FieldDiff;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.trust.CheckedSnapshot;
import vaultsnapshot.recovery.trust.KeyChoice;
import vaultsnapshot.recovery.trust.SnapshotGate;
import vaultsnapshot.recovery.trust.UntrustedSnapshot;
import vaultsnapshot.recovery.undo.SecretFieldDiffs;

/**
 * Opens and compares two states of a cluster for {@code diff}. The newer one is always opened
 * first, because its keyring also decrypts the older one, which saves a prompt for keys.
 */
record DiffReader(
    CommandContext context, SnapshotGate gate, PathFilter filter, boolean listsSecretFields) {

  private record State(String location, UnsealedSnapshot data) {}

  /** Compares the snapshots that two arguments select. FROM may be the newer one. */
  Comparison compareSnapshots(String fromArgument, String toArgument)
      throws IOException, InterruptedException {
    // Resolve both arguments first, so that a wrong one fails before any download.
    try (SelectedSnapshot from = SnapshotSelector.select(context, fromArgument);
        SelectedSnapshot to = SnapshotSelector.select(context, toArgument)) {
      context.printStderr("From: " + from.location());
      context.printStderr("To:   " + to.location());
      try (SnapshotPair files = SnapshotPair.unpack(context, from, to)) {
        // For --history files, comparing Raft indexes and nodes is either redundant or slow.
        UnpackedSnapshot fromFile = files.first().skipRaftChecksIfOtherTool();
        UnpackedSnapshot toFile = files.second().skipRaftChecksIfOtherTool();

        boolean isBackwards =
            fromFile.readSealed().takenAt().isAfter(toFile.readSealed().takenAt());
        try (CheckedSnapshot newer =
                gate.open(isBackwards ? fromFile : toFile, KeyChoice.SEAL_OR_SPARE_KEY);
            CheckedSnapshot older = openOlder(isBackwards ? toFile : fromFile, newer.decrypted())) {
          if (isBackwards) {
            return compareUndamaged(from, newer, to, older);
          }
          // If TO is a time, the diff lacks the changes between its snapshot and that time.
          return compareUndamaged(from, older, to, newer).withGap(SnapshotGap.of(toArgument, to));
        }
      }
    }
  }

  private Comparison compareUndamaged(
      SelectedSnapshot from, CheckedSnapshot openFrom, SelectedSnapshot to, CheckedSnapshot openTo)
      throws IOException, InterruptedException {
    UnsealedSnapshot fromData =
        DamageFilter.warnAndFilter(context, from.location(), openFrom).decrypted();
    UnsealedSnapshot toData =
        DamageFilter.warnAndFilterAgainst(context, to.location(), openTo, fromData).decrypted();
    return compare(new State(from.location(), fromData), new State(to.location(), toData));
  }

  Comparison compareWithCluster(String fromArgument) throws IOException, InterruptedException {
    SnapshotArgumentErrors.requireNotVaultPath(context, fromArgument);
    try (VaultClient vault = ClusterLogin.newRetryingClient(context);
        SelectedSnapshot from = SnapshotSelector.select(context, fromArgument);
        TempFile clusterFile = TempFile.createIn(context.temporaryDirectory())) {
      VaultSession cluster = ClusterLogin.openSession(context, vault);
      new PermissionCheck(cluster, RequiredCapabilities.DIFF)
          .requireIfCheckable("read", PermissionCheck.SNAPSHOT_PATH);
      String address = cluster.node().address().toString();
      context.printStderr("From: " + from.location());
      context.printStderr("To:   the running cluster at " + address);

      try (UnsealedSnapshot live =
              LiveSnapshots.takeAndDecryptForReading(context, cluster, clusterFile, gate);
          UnpackedSnapshot fromFile = UnpackedSnapshot.unpack(context, from);
          CheckedSnapshot openFrom = openOlder(fromFile.skipRaftChecksIfOtherTool(), live)) {
        UnsealedSnapshot fromData =
            DamageFilter.warnAndFilter(context, from.location(), openFrom).decrypted();
        UnsealedSnapshot toData = DamageFilter.warnAndFilterLive(context, live, fromData);
        return compare(new State(from.location(), fromData), new State(address, toData));
      }
    }
  }

  /** Opens the newest snapshot of a series. The result owns the file. */
  SnapshotWithFile openNewest(UnpackedSnapshot file) throws IOException, InterruptedException {
    return SnapshotWithFile.decrypt(
        file,
        untrusted ->
            DamageFilter.warnAndFilter(
                context, file.location(), gate.open(untrusted, KeyChoice.SEAL_OR_SPARE_KEY)));
  }

  /** Opens the snapshot that precedes another in a series. The result owns the file. */
  SnapshotWithFile openPreceding(UnpackedSnapshot file, UnsealedSnapshot newer)
      throws IOException, InterruptedException {
    return SnapshotWithFile.decrypt(
        file,
        untrusted ->
            DamageFilter.warnAndFilterAgainst(
                context, file.location(), openOlder(untrusted, newer), newer));
  }

  /** Unlike {@link #compare}, accepts snapshots that are both older than the user's namespace. */
  Comparison compareConsecutive(SnapshotWithFile from, SnapshotWithFile to)
      throws IOException, InterruptedException {
    SnapshotDiff diff = filter.resolveAndDiff(from.snapshot(), to.snapshot());
    return new Comparison(
        from.file().location(),
        to.file().location(),
        from.takenAt(),
        to.takenAt(),
        diff,
        findChangedSecretFields(from.snapshot(), to.snapshot(), diff),
        /* gap= */ Optional.empty());
  }

  private CheckedSnapshot openOlder(UntrustedSnapshot file, UnsealedSnapshot newer)
      throws IOException, InterruptedException {
    return gate.open(file, new KeyChoice.NewerKeyringIfItFits(newer));
  }

  private Comparison compare(State from, State to) throws IOException, InterruptedException {
    filter.requireNamespace(from.data(), to.data());
    SnapshotDiff diff = filter.resolveAndDiff(from.data(), to.data());
    return new Comparison(
        from.location(),
        to.location(),
        diff.from(),
        diff.to(),
        diff,
        findChangedSecretFields(from.data(), to.data(), diff),
        /* gap= */ Optional.empty());
  }

  private Map<String, List<FieldDiff>> findChangedSecretFields(
      UnsealedSnapshot from, UnsealedSnapshot to, SnapshotDiff diff)
      throws IOException, InterruptedException {
    try {
      return listsSecretFields ? SecretFieldDiffs.changedBetween(from, to, diff) : Map.of();
    } catch (DamagedArchiveException damaged) {
      // The list of changes doesn't depend on the secrets' values, so it is still correct.
      context.warn("Warning: The changed fields of secrets aren't shown. " + damaged.getMessage());
      return Map.of();
    }
  }
}
