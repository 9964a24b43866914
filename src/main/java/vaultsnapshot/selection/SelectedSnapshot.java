package vaultsnapshot.selection;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Instant;
import java.util.Optional;
import java.util.function.BiConsumer;
import vaultsnapshot.archive.ArchiveReader;
import vaultsnapshot.archive.ArchiveVerifier;
import vaultsnapshot.archive.VerifiedSnapshot;
import vaultsnapshot.stream.CopyingInputStream;
import vaultsnapshot.stream.ProgressInputStream;
import vaultsnapshot.tasks.BoundedCall;
import vaultsnapshot.terminal.CommandContext;
import vaultsnapshot.terminal.Deadlines;
import vaultsnapshot.terminal.ProgressLine;

/**
 * The snapshot that a command reads: a local file, or one version of an object in S3. Each call of
 * {@link #open} returns the same bytes or fails.
 */
public interface SelectedSnapshot extends AutoCloseable {
  /** Returns the file's path, or {@code s3://BUCKET/KEY}. */
  String location();

  /** Returns the name of its cluster's folder in the bucket, or of the file. */
  String title();

  long sizeBytes();

  /** Returns the time when it was taken, or nothing for a damaged file. */
  default Optional<Instant> takenAt() {
    try (InputStream in = open(Deadlines.lookUp());
        ArchiveReader archive = new ArchiveReader(in)) {
      return Optional.of(archive.time());
    } catch (IOException damaged) {
      return Optional.empty();
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return Optional.empty();
    }
  }

  /** Returns the ID of its cluster, if the object's metadata contains it. */
  default Optional<String> clusterId() {
    return Optional.empty();
  }

  /** Names its cluster, if the object's metadata does. */
  default Optional<String> cluster() {
    return Optional.empty();
  }

  /** Opens the snapshot. The caller closes the stream. */
  InputStream open(Instant deadline) throws IOException, InterruptedException;

  /**
   * Reads and checks the complete snapshot.
   *
   * @throws vaultsnapshot.archive.DamagedArchiveException if it is damaged
   */
  default VerifiedSnapshot verify(CommandContext context) throws IOException, InterruptedException {
    return verify(context, (key, value) -> {});
  }

  /**
   * Checks the snapshot and passes its entries to {@code onEntry}, like {@link ArchiveVerifier}.
   */
  default VerifiedSnapshot verify(CommandContext context, BiConsumer<String, byte[]> onEntry)
      throws IOException, InterruptedException {
    return read(OutputStream.nullOutputStream(), onEntry, "Verifying", context);
  }

  /** Copies the snapshot and verifies it at the same time. */
  default VerifiedSnapshot copyTo(OutputStream copy, String stage, CommandContext context)
      throws IOException, InterruptedException {
    return read(copy, (key, value) -> {}, stage, context);
  }

  private VerifiedSnapshot read(
      OutputStream copy, BiConsumer<String, byte[]> onEntry, String stage, CommandContext context)
      throws IOException, InterruptedException {
    ProgressLine progress = new ProgressLine(context);
    Instant deadline = Deadlines.transfer();
    try (InputStream stream = open(deadline)) {
      InputStream withProgress =
          new ProgressInputStream(stream, progress.forStage(stage, sizeBytes()));
      return BoundedCall.run(
          () -> ArchiveVerifier.verify(new CopyingInputStream(withProgress, copy), onEntry),
          deadline,
          () -> endRead(stream));
    } finally {
      progress.clear();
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
