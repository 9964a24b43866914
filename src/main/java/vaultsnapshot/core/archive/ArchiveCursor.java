package vaultsnapshot.core.archive;

import java.io.Closeable;
import java.io.IOException;
import java.time.Instant;
import java.util.Optional;

/** Sequential access to the content of a snapshot archive. */
public interface ArchiveCursor extends Closeable {
  String metaJson();

  /** Returns when the server began to write the archive, rounded to seconds. */
  Instant takenAt();

  /**
   * Returns the next storage entry in {@code state.bin}, or nothing after the last entry.
   *
   * @throws IOException if reading fails, or the entry is larger than {@link
   *     EntrySizeLimit#MAX_BYTES}
   */
  Optional<byte[]> readEntry() throws IOException;

  /**
   * Skips entries whose storage keys sort before {@code key}, as far as that is possible without
   * reading them. The next entry can therefore still have an earlier key.
   */
  default void skipTowards(byte[] key) {}

  /**
   * Advances both archives past their next entries, for as long as those have the same storage keys
   * and values. This is only an optimization: it may stop before the first difference.
   */
  default void skipIdenticalEntries(ArchiveCursor other) throws IOException {}

  /**
   * Hands about half of the entries to a new reader, which another thread can use. Returns nothing
   * if this reader keeps all entries. Call it at most once, before the first read.
   */
  default Optional<ArchiveCursor> splitOffHalf() {
    return Optional.empty();
  }

  /** Returns the content of {@code SHA256SUMS}. Read all entries first. */
  byte[] readSums() throws IOException;

  /** Returns {@code SHA256SUMS.sealed}, the encrypted sums. Call {@code readSums} first. */
  byte[] readSealedSums() throws IOException;
}
