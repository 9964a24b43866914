package vaultsnapshot.cli.restore;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.LongConsumer;
import java.util.function.ToLongFunction;
import vaultsnapshot.cli.backups.ManualBackup;
import vaultsnapshot.cli.selection.CatalogConnection;
import vaultsnapshot.cli.terminal.CommandContext;
import vaultsnapshot.cli.terminal.Deadlines;
import vaultsnapshot.cli.terminal.ProgressLine;
import vaultsnapshot.core.archive.DamagedArchiveException;
import vaultsnapshot.core.archive.UnpackedArchive;
import vaultsnapshot.core.backup.BackupException;
import vaultsnapshot.core.catalog.NewestSnapshot;
import vaultsnapshot.core.catalog.Receipt;
import vaultsnapshot.core.catalog.SnapshotName;
import vaultsnapshot.core.config.Environment;
import vaultsnapshot.core.config.StorageSettings;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.stream.StagedFile;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.core.vault.discovery.ActiveNode;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.recovery.cluster.TargetCluster;
import vaultsnapshot.recovery.restore.BackupPlace;
import vaultsnapshot.recovery.restore.ClusterComparison;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.SealedSnapshot;
import vaultsnapshot.recovery.snapshot.seal.KeyRequest;
import vaultsnapshot.recovery.snapshot.unseal.SnapshotUnsealer;

/**
 * Takes snapshots of the running cluster: the backup of the data that a restore replaces, and
 * temporary snapshots that other commands read.
 *
 * @param folder the S3 bucket and prefix for the backup, or empty to store it in a local file
 */
public record CurrentData(CommandContext context, Optional<StorageSettings> folder) {
  private static final int MAX_DOWNLOAD_ATTEMPTS = 3;
  private static final Duration STANDBY_DELAY = Duration.ofMillis(500);

  /**
   * Chooses where to store the pre-restore backup (see {@link BackupPlace}). Returns nothing if no
   * backup will be taken.
   */
  static Optional<CurrentData> of(
      CommandContext context, ClusterComparison comparison, boolean wanted)
      throws IOException, InterruptedException {
    BackupPlace place =
        BackupPlace.choose(comparison, wanted, () -> hasOwnFolder(context, comparison.target()));
    return switch (place) {
      case NONE -> Optional.empty();
      case LOCAL_FILE -> Optional.of(new CurrentData(context, Optional.empty()));
      case FOLDER -> {
        try (CatalogConnection store = CatalogConnection.open(context)) {
          yield Optional.of(new CurrentData(context, Optional.of(store.settings())));
        }
      }
    };
  }

  private static boolean hasOwnFolder(CommandContext context, TargetCluster cluster)
      throws InterruptedException {
    Environment environment = context.environment();
    if (environment.text("SNAPSHOT_BUCKET").isEmpty()
        || environment.text("CLUSTER_NAME").isEmpty()) {
      return false;
    }
    try (CatalogConnection store = CatalogConnection.open(context)) {
      return BackupPlace.isOwnFolder(store.catalog(), cluster);
    } catch (IOException failure) {
      context.note("The pre-restore backup can't be stored in the bucket. " + failure.getMessage());
      return false;
    }
  }

  /** Describes where the backup will be stored, for the restore's plan. */
  String location() {
    return folder
        .map(storage -> storage.location(storage.keyPrefix()))
        .orElse("a file in the working directory");
  }

  /**
   * Takes the backup, and returns its S3 URI or file path. Unlike a bare S3 key, either can be
   * passed to {@code restore} whatever {@code CLUSTER_NAME} is set to.
   */
  String backUp(VaultSession cluster) throws IOException, InterruptedException {
    if (folder.isPresent()) {
      try {
        Receipt receipt =
            ManualBackup.take(context, NewestSnapshot.BEFORE_RESTORE, ManualBackup.Output.NOTHING);
        return folder.get().location(receipt.object().key());
      } catch (BackupException failure) {
        context.note(
            failure.getMessage() + " Storing the pre-restore backup in a local file instead.");
      }
    }
    Path file = createFile(context);
    try {
      download(context, cluster, file);
    } catch (IOException | InterruptedException | RuntimeException failure) {
      file.toFile().delete();
      throw failure;
    }
    return file.toString();
  }

  /** Creates an empty file for a backup in the working directory. */
  public static Path createFile(CommandContext context) throws IOException {
    return createFile(Path.of("").toAbsolutePath(), context.clock().instant());
  }

