package vaultsnapshot.core.archive;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Reads a snapshot archive sequentially, with constant memory.
 *
 * <p>The archive is a gzipped tar of {@code meta.json}, {@code state.bin}, {@code SHA256SUMS} and
 * {@code SHA256SUMS.sealed}, in this order. Unknown members are skipped, because a later Vault may
 * add some.
 *
 * <p>Read in the same order: the entries, {@link #readSums}, then {@link #readSealedSums}. To
 * verify the archive, continue with {@link #finishTar} and {@link #finishGzip}.
 */
public final class ArchiveReader implements ArchiveCursor {
  static final String META_FILE = "meta.json";
  static final String STATE_FILE = "state.bin";
  static final String SUMS_FILE = "SHA256SUMS";

  /** The archive member that contains SHA256SUMS, encrypted with the cluster's seal. */
  static final String SEALED_SUMS_FILE = "SHA256SUMS.sealed";

  private final GzipReader gzip;
  private final TarReader tar;
  private final String metaJson;
  private final SnapshotMeta meta;
  private final Instant takenAt;
  private final TarMemberReader state;
  private Closeable streamToClose = () -> {};
  private long entryCount;
  private byte @Nullable [] sums;
  private byte @Nullable [] sealedSums;

  /**
   * What a scan found. The size reveals a mass deletion, the hash a restore, and the check an
   * unknown kind of seal.
   */
  record EntrySummary(
      long entryCount,
      LongLivedSize longLivedSize,
      Optional<String> leaderSha256,
      SealLayoutCheck sealLayoutCheck) {}

  /** Opens an archive without verifying checksums. Never closes the stream. */
  public ArchiveReader(InputStream archive) throws IOException {
    this(new CompressedInput(archive, /* onBytes= */ (_, _) -> {}));
    state.disableHashing();
  }

  /** Like the public constructor, but closing the reader closes the stream. */
  public static ArchiveReader openOwning(InputStream archive) throws IOException {
    ArchiveReader reader = new ArchiveReader(archive);
    reader.streamToClose = archive;
    return reader;
  }

  /** Opens an archive with hashing, for {@link ArchiveVerifier#unpack}. Never closes the stream. */
  public static ArchiveReader openHashing(InputStream archive) throws IOException {
    return new ArchiveReader(new CompressedInput(archive, /* onBytes= */ (_, _) -> {}));
  }

  /** Reads {@code meta.json}. Hashes all members, for {@link ArchiveVerifier#verifyEnd}. */
  ArchiveReader(CompressedInput compressedInput) throws IOException {
    gzip = GzipReader.open(compressedInput);
    tar = new TarReader(gzip);
    metaJson = new String(tar.readSmallMember(META_FILE), StandardCharsets.UTF_8);
    meta = SnapshotMeta.parse(metaJson);
    takenAt = tar.lastMemberTime();
    state = tar.open(STATE_FILE);
    if (state.sizeBytes() != meta.stateSizeBytes()) {
      throw new DamagedArchiveException(
          "state.bin has %d bytes, but meta.json says %d"
              .formatted(state.sizeBytes(), meta.stateSizeBytes()));
    }
  }

  @Override
  public String metaJson() {
    return metaJson;
  }

  public SnapshotMeta meta() {
    return meta;
  }

  @Override
  public Instant takenAt() {
    return takenAt;
  }

  @Override
  public Optional<byte[]> readEntry() throws IOException {
    int length = EntrySizeLimit.requireWithinLimit(readNextEntryLength());
    return length == 0 ? Optional.empty() : Optional.of(state.read(length));
  }

  /** The caller closes the hasher. Call this before reading any entry. */
  void setStateHasher(StreamHasher hasher) {
    state.setHasher(hasher);
  }

  /**
   * Passes the first {@code maxHeadBytes} of each entry to {@code onEntry}, and returns what it has
   * learned about {@code state.bin}. Use it instead of {@link #readEntry}, not after it.
   */
  EntrySummary scanEntries(int maxHeadBytes, EntryHead.Receiver onEntry) throws IOException {
    EntryHead entry = new EntryHead(maxHeadBytes);
    SealLayoutCheck sealLayoutCheck = new SealLayoutCheck();
    LeaderHash leaderHash = new LeaderHash();
    long longLivedEntries = 0;
    long longLivedBytes = 0;
    while (state.remaining() > 0) {
      long offset = state.sizeBytes() - state.remaining();
      long length = readNextEntryLength();
      int headBytes = entry.read(state, length);
      if (!entry.isShortLived()) {
        longLivedEntries++;
        longLivedBytes += length;
      }
      sealLayoutCheck.add(entry);
      leaderHash.add(entry);
      onEntry.accept(entry, offset, length);
      state.skip(length - headBytes);
    }
    return new EntrySummary(
        entryCount,
        new LongLivedSize(longLivedEntries, longLivedBytes),
        leaderHash.finish(),
        sealLayoutCheck);
  }

  @Override
  public byte[] readSums() throws IOException {
    if (sums == null) {
      tar.finishMember(state, STATE_FILE);
      sums = tar.readSmallMember(SUMS_FILE);
    }
    return sums;
  }

  @Override
  public byte[] readSealedSums() throws IOException {
    if (sealedSums == null) {
      sealedSums = tar.readSmallMember(SEALED_SUMS_FILE);
    }
    return sealedSums;
  }

  /** Reads the tar archive to its end, and returns the reader, which has all members' hashes. */
  TarReader finishTar() throws IOException {
    tar.finish();
    return tar;
  }

  /** Checks the gzip trailer, and that nothing follows it. */
  void finishGzip() throws IOException {
    gzip.finish();
  }

  /** Returns the length of the next entry, or 0 at the end of {@code state.bin}. */
  private long readNextEntryLength() throws IOException {
    if (state.remaining() == 0) {
      return 0;
    }
    long length = readVarint();
    if (length < 1 || length > state.remaining()) {
      throw new DamagedArchiveException(
          "its Vault data is corrupt (entry %d of state.bin has an invalid length: %s bytes, with %d bytes left)"
              .formatted(entryCount, Long.toUnsignedString(length), state.remaining()));
    }
    entryCount++;
    return length;
  }

  /** Reads a varint: 7 bits per byte, lowest first, with the high bit set if more follow. */
  private long readVarint() throws IOException {
    long length = 0;
    for (int shift = 0; shift < Long.SIZE && state.remaining() > 0; shift += 7) {
      int nextByte = state.read();
      length |= (long) (nextByte & 0x7f) << shift;
      if (nextByte < 0x80) {
        return length;
      }
    }
    throw new DamagedArchiveException(
        "its Vault data (state.bin) has a truncated or corrupt entry");
  }

  @Override
  public void close() throws IOException {
    gzip.close();
    streamToClose.close();
  }
}
