package vaultsnapshot.cli.selection;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.security.DigestInputStream;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.HexFormat;
import java.util.Optional;
import java.util.function.UnaryOperator;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.core.archive.DamagedArchiveException;
import vaultsnapshot.core.archive.OuterGzip;
import vaultsnapshot.core.archive.Sha256;
import vaultsnapshot.core.catalog.SnapshotName;
import vaultsnapshot.core.stream.TempFile;
import vaultsnapshot.core.tasks.IoSupplier;
import vaultsnapshot.recovery.snapshot.SealedSnapshot;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.unpacked.UnpackedArchive;
import vaultsnapshot.recovery.trust.ExternalNeighbors;
import vaultsnapshot.recovery.trust.SnapshotCheckResults;
import vaultsnapshot.recovery.trust.UntrustedSnapshot;

/**
 * A verified snapshot, unpacked into a temporary file. Closing it deletes the file.
 *
 * <p>The trust checks read through {@code selected}, so that must stay open as long as this object.
 * The caller closes it, except after {@link #selectAndUnpack} and {@link #unpackAndAdopt}.
 */
public final class UnpackedSnapshot implements UntrustedSnapshot, AutoCloseable {
  private final TempFile tempFile;
  private final UnpackedArchive archive;
  private final SelectedSnapshot selected;
  private final SnapshotProgress progress;

  private Optional<String> sha256 = Optional.empty();
  private Optional<SealedSnapshot> sealedSnapshot = Optional.empty();
  private SnapshotCheckResults checkResults;
  private boolean closesSelected;

  private UnpackedSnapshot(
      TempFile tempFile,
      UnpackedArchive archive,
      SelectedSnapshot selected,
      SnapshotProgress progress) {
    this.tempFile = tempFile;
    this.archive = archive;
    this.selected = selected;
    this.progress = progress;
    this.checkResults =
        new SnapshotCheckResults(selected.location(), archive.raftIndex(), selected.neighbors());
  }

  public static UnpackedSnapshot selectAndUnpack(CommandContext context, String argument)
      throws IOException, InterruptedException {
    SelectedSnapshot selected = SnapshotSelector.select(context, argument);
    context.printStderr("Snapshot: " + selected.location());
    return unpackAndAdopt(selected, () -> unpack(context, selected));
  }

  /** The result takes over closing {@code selected}. If the task fails, it is closed at once. */
  public static UnpackedSnapshot unpackAndAdopt(
      SelectedSnapshot selected, IoSupplier<UnpackedSnapshot> unpackTask)
      throws IOException, InterruptedException {
    try {
      UnpackedSnapshot snapshot = unpackTask.get();
      snapshot.closesSelected = true;
      return snapshot;
    } catch (IOException | InterruptedException | RuntimeException failure) {
      selected.close();
      throw failure;
    }
  }

  public static UnpackedSnapshot unpack(CommandContext context, SelectedSnapshot selected)
      throws IOException, InterruptedException {
    return unpack(context, selected, /* isSilent= */ false, UnaryOperator.identity());
  }

  public static UnpackedSnapshot unpackAndHash(CommandContext context, SelectedSnapshot selected)
      throws IOException, InterruptedException {
    MessageDigest digest = Sha256.newDigest();
    UnpackedSnapshot snapshot =
        unpack(context, selected, /* isSilent= */ false, in -> new DigestInputStream(in, digest));
    snapshot.sha256 = Optional.of(HexFormat.of().formatHex(digest.digest()));
    return snapshot;
  }

  static UnpackedSnapshot unpackSilently(CommandContext context, SelectedSnapshot selected)
      throws IOException, InterruptedException {
    return unpack(context, selected, /* isSilent= */ true, UnaryOperator.identity());
  }

  /** Reads the original file or S3 object again, unless the hash is already known. */
  public void loadSha256(CommandContext context) throws IOException, InterruptedException {
    if (sha256.isEmpty()) {
      MessageDigest digest = Sha256.newDigest();
      selected.read(
          context,
          "Reading",
          stored ->
              stored.transferTo(new DigestOutputStream(OutputStream.nullOutputStream(), digest)));
      sha256 = Optional.of(HexFormat.of().formatHex(digest.digest()));
    }
  }

  @Override
  public SnapshotCheckResults checkResults() {
    return checkResults;
  }

