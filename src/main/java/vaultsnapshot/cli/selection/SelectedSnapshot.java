package vaultsnapshot.cli.selection;

import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.util.Optional;
import java.util.function.BiConsumer;
import vaultsnapshot.cli.terminal.CommandContext;
import vaultsnapshot.cli.terminal.Deadlines;
import vaultsnapshot.cli.terminal.ProgressLine;
import vaultsnapshot.core.archive.ArchiveReader;
import vaultsnapshot.core.archive.ArchiveVerifier;
import vaultsnapshot.core.archive.VerifiedSnapshot;
import vaultsnapshot.core.stream.ProgressInputStream;
import vaultsnapshot.core.tasks.BoundedCall;

/**
 * The snapshot that a command reads: a local file, or one version of an object in S3. Each call of
 * {@link #open} returns the same bytes or fails.
 */
public interface SelectedSnapshot extends AutoCloseable {
  /** Returns the file's path, or {@code s3://BUCKET/KEY}. */
  String location();

  /** Returns the name of the cluster's prefix in the bucket, or of the file. */
  String title();

  long sizeBytes();

  /** Returns the time when the snapshot was taken, or nothing for a damaged file. */
  default Optional<Instant> takenAt() throws InterruptedException {
    try (InputStream in = open(Deadlines.lookUp());
        ArchiveReader archive = new ArchiveReader(in)) {
      return Optional.of(archive.time());
    } catch (IOException damaged) {
      return Optional.empty();
    }
  }

  /** Returns when S3 stored the snapshot, or nothing for a local file. */
  default Optional<Instant> storedAt() throws IOException, InterruptedException {
    return Optional.empty();
  }

  /** Returns the ID of the snapshot's cluster, if the object's metadata contains it. */
  default Optional<String> clusterId() {
    return Optional.empty();
  }

  /**
   * Returns the version of the server that took the snapshot, if the S3 metadata has it. After a
   * downgrade, the snapshot's data still shows the newer version.
   */
  default Optional<String> reportedVersion() {
    return Optional.empty();
  }

  /** Returns the snapshot's cluster, if the S3 object's metadata names one. */
  default Optional<String> cluster() {
    return Optional.empty();
  }

  /** Opens the snapshot. The caller closes the stream. */
  InputStream open(Instant deadline) throws IOException, InterruptedException;

  /**
   * Checks the complete snapshot and passes its entries to {@code onEntry}.
   *
   * @throws vaultsnapshot.core.archive.DamagedArchiveException if it is damaged
   */
  default VerifiedSnapshot verify(CommandContext context, BiConsumer<String, byte[]> onEntry)
      throws IOException, InterruptedException {
    return read(context, "Verifying", archive -> ArchiveVerifier.verify(archive, onEntry));
  }

  /** Reads an archive to its end. */
  @FunctionalInterface
  interface Reader<T> {
    T read(InputStream archive) throws IOException;
  }

  /** Reads the snapshot within the time for a transfer, and shows the progress. */
  default <T> T read(CommandContext context, String stage, Reader<T> reader)
      throws IOException, InterruptedException {
    Instant deadline = Deadlines.transfer();
    try (ProgressLine progress = new ProgressLine(context);
        InputStream stream = open(deadline)) {
      InputStream withProgress =
          new ProgressInputStream(stream, progress.forStage(stage, sizeBytes()));
      return BoundedCall.run(() -> reader.read(withProgress), deadline, () -> endRead(stream));
    }
  }

  private static void endRead(InputStream stream) {
    try {
      stream.close();
    } catch (IOException alreadyBroken) {
      // The read ends anyway.
    }
  }

  @Override
  void close();
}
