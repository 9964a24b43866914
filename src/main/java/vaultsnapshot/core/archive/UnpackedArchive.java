package vaultsnapshot.core.archive;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import vaultsnapshot.core.stream.BulkReadInputStream;
import vaultsnapshot.core.stream.StagedFile;

/**
 * A verified snapshot whose {@code state.bin} is unpacked in a temporary file. The archive is read
 * only once. Later passes over the entries need no decompression or hashing, and use a sparse index
 * to seek to the storage keys that they want.
 */
public final class UnpackedArchive {
  /** The minimum distance in {@code state.bin} between two entries of the sparse index. */
  private static final int INDEX_STEP_BYTES = 256 << 10;

  private final StagedFile state;
  private final NavigableMap<byte[], Long> index = new TreeMap<>(Arrays::compareUnsigned);
  private final String metaJson;
  private final Instant time;
  private final long sizeBytes;
  private final long raftIndex;
  private final byte[] sums;
  private final byte[] sealedSums;
  private final List<String> unknownContent;
  private long nextIndexed;

  /**
   * Reads, verifies and unpacks an archive. Doesn't close the stream.
   *
   * @param state an empty file that receives {@code state.bin}. The caller closes it after the last
   *     pass
   * @throws DamagedArchiveException if the archive is damaged
   */
  public UnpackedArchive(InputStream archive, StagedFile state) throws IOException {
    this.state = state;
    try (ArchiveReader reader = new ArchiveReader(new CompressedBytes(archive, (_, _) -> {}));
        StreamHash hash = new StreamHash(Cores.SEVERAL, state)) {
      sizeBytes = reader.meta().stateSizeBytes();
      raftIndex = reader.meta().index();
      state.requireSpace(sizeBytes);
      reader.hashStateWith(hash);
      reader.countEntries(ArchiveVerifier.SHOWN_BYTES, this::addToIndex);
      unknownContent = ArchiveVerifier.verifyEnd(reader, _ -> {});
      metaJson = reader.metaJson();
      time = reader.time();
      sums = reader.readSums();
      sealedSums = reader.readSealedSums();
    }
  }

  private void addToIndex(EntryStart entry, long offset, long entryBytes) throws IOException {
    EntryLimit.require(entryBytes);
    // An entry without a value may have a truncated storage key. Don't index it: the key would sort
    // too early, and make readers skip too far.
    if (offset >= nextIndexed && entry.value().length > 0) {
      index.putIfAbsent(entry.key(), offset);
      nextIndexed = offset + INDEX_STEP_BYTES;
    }
  }

  /**
   * Returns the snapshot's Raft index. The snapshot contains every write up to this index, and
   * possibly later writes.
   */
  public long raftIndex() {
    return raftIndex;
  }

  /** Returns the size of the unpacked {@code state.bin}. */
  public long sizeBytes() {
    return sizeBytes;
  }

  /**
   * Begins a pass over the storage entries. Several passes can run at the same time.
   *
   * @param onPosition receives the pass's current offset in {@code state.bin}
   */
  public Pass open(LongConsumer onPosition, Runnable onClose) {
    return new Pass(onPosition, onClose);
  }

  /**
   * One pass over the entries of the unpacked archive. Use only its {@link ArchiveContent} methods.
   * It extends {@code InputStream} only so that it can be passed where an archive stream is
   * expected, and fails if it is read as bytes.
   */
  public final class Pass extends BulkReadInputStream implements ArchiveContent {
    private final LongConsumer onPosition;
    private final Runnable onClose;
    private InputStream in = from(0);
    private long position;
    private long nextReport;

    private Pass(LongConsumer onPosition, Runnable onClose) {
      this.onPosition = onPosition;
      this.onClose = onClose;
      onPosition.accept(0);
    }

    private InputStream from(long offset) {
      return new BufferedInputStream(state.openAt(offset), 64 << 10);
    }

    @Override
    public Optional<byte[]> readEntry() throws IOException {
      if (position == sizeBytes) {
        return Optional.empty();
      }
      // Decode the entry's varint length without checks. The lengths were verified during
      // unpacking, and nobody else can write to the file.
      int length = 0;
      for (int shift = 0, next = 0x80; next >= 0x80; shift += 7, position++) {
        next = in.read();
        length |= (int) ((next & 0x7fL) << shift);
      }
      byte[] entry = new byte[length];
      if (in.readNBytes(entry, 0, length) < length) {
        throw new IOException(
            "The temporary copy of the snapshot on this machine is incomplete. Run the command again");
      }
      position += length;
      if (position >= nextReport) {
        onPosition.accept(position);
        nextReport = position + INDEX_STEP_BYTES;
      }
      return Optional.of(entry);
    }

    @Override
    public void skipTowards(byte[] key) {
      Map.Entry<byte[], Long> before = index.lowerEntry(key);
      if (before != null && before.getValue() > position) {
        position = before.getValue();
        in = from(position);
      }
    }

    /**
     * Returns descriptions of content that this program doesn't recognize, as in {@link
     * VerifiedSnapshot#unknownContent}.
     */
    public List<String> unknownContent() {
      return unknownContent;
    }

    @Override
    public String metaJson() {
      return metaJson;
    }

    @Override
    public Instant time() {
      return time;
    }

    @Override
    public byte[] readSums() {
      return sums.clone();
    }

    @Override
    public byte[] readSealedSums() {
      return sealedSums.clone();
    }

    @Override
    public int read(byte[] buffer, int offset, int length) {
      throw new UnsupportedOperationException(
          "Internal error: vault-snapshot tried to read an unpacked snapshot as raw bytes");
    }

    @Override
    public void close() {
      onClose.run();
    }
  }
}
