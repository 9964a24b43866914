package vaultsnapshot.cli.revert;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.stream.Stream;
import vaultsnapshot.cli.cluster.SafetyBackup;
import vaultsnapshot.cli.cluster.StateDirectory;
import vaultsnapshot.core.catalog.SnapshotName;
import vaultsnapshot.files.AtomicFile;
import vaultsnapshot.files.DiskSync;

/** The private directory with one run's snapshots, its lists of paths, and how to revert it. */
record RunDirectory(Path path) {
  static final String INSTRUCTIONS_FILE_NAME = "revert.txt";

  /** A snapshot must leave this much free, because the disk may also hold a Vault node's data. */
  private static final long RESERVE_BYTES = 100_000_000;

  static RunDirectory create(Path parent, Instant now) throws IOException {
    var ownerOnly =
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"));
    StateDirectory.create(parent);
    String timestamp = SnapshotName.formatTime(now);
    for (int number = 1; true; number++) {
      try {
        Path directory = Files.createDirectory(parent.resolve(timestamp + "-" + number), ownerOnly);
        DiskSync.trySyncDirectory(parent);
        return new RunDirectory(directory);
      } catch (FileAlreadyExistsException nameInUse) {
        // Another run started in the same second, so try the next number.
      }
    }
  }

  Path beforeSnapshot() {
    return path.resolve("before.snap");
  }

  Path afterSnapshot() {
    return path.resolve("after.snap");
  }

  Path writtenPathsFile() {
    return path.resolve("paths");
  }

  Path plannedPathsFile() {
    return path.resolve("planned.json");
  }

  Path instructionsFile() {
    return path.resolve(INSTRUCTIONS_FILE_NAME);
  }

  void write(Path file, String text) throws IOException {
    AtomicFile.writePrivate(file, text + "\n");
  }

  /**
   * Opens a snapshot's file. Writing fails before the disk is nearly full, and the first snapshot
   * leaves room for the second.
   */
  OutputStream newSnapshotOutput(Path file) throws IOException {
    long availableBytes = Files.getFileStore(path).getUsableSpace() - RESERVE_BYTES;
    if (Files.notExists(file)) {
      SafetyBackup.createPrivateFile(file);
    }
    long maxBytes = file.equals(beforeSnapshot()) ? availableBytes / 2 : availableBytes;
    return limitSize(Files.newOutputStream(file), maxBytes);
  }

  /** Counts only writes of arrays. Single bytes bypass the limit. */
  static OutputStream limitSize(OutputStream file, long maxBytes) {
    return new FilterOutputStream(file) {
      private long written;

      @Override
      public void write(byte[] bytes, int offset, int length) throws IOException {
        written += length;
        if (written > maxBytes) {
          throw new IOException("The snapshots would nearly fill the disk");
        }
        out.write(bytes, offset, length);
      }
    };
  }

  long sizeBytes() {
    return Stream.of(
            beforeSnapshot(),
            afterSnapshot(),
            writtenPathsFile(),
            plannedPathsFile(),
            instructionsFile())
        .mapToLong(file -> file.toFile().length())
        .sum();
  }

  /** Ignores failures. A run whose first snapshot failed, or that wrote nothing, has no second. */
  void delete() {
    Stream.of(beforeSnapshot(), writtenPathsFile(), plannedPathsFile(), instructionsFile(), path)
        .forEach(file -> file.toFile().delete());
  }
}
