package vaultsnapshot.cli.inspect;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import vaultsnapshot.cli.cluster.LiveSnapshots;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.cli.inspect.DiffPrinter.Interval;
import vaultsnapshot.cli.options.ClusterLogin;
import vaultsnapshot.cli.selection.DamageWarning;
import vaultsnapshot.cli.selection.SelectedSnapshot;
import vaultsnapshot.cli.selection.SnapshotArgumentErrors;
import vaultsnapshot.cli.selection.SnapshotGap;
import vaultsnapshot.cli.selection.SnapshotPair;
import vaultsnapshot.cli.selection.SnapshotSelector;
import vaultsnapshot.cli.selection.SnapshotWithFile;
import vaultsnapshot.cli.selection.TemporarySnapshot;
import vaultsnapshot.core.archive.DamagedArchiveException;
import vaultsnapshot.core.stream.StagedFile;
import vaultsnapshot.core.vault.VaultClient;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.recovery.cluster.PermissionCheck;
import vaultsnapshot.recovery.cluster.RequiredCapabilities;
import vaultsnapshot.recovery.inspect.diff.SnapshotDiff;
import vaultsnapshot.recovery.plan.FieldDiff;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.trust.CheckedSnapshot;
import vaultsnapshot.recovery.trust.KeyChoice;
import vaultsnapshot.recovery.trust.SnapshotGate;
import vaultsnapshot.recovery.trust.UntrustedSnapshot;
import vaultsnapshot.recovery.undo.SecretFields;

/**
 * Opens and compares two states of a cluster for {@code diff}. The newer one is always opened
 * first, because its keyring also decrypts the older one, which saves a prompt for keys.
 *
 * @param listsFields whether to find the changed fields of secrets, as for {@code --patch}
 */