  static Path createFile(Path folder, Instant now) throws IOException {
    for (int number = 1; true; number++) {
      Path file =
          folder.resolve(
              "%s%s-%s.snap"
                  .formatted(
                      SnapshotName.stamp(now),
                      number == 1 ? "" : "-" + number,
                      NewestSnapshot.BEFORE_RESTORE));
      try {
        return Files.createFile(
            file,
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
      } catch (FileAlreadyExistsException taken) {
        // Another command started a backup in the same second, so try the next number.
      } catch (IOException refused) {
        throw new ExplainedException(
            ("The backup of the current data can't be written to %s. Run the command in a"
                    + " writable directory.")
                .formatted(file),
            refused);
      }
    }
  }

  /**
   * Takes a snapshot of the cluster into {@code file}, and decrypts it with the cluster's seal. The
   * caller closes the result.
   */
  public static OpenSnapshot open(
      CommandContext context, VaultSession cluster, StagedFile file, SnapshotUnsealer unsealer)
      throws IOException, InterruptedException {
    download(context, cluster, file);
    return unseal(file::open, unsealer);
  }

  /**
   * Takes a snapshot of the cluster, unpacks it into {@code file}, and decrypts it with the
   * cluster's seal. The file is larger than with {@link #open}, but much faster to read, which
   * suits callers that read it several times.
   */
  static OpenSnapshot openUnpacked(
      CommandContext context, VaultSession cluster, StagedFile file, SnapshotUnsealer unsealer)
      throws IOException, InterruptedException {
    UnpackedArchive content = unpack(context, cluster, file);
    return unseal(() -> content.open(_ -> {}, () -> {}), unsealer);
  }

  /**
   * Decrypts a snapshot that was just taken of the running cluster, with that cluster's seal. The
   * caller closes the result.
   */
  public static OpenSnapshot unseal(SealedSnapshot.Archive archive, SnapshotUnsealer unsealer)
      throws IOException, InterruptedException {
    try {
      return unsealer.unsealWithSeal(new SealedSnapshot(archive), KeyRequest.Owner.RUNNING_CLUSTER);
    } catch (DamagedArchiveException damaged) {
      throw damaged.ofRunningCluster();
    }
  }

  /**
   * Takes a snapshot of the cluster into {@code file} and decrypts it, for a caller that only reads
   * the data. Unlike {@link #open}, this can use a spare key instead of the cluster's seal.
   */
  public static OpenSnapshot read(
      CommandContext context, VaultSession cluster, StagedFile file, SnapshotUnsealer unsealer)
      throws IOException, InterruptedException {
    download(context, cluster, file);
    return unsealer.unseal(new SealedSnapshot(file::open), KeyRequest.Owner.RUNNING_CLUSTER);
  }

  private static void download(CommandContext context, VaultSession cluster, Path file)
      throws IOException, InterruptedException {
    untilFresh(
        context,
        cluster,
        (session, onBytes) -> {
          try (OutputStream out = Files.newOutputStream(file)) {
            return session.downloadTo(out, onBytes);
          }
        },
        snapshot -> snapshot.meta().index());
  }

  private static void download(CommandContext context, VaultSession cluster, StagedFile file)
      throws IOException, InterruptedException {
    untilFresh(
        context,
        cluster,
        (session, onBytes) -> {
          file.clear();
          return session.downloadTo(file, onBytes);
        },
        snapshot -> snapshot.meta().index());
  }

  /** Takes a snapshot of the cluster, and unpacks it into {@code file}. */
  public static UnpackedArchive unpack(
      CommandContext context, VaultSession cluster, StagedFile file)
      throws IOException, InterruptedException {
    return untilFresh(
        context,
        cluster,
        (session, onBytes) -> {
          file.clear();
          return session.unpackTo(file, onBytes);
        },
        UnpackedArchive::raftIndex);
  }

  @FunctionalInterface
  private interface Download<T> {
    T run(VaultSession session, LongConsumer onBytes) throws IOException, InterruptedException;
  }

  /**
   * Downloads a snapshot of the cluster, and retries if its Raft index is behind the active node's.
   * A load balancer can route the download to an OpenBao standby, which lags slightly while clients
   * write.
   */
  private static <T> T untilFresh(
      CommandContext context,
      VaultSession cluster,
      Download<T> download,
      ToLongFunction<T> raftIndex)
      throws IOException, InterruptedException {
    try (ProgressLine progress = new ProgressLine(context)) {
      VaultSession session = cluster.until(Deadlines.transfer());
      ActiveNode node = withNewestIndex(session);
      for (int attempt = 1; true; attempt++) {
        T snapshot = download.run(session, shownIn(progress));
        try {
          node.requireFresh(raftIndex.applyAsLong(snapshot));
          return snapshot;
        } catch (VaultException stale) {
          if (attempt == MAX_DOWNLOAD_ATTEMPTS) {
            throw stale;
          }
        }
        Thread.sleep(STANDBY_DELAY);
      }
    }
  }

  private static ActiveNode withNewestIndex(VaultSession cluster) throws InterruptedException {
    try {
      return cluster.vault().refreshRaftIndex(cluster.node());
    } catch (VaultException noLongerActive) {
      // The node may have become a standby, so keep the Raft index that was read at login. It is
      // still a valid lower bound, and a Vault standby redirects the download to the active node.
      return cluster.node();
    }
  }

  private static LongConsumer shownIn(ProgressLine progress) {
    return done -> progress.reached("Reading the current data", done, Optional.empty());
  }
}
