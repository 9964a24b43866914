package vaultsnapshot.recovery.inspect.usage;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import vaultsnapshot.core.stream.TempFile;

/**
 * Remembers the parent path of each KV v2 secret version until the version's data entry is read.
 * That entry's storage key contains only a hash, and sorts after the metadata of all secrets.
 *
 * <p>There can be many millions of versions, so they are sorted by hash in batches and written to a
 * temporary file. The file contains only hashes and numbers, and no secret names. The data entries
 * arrive in hash order too, so each batch is read only once.
 */
final class KvVersionIndex {
  private static final int BATCH_SIZE = 32_768;
  private static final int VERSION_BYTES = Long.BYTES + Integer.BYTES;

  /** How many secret versions are read ahead into memory from each batch in the temporary file. */
  private static final int READ_AHEAD_VERSIONS = 256;

  private final TempFile file;
  private final List<Version> unsorted = new ArrayList<>();
  private final Queue<Batch> batches =
      new PriorityQueue<>((one, other) -> Long.compareUnsigned(one.hash, other.hash));

  private record Version(long hash, int parentId) {}

  /** Takes an empty temporary file, which the caller closes. */
  KvVersionIndex(TempFile file) {
    this.file = file;
  }

  /** Forgets all secret versions. Call this before adding those of the next engine. */
  void clear() throws IOException {
    unsorted.clear();
    batches.clear();
    file.clear();
  }

  void add(long hash, int parentId) throws IOException {
    unsorted.add(new Version(hash, parentId));
    if (unsorted.size() == BATCH_SIZE) {
      writeBatch();
    }
  }

  /**
   * Returns the number that was added for a version's hash, which identifies the secret's parent
   * path. Add all versions first, then query in ascending hash order.
   */
  Optional<Integer> find(long hash) throws IOException {
    if (!unsorted.isEmpty()) {
      writeBatch();
    }
    while (!batches.isEmpty() && Long.compareUnsigned(batches.element().hash, hash) < 0) {
      advance(batches.remove());
    }
    return !batches.isEmpty() && batches.element().hash == hash
        ? Optional.of(batches.element().parentId)
        : Optional.empty();
  }

  private void writeBatch() throws IOException {
    unsorted.sort((one, other) -> Long.compareUnsigned(one.hash(), other.hash()));
    ByteBuffer bytes = ByteBuffer.allocate(unsorted.size() * VERSION_BYTES);
    unsorted.forEach(version -> bytes.putLong(version.hash()).putInt(version.parentId()));
    InputStream batchStream = file.openAt(file.sizeBytes());
    file.write(bytes.array());
    advance(new Batch(batchStream, unsorted.size()));
    unsorted.clear();
  }

  /** Reads a batch's next version, and queues the batch again unless it had none left. */
  private void advance(Batch batch) throws IOException {
    if (batch.unreadCount > 0) {
      batch.unreadCount--;
      batch.hash = batch.in.readLong();
      batch.parentId = batch.in.readInt();
      batches.add(batch);
    }
  }

  /** A sorted batch in the temporary file, and the version that was last read from it. */
  private static final class Batch {
    private final DataInputStream in;
    private int unreadCount;
    private long hash;
    private int parentId;

    Batch(InputStream bytes, int versionCount) {
      in = new DataInputStream(new BufferedInputStream(bytes, READ_AHEAD_VERSIONS * VERSION_BYTES));
      unreadCount = versionCount;
    }
  }
}
