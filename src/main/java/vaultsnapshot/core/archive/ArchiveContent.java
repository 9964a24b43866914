package vaultsnapshot.core.archive;

import java.io.Closeable;
import java.io.IOException;
import java.time.Instant;
import java.util.Optional;

/** The content of a snapshot, which is read in its order. */
public interface ArchiveContent extends Closeable {
  /** Returns the text of {@code meta.json}. */
  String metaJson();

  /** Returns when the server began to write the archive, rounded to seconds. */
  Instant time();

  /**
   * Returns the next entry of the database, or nothing after the last one.
   *
   * @throws IOException also if it has more than {@link EntryLimit#MAX_BYTES}
   */
  Optional<byte[]> readEntry() throws IOException;

  /** Leaves out as many entries whose keys stand before {@code key} as it can without reading. */
  default void skipTowards(byte[] key) {}

  /** Returns the content of {@code SHA256SUMS}. Read all entries first. */
  byte[] readSums() throws IOException;

  /** Returns the encrypted copy of {@code SHA256SUMS}, which follows it. */
  byte[] readSealedSums() throws IOException;
}