record SnapshotComparer(
    CommandContext context, SnapshotGate gate, PathFilter filter, boolean listsFields) {

  /** A decrypted state, and where it came from. */
  private record State(String location, OpenSnapshot data) {}

  /** Compares the snapshots that two arguments select. FROM may be the newer one. */
  Interval compareSnapshots(String fromArgument, String toArgument)
      throws IOException, InterruptedException {
    // Resolve both arguments first, so that a wrong one fails before any download.
    try (SelectedSnapshot from = SnapshotSelector.select(context, fromArgument);
        SelectedSnapshot to = SnapshotSelector.select(context, toArgument)) {
      context.inform("From: " + from.location());
      context.inform("To:   " + to.location());
      try (SnapshotPair files = SnapshotPair.unpack(context, from, to)) {
        // For --history files, the Raft index and node checks are either redundant or slow.
        TemporarySnapshot fromFile = files.first().postponeChecksIfFromHistory();
        TemporarySnapshot toFile = files.second().postponeChecksIfFromHistory();

        boolean isBackwards =
            fromFile.readSealed().takenAt().isAfter(toFile.readSealed().takenAt());
        try (CheckedSnapshot newer =
                gate.open(isBackwards ? fromFile : toFile, KeyChoice.SNAPSHOT_KEYS);
            CheckedSnapshot older = openOlder(isBackwards ? toFile : fromFile, newer.decrypted())) {
          if (isBackwards) {
            return compareReadable(from, newer, to, older);
          }
          // If TO is a time, the diff lacks the changes between its snapshot and that time.
          return compareReadable(from, older, to, newer).withGap(SnapshotGap.of(toArgument, to));
        }
      }
    }
  }

  /** Warns about the snapshots' damaged records, and compares the rest. */
  private Interval compareReadable(
      SelectedSnapshot from, CheckedSnapshot start, SelectedSnapshot to, CheckedSnapshot end)
      throws IOException, InterruptedException {
    OpenSnapshot before = DamageWarning.warnAndHide(context, from.location(), start).decrypted();
    OpenSnapshot after =
        DamageWarning.warnAndHideInSeries(context, to.location(), end, before).decrypted();
    return compare(new State(from.location(), before), new State(to.location(), after));
  }

  /** Compares the snapshot that an argument selects with a fresh one of the running cluster. */
  Interval compareWithCluster(String fromArgument) throws IOException, InterruptedException {
    SnapshotArgumentErrors.requireNotVaultPath(context, fromArgument);
    try (VaultClient vault = ClusterLogin.connectWithRetries(context);
        SelectedSnapshot from = SnapshotSelector.select(context, fromArgument);
        StagedFile clusterFile = StagedFile.createIn(context.temporaryDirectory())) {
      VaultSession cluster = ClusterLogin.logIn(context, vault);
      new PermissionCheck(cluster, RequiredCapabilities.DIFF)
          .requireIfKnown("read", PermissionCheck.SNAPSHOT_PATH);
      String address = cluster.node().address().toString();
      context.inform("From: " + from.location());
      context.inform("To:   the running cluster at " + address);

      try (OpenSnapshot liveSnapshot =
              LiveSnapshots.openForReading(context, cluster, clusterFile, gate);
          TemporarySnapshot fromFile = TemporarySnapshot.unpack(context, from);
          CheckedSnapshot start = openOlder(fromFile.postponeChecksIfFromHistory(), liveSnapshot)) {
        OpenSnapshot before =
            DamageWarning.warnAndHide(context, from.location(), start).decrypted();
        OpenSnapshot after = DamageWarning.warnAndHideInCluster(context, liveSnapshot, before);
        return compare(new State(from.location(), before), new State(address, after));
      }
    }
  }

  /** Opens the newest snapshot of a series. The result owns the file. */
  SnapshotWithFile openNewest(TemporarySnapshot file) throws IOException, InterruptedException {
    return SnapshotWithFile.unseal(
        file,
        untrusted ->
            DamageWarning.warnAndHide(
                context, file.location(), gate.open(untrusted, KeyChoice.SNAPSHOT_KEYS)));
  }

  /** Opens the snapshot that precedes another in a series. The result owns the file. */
  SnapshotWithFile openPreceding(TemporarySnapshot file, OpenSnapshot newerSnapshot)
      throws IOException, InterruptedException {
    return SnapshotWithFile.unseal(
        file,
        untrusted ->
            DamageWarning.warnAndHideInSeries(
                context, file.location(), openOlder(untrusted, newerSnapshot), newerSnapshot));
  }

  /** Unlike {@link #compare}, accepts snapshots that are both older than the user's namespace. */
  Interval compareNeighbors(SnapshotWithFile start, SnapshotWithFile end)
      throws IOException, InterruptedException {
    SnapshotDiff diff = filter.diff(start.snapshot(), end.snapshot());
    return new Interval(
        start.file().location(),
        end.file().location(),
        start.takenAt(),
        end.takenAt(),
        diff,
        findChangedSecretFields(start.snapshot(), end.snapshot(), diff),
        /* gap= */ Optional.empty());
  }

  private CheckedSnapshot openOlder(UntrustedSnapshot file, OpenSnapshot newerSnapshot)
      throws IOException, InterruptedException {
    return gate.open(file, new KeyChoice.NewerKeyringOrSnapshotKeys(newerSnapshot));
  }

  private Interval compare(State start, State end) throws IOException, InterruptedException {
    filter.requireNamespace(start.data(), end.data());
    SnapshotDiff diff = filter.diff(start.data(), end.data());
    return new Interval(
        start.location(),
        end.location(),
        diff.from(),
        diff.to(),
        diff,
        findChangedSecretFields(start.data(), end.data(), diff),
        /* gap= */ Optional.empty());
  }

  private Map<String, List<FieldDiff>> findChangedSecretFields(
      OpenSnapshot before, OpenSnapshot after, SnapshotDiff diff)
      throws IOException, InterruptedException {
    try {
      return listsFields ? SecretFields.changedBetween(before, after, diff) : Map.of();
    } catch (DamagedArchiveException damaged) {
      // The list of changes doesn't depend on the secrets' values, so it is still correct.
      context.warn("Warning: The changed fields of secrets aren't shown. " + damaged.getMessage());
      return Map.of();
    }
  }
}
