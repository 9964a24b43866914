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
public final class ArchiveReader implements ArchiveContent {
  static final String META_FILE = "meta.json";
  static final String STATE_FILE = "state.bin";
  static final String SUMS_FILE = "SHA256SUMS";

  /** The archive member that contains SHA256SUMS, encrypted with the cluster's seal. */
  static final String SEALED_SUMS_FILE = "SHA256SUMS.sealed";

  private final GzipContent gzipContent;
  private final TarReader tarReader;
  private final String metaJson;
  private final SnapshotMeta meta;
  private final Instant time;
  private final MemberContent stateContent;
  private Closeable ownedStream = () -> {};
  private long entryCount;
  private byte @Nullable [] sums;
  private byte @Nullable [] sealedSums;

  record Scan(long entryCount, LongLivedSize longLivedSize, SealLayout sealLayout) {}

  /** Opens an archive without verifying checksums. Never closes the stream. */
  public ArchiveReader(InputStream archive) throws IOException {
    this(new CompressedBytes(archive, /* onBytes= */ (_, _) -> {}));
    stateContent.disableHashing();
  }

  /** Like the public constructor, but closing the reader closes the stream. */
  public static ArchiveReader openUnverified(InputStream archive) throws IOException {
    ArchiveReader reader = new ArchiveReader(archive);
    reader.ownedStream = archive;
    return reader;
  }

  /** Opens an archive with hashing, for {@link ArchiveVerifier#unpack}. Never closes the stream. */
  public static ArchiveReader openForUnpacking(InputStream archive) throws IOException {
    return new ArchiveReader(new CompressedBytes(archive, /* onBytes= */ (_, _) -> {}));
  }

  /** Reads {@code meta.json}. Hashes all members, for {@link ArchiveVerifier#verifyEnd}. */
  ArchiveReader(CompressedBytes compressedBytes) throws IOException {
    gzipContent = GzipContent.open(compressedBytes);
    tarReader = new TarReader(gzipContent);
    metaJson = new String(tarReader.readSmallMember(META_FILE), StandardCharsets.UTF_8);
    meta = SnapshotMeta.parse(metaJson);
    time = tarReader.lastMemberTime();
    stateContent = tarReader.open(STATE_FILE);
    if (stateContent.sizeBytes() != meta.stateSizeBytes()) {
      throw new DamagedArchiveException(
          "state.bin has %d bytes, but meta.json says %d"
              .formatted(stateContent.sizeBytes(), meta.stateSizeBytes()));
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
  public Instant time() {
    return time;
  }

  @Override
  public Optional<byte[]> readEntry() throws IOException {
    int length = EntryLimit.requireWithinLimit(readNextEntryLength());
    return length == 0 ? Optional.empty() : Optional.of(stateContent.read(length));
  }

  /** Sets the hash of {@code state.bin}, which the caller closes. Call it before any entry. */
  void hashStateWith(StreamHash hash) {
    stateContent.hashWith(hash);
  }

  /**
   * Passes the first {@code maxHeadBytes} of each entry to {@code onEntry}, and returns what it has
   * learned about {@code state.bin}. Use it instead of {@link #readEntry}, not after it.
   */
  Scan scanEntries(int maxHeadBytes, EntryHead.Receiver onEntry) throws IOException {
    EntryHead entry = new EntryHead(maxHeadBytes);
    SealLayout sealLayout = new SealLayout();
    long longLivedEntries = 0;
    long longLivedBytes = 0;
    while (stateContent.remaining() > 0) {
      long offset = stateContent.sizeBytes() - stateContent.remaining();
      long length = readNextEntryLength();
      int headBytes = entry.read(stateContent, length);
      if (!entry.isShortLived()) {
        longLivedEntries++;
        longLivedBytes += length;
      }
      sealLayout.add(entry);
      onEntry.accept(entry, offset, length);
      stateContent.skip(length - headBytes);
    }
    return new Scan(entryCount, new LongLivedSize(longLivedEntries, longLivedBytes), sealLayout);
  }

  @Override
  public byte[] readSums() throws IOException {
    if (sums == null) {
      tarReader.finishMember(stateContent, STATE_FILE);
      sums = tarReader.readSmallMember(SUMS_FILE);
    }
    return sums;
  }

  @Override
  public byte[] readSealedSums() throws IOException {
    if (sealedSums == null) {
      sealedSums = tarReader.readSmallMember(SEALED_SUMS_FILE);
    }
    return sealedSums;
  }

  /** Reads the tar archive to its end, and returns the reader, which has all members' hashes. */
  TarReader finishTar() throws IOException {
    tarReader.finish();
    return tarReader;
  }

  /** Checks the gzip trailer, and that nothing follows it. */
  void finishGzip() throws IOException {
    gzipContent.finish();
  }

  /** Returns the length of the next entry, or 0 at the end of {@code state.bin}. */
  private long readNextEntryLength() throws IOException {
    if (stateContent.remaining() == 0) {
      return 0;
    }
    long length = readVarint();
    if (length < 1 || length > stateContent.remaining()) {
      throw new DamagedArchiveException(
          "its Vault data is corrupt (entry %d of state.bin has an invalid length: %s bytes, with %d bytes left)"
              .formatted(entryCount, Long.toUnsignedString(length), stateContent.remaining()));
    }
    entryCount++;
    return length;
  }

  /** Reads a varint: 7 bits per byte, lowest first, with the high bit set if more follow. */
  private long readVarint() throws IOException {
    long length = 0;
    for (int shift = 0; shift < Long.SIZE && stateContent.remaining() > 0; shift += 7) {
      int nextByte = stateContent.read();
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
    gzipContent.close();
    ownedStream.close();
  }
}