  /**
   * Keeps {@code SnapshotGate} from comparing the Raft index and nodes with those of adjacent
   * snapshots, until the caller asks it to. That saves requests in a search of many snapshots.
   */
  public UnpackedSnapshot postponeRaftChecks() {
    checkResults.postponeRaftIndexAndNodeChecks();
    return this;
  }

  /**
   * Postpones the neighbor checks for another tool's snapshot. If a time selected it, the order is
   * already checked. If the user typed its name, they would read every newer file's header.
   */
  public UnpackedSnapshot skipRaftChecksIfOtherTool() {
    if (selected.neighbors() instanceof ExternalNeighbors) {
      checkResults.postponeRaftIndexAndNodeChecks();
    }
    return this;
  }

  /** Continues the checks that began before unpacking. Call this first: it replaces the results. */
  public UnpackedSnapshot recordChecksIn(SnapshotCheckResults earlierResults) {
    checkResults = earlierResults;
    return this;
  }

  /** Throws unless {@link #unpackAndHash} or {@link #loadSha256} has computed the hash. */
  public String sha256() {
    return sha256.orElseThrow();
  }

  private static UnpackedSnapshot unpack(
      CommandContext context,
      SelectedSnapshot selected,
      boolean isSilent,
      UnaryOperator<InputStream> streamWrapper)
      throws IOException, InterruptedException {
    TempFile tempFile = TempFile.createIn(context.temporaryDirectory());
    try {
      tempFile.requireSpace(selected.sizeBytes());
      UnpackedArchive archive =
          selected.read(
              isSilent ? context.withoutStandardError() : context,
              "Reading",
              stored ->
                  new UnpackedArchive(
                      OuterGzip.stripIfPresent(streamWrapper.apply(stored)), tempFile));
      return new UnpackedSnapshot(tempFile, archive, selected, new SnapshotProgress(context));
    } catch (DamagedArchiveException damaged) {
      tempFile.close();
      throw selected instanceof ExternalSnapshot
          ? damaged.withAdviceIfTruncated(
              "A job may still be writing it. To choose another snapshot, run 'vault-snapshot list%s'"
                  .formatted(context.historyOption().commandSuffix()))
          : damaged;
    } catch (IOException | InterruptedException failure) {
      tempFile.close();
      throw failure;
    }
  }

  public Optional<SnapshotHistory> history() {
    return selected.history();
  }

  public String location() {
    return selected.location();
  }

  /**
   * Returns when the snapshot was taken. For this program's snapshots in S3, that is the time that
   * {@code list} shows. Other snapshots have only the time in the archive, which comes from the
   * Vault server's clock.
   */
  public Instant takenAt(UnsealedSnapshot unsealed) throws IOException, InterruptedException {
    return takenAt(unsealed.takenAt());
  }

  public Instant takenAt(SealedSnapshot sealed) throws IOException, InterruptedException {
    return takenAt(sealed.takenAt());
  }

  private Instant takenAt(Instant archiveTime) throws InterruptedException {
    return selected instanceof SnapshotInBucket stored && stored.isNamedByThisTool()
        ? stored.takenAt().orElseThrow()
        : archiveTime;
  }

  /** Returns the name in the S3 key, or nothing for a local file or another tool's snapshot. */
  public Optional<String> clusterName() {
    return selected instanceof SnapshotInBucket stored
        ? stored.parsedName().map(SnapshotName::cluster)
        : Optional.empty();
  }

  /** Returns whether the snapshot is part of a history, which {@code diff --since} can read. */
  public boolean isInHistory() {
    return selected.history().isPresent();
  }

  /** Compares with the S3 metadata, so it is always false for a local file. */
  public boolean hasClusterId(Optional<String> clusterId) {
    return clusterId.isPresent() && clusterId.equals(selected.clusterId());
  }

  /** Returns the snapshot, not yet decrypted. Later passes over its entries show their progress. */
  @Override
  public SealedSnapshot readSealed() throws IOException {
    if (sealedSnapshot.isEmpty()) {
      SealedSnapshot.Source locationAndTime =
          new SealedSnapshot.Source(selected.location(), selected.storedAt());
      sealedSnapshot =
          Optional.of(new SealedSnapshot(() -> progress.startPass(archive), locationAndTime));
    }
    return sealedSnapshot.get();
  }

  public SnapshotProgress progress() {
    return progress;
  }

  @Override
  public void close() throws IOException {
    progress.clear();
    if (closesSelected) {
      selected.close();
    }
    tempFile.close();
  }
}
