package vaultsnapshot.core.archive;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Optional;
import java.util.function.BiConsumer;

/**
 * Reads a snapshot archive in its order, with constant memory.
 *
 * <p>The archive is a gzipped tar of {@code meta.json}, {@code state.bin}, {@code SHA256SUMS} and
 * {@code SHA256SUMS.sealed}, in this order. Unknown members are skipped, because a later Vault may
 * add some.
 */
public final class ArchiveReader implements AutoCloseable {
  static final String META = "meta.json";
  static final String STATE = "state.bin";
  static final String SUMS = "SHA256SUMS";

  /** SHA256SUMS encrypted with the cluster's seal. */
  static final String SEALED_SUMS = "SHA256SUMS.sealed";

  /** The rest of longer entries isn't shown, so that memory use stays constant. */
  private static final int MAX_SHOWN_BYTES = 4 << 10;

  private final GzipContent content;
  private final TarReader members;
  private final String metaJson;
  private final SnapshotMeta meta;
  private final Instant time;
  private final MemberContent state;
  private long entries;
  private LastingData lasting = new LastingData(0, 0);

  /** Reads {@code meta.json}. Never closes the stream. */
  public ArchiveReader(InputStream archive) throws IOException {
    this(new CompressedBytes(archive));
  }

  ArchiveReader(CompressedBytes compressed) throws IOException {
    content = GzipContent.open(compressed);
    members = new TarReader(content);
    metaJson = new String(members.readSmall(META), StandardCharsets.UTF_8);
    meta = SnapshotMeta.parse(metaJson);
    time = members.time();
    state = members.open(STATE);
    if (state.sizeBytes() != meta.stateSizeBytes()) {
      throw new DamagedArchiveException(
          "state.bin has %d bytes, but meta.json says %d"
              .formatted(state.sizeBytes(), meta.stateSizeBytes()));
    }
  }

  /** Returns the text of {@code meta.json}. */
  public String metaJson() {
    return metaJson;
  }

  SnapshotMeta meta() {
    return meta;
  }

  /** Returns when the server began to write the archive, rounded to seconds. */
  public Instant time() {
    return time;
  }

  /** Returns the next entry of the database, or nothing after the last one. */
  public Optional<byte[]> readEntry() throws IOException {
    int length = Math.toIntExact(nextEntry());
    return length == 0 ? Optional.empty() : Optional.of(state.read(length));
  }

  /**
   * Reads the remaining entries and returns the number of all entries.
   *
   * @param onEntry receives the key and value of each entry, cut off after 4 KiB
   */
  long countEntries(Optional<BiConsumer<String, byte[]>> onEntry) throws IOException {
    for (long length = nextEntry(); length > 0; length = nextEntry()) {
      int shown =
          (int) Math.min(length, onEntry.isPresent() ? MAX_SHOWN_BYTES : LastingData.START_BYTES);
      ByteBuffer entry = ByteBuffer.wrap(state.read(shown));
      String key = new String(readField(entry), StandardCharsets.UTF_8);
      lasting = lasting.plus(key, length);
      onEntry.ifPresent(receiver -> receiver.accept(key, readField(entry)));
      state.skip(length - shown);
    }
    return entries;
  }

  /** Call {@link #countEntries} first. */
  LastingData lasting() {
    return lasting;
  }

  /**
   * Reads a field of the Protobuf message {@code StorageEntry{1: key, 2: value}}. It is shorter if
   * the entry is cut off or damaged.
   */
  private static byte[] readField(ByteBuffer entry) {
    if (entry.hasRemaining()) {
      entry.get(); // The field's number and type.
    }
    long length = 0;
    byte next = -1;
    for (int shift = 0; next < 0 && entry.hasRemaining(); shift += 7) {
      next = entry.get();
      length |= (long) (next & 0x7f) << shift;
    }
    byte[] field = new byte[Math.clamp(length, 0, entry.remaining())];
    entry.get(field);
    return field;
  }

  /** Returns the content of {@code SHA256SUMS}. Read all entries first. */
  public byte[] readSums() throws IOException {
    members.close(state, STATE);
    return members.readSmall(SUMS);
  }

  /** Returns the encrypted copy of {@code SHA256SUMS}, which follows it. */
  public byte[] readSealedSums() throws IOException {
    return members.readSmall(SEALED_SUMS);
  }

  /** Reads the tar archive to its end and returns its members. */
  TarReader finishMembers() throws IOException {
    members.finish();
    return members;
  }

  /** Checks the gzip trailer, and that nothing follows it. */
  void finish() throws IOException {
    content.finish();
  }

  /** Returns the length of the next entry, or 0 at the end of {@code state.bin}. */
  private long nextEntry() throws IOException {
    if (state.remaining() == 0) {
      return 0;
    }
    long length = readLength();
    if (length < 1 || length > state.remaining()) {
      throw new DamagedArchiveException(
          "entry %d of state.bin has an invalid length: %s bytes, with %d bytes left"
              .formatted(entries, Long.toUnsignedString(length), state.remaining()));
    }
    entries++;
    return length;
  }

  /** Each byte holds 7 bits, the lowest first. Its highest bit is set if another byte follows. */
  private long readLength() throws IOException {
    long length = 0;
    for (int shift = 0; shift < Long.SIZE && state.remaining() > 0; shift += 7) {
      int next = state.read();
      length |= (long) (next & 0x7f) << shift;
      if (next < 0x80) {
        return length;
      }
    }
    throw new DamagedArchiveException("an entry of state.bin has an incomplete length");
  }

  @Override
  public void close() {
    content.close();
  }
}
