package vaultsnapshot.support.snapshots;

import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.attribute.FileTime;
import java.security.MessageDigest;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.apache.commons.io.output.CloseShieldOutputStream;
import vaultsnapshot.core.archive.Sha256;
import vaultsnapshot.support.Unchecked;

/** Valid snapshots of any size, in the format of OpenBao 2.7. */
public final class SyntheticSnapshot {
  /** By default, Raft storage accepts entries of up to 1 MiB. */
  private static final int MAX_VALUE_BYTES = 900_000;

  private static final int BUFFER_BYTES = 1 << 16;

  private SyntheticSnapshot() {}

  /**
   * Returns a snapshot of at least {@code sizeBytes} bytes.
   *
   * @param index the Raft index in {@code meta.json}
   */
  public static byte[] ofAtLeast(long sizeBytes, long index) {
    return ofEntries(sizeBytes, MAX_VALUE_BYTES, index);
  }

  /**
   * Like {@link #ofAtLeast}, with a seal's settings first, so that a search for them ends early.
   */
  public static byte[] withSeal(long sizeBytes, long index) {
    byte[] settings = "{\"type\":\"shamir\"}".getBytes(StandardCharsets.UTF_8);
    List<byte[]> entries = new ArrayList<>(filling(sizeBytes, MAX_VALUE_BYTES));
    entries.addFirst(entry("core/seal-config".getBytes(StandardCharsets.UTF_8), settings));
    return archiveOf(entries, index);
  }

  /** Returns a snapshot of about 10 kB. */
  public static byte[] small(long index) {
    return ofEntries(1, 10_000, index);
  }

  private static byte[] ofEntries(long sizeBytes, int valueBytes, long index) {
    return archiveOf(filling(sizeBytes, valueBytes), index);
  }

  private static byte[] archiveOf(List<byte[]> entries, long index) {
    ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
    Unchecked.run(() -> write(snapshot, entries, index));
    return snapshot.toByteArray();
  }

  /** Writes a snapshot of at least {@code sizeBytes} bytes, with values of {@code valueBytes}. */
  public static void write(OutputStream out, long sizeBytes, int valueBytes, long index)
      throws IOException {
    write(out, filling(sizeBytes, valueBytes), index);
  }

  private static List<byte[]> filling(long sizeBytes, int valueBytes) {
    byte[] value = new byte[valueBytes];
    new Random(42).nextBytes(value);
    byte[] entry = entry("logical/0f1e2d3c/value".getBytes(StandardCharsets.UTF_8), value);
    long entries = Math.ceilDiv(sizeBytes, (long) entry.length);
    return Collections.nCopies(Math.toIntExact(entries), entry);
  }

  /** Writes a snapshot of these results of {@link #entry}. */
  public static void write(OutputStream out, List<byte[]> entries, long index) throws IOException {
    long stateBytes = entries.stream().mapToLong(entry -> entry.length).sum();
    String meta =
        """
        {"Version":1,"ID":"bolt-snapshot","Index":%d,"Term":3,"Peers":null,"Configuration":{"Servers":[]},\
        "ConfigurationIndex":1,"Size":%d}
        """
            .formatted(index, stateBytes);
    TarArchiveOutputStream tar = new TarArchiveOutputStream(uncompressedGzip(out));
    tar.setBigNumberMode(TarArchiveOutputStream.BIGNUMBER_STAR);
    FileTime now = FileTime.from(Instant.now().truncatedTo(ChronoUnit.SECONDS));
    String metaHash = member(tar, now, "meta.json", List.of(meta.getBytes(StandardCharsets.UTF_8)));
    String stateHash = member(tar, now, "state.bin", entries);
    String sums = metaHash + "  meta.json\n" + stateHash + "  state.bin\n";
    member(tar, now, "SHA256SUMS", List.of(sums.getBytes(StandardCharsets.UTF_8)));
    member(tar, now, "SHA256SUMS.sealed", List.of(new byte[] {1, 2, 3, 4}));
    tar.close();
  }

  /** OpenBao doesn't compress either. Closing the result leaves {@code out} open. */
  private static OutputStream uncompressedGzip(OutputStream out) throws IOException {
    GZIPOutputStream gzip =
        new GZIPOutputStream(CloseShieldOutputStream.wrap(out), BUFFER_BYTES) {
          {
            def.setLevel(Deflater.NO_COMPRESSION);
          }
        };
    return new BufferedOutputStream(gzip, BUFFER_BYTES);
  }

  /** Adds a file that consists of these parts, and returns its SHA-256. */
  private static String member(
      TarArchiveOutputStream tar, FileTime time, String name, List<byte[]> parts)
      throws IOException {
    TarArchiveEntry header = new TarArchiveEntry(name);
    header.setMode(0600);
    header.setModTime(time);
    header.setSize(parts.stream().mapToLong(part -> part.length).sum());
    tar.putArchiveEntry(header);
    MessageDigest sha256 = Sha256.newDigest();
    for (byte[] part : parts) {
      tar.write(part);
      sha256.update(part);
    }
    tar.closeArchiveEntry();
    return HexFormat.of().formatHex(sha256.digest());
  }

  /** Returns the content of {@code state.bin} for these storage keys and values. */
  public static byte[] state(Map<String, byte[]> entries) {
    ByteArrayOutputStream state = new ByteArrayOutputStream();
    entries.forEach(
        (key, value) -> state.writeBytes(entry(key.getBytes(StandardCharsets.UTF_8), value)));
    return state.toByteArray();
  }

  /** Returns the length and the Protobuf message {@code StorageEntry{1: Key, 2: Value}}. */
  public static byte[] entry(byte[] key, byte[] value) {
    ByteArrayOutputStream message = new ByteArrayOutputStream();
    field(message, 1, key);
    field(message, 2, value);
    ByteArrayOutputStream framed = new ByteArrayOutputStream();
    varint(framed, message.size());
    framed.writeBytes(message.toByteArray());
    return framed.toByteArray();
  }

  /** Writes a Protobuf field with a length. */
  public static void field(ByteArrayOutputStream out, int number, byte[] content) {
    varint(out, (number << 3) | 2);
    varint(out, content.length);
    out.writeBytes(content);
  }

  private static void varint(ByteArrayOutputStream out, int value) {
    int remaining = value;
    for (; remaining > 0x7f; remaining >>>= 7) {
      out.write((remaining & 0x7f) | 0x80);
    }
    out.write(remaining);
  }
}
