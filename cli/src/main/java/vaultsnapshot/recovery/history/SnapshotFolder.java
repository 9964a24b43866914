package vaultsnapshot.recovery.history;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import vaultsnapshot.recovery.foreign.FileStart;

/** The storage of a history. */
public sealed interface SnapshotFolder extends AutoCloseable permits BucketFolder, LocalFolder {
  /** The most names that a history may have, which limits its memory and requests. */
  int MAX_NAMES = 50_000;

  /**
   * A name in a listing.
   *
   * @param name the path relative to the folder. That of a subfolder ends with a slash
   */
  record Listed(String name, Instant storedAt, long sizeBytes, boolean isSkippedFolder) {
    Listed(String name, Instant storedAt, long sizeBytes) {
      this(name, storedAt, sizeBytes, false);
    }

    static Listed skippedFolder(String name) {
      return new Listed(name, Instant.EPOCH, 0, true);
    }
  }

  /** The result of reading a file's first bytes. */
  sealed interface Probe {}

  /**
   * The file's start was read.
   *
   * @param version identifies the bytes that were read, because a job may overwrite the file
   */
  record Read(FileStart start, String version) implements Probe {}

  record Refused(HistoryFile.State state, String reason) implements Probe {}

  /** The file was deleted after the listing, as jobs do with their oldest snapshots. */
  record Deleted() implements Probe {}

  /**
   * Lists the folder, and stops soon after {@link #MAX_NAMES}. A skipped subfolder counts as one
   * name.
   */
  List<Listed> list(Subfolders subfolders) throws IOException, InterruptedException;

  /** Reads a file's first bytes. Several threads may call this at once. */
  Probe probe(Listed file) throws IOException, InterruptedException;

  /**
   * Returns the latest time at which the snapshot in a file can have been taken, if all clocks
   * agree.
   */
  Instant latestTime(Listed file);

  @Override
  void close();
}
