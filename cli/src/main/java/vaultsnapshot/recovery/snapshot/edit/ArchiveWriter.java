package vaultsnapshot.recovery.snapshot.edit;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.HexFormat;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;
import vaultsnapshot.core.archive.Sha256;

/** Writes a snapshot archive with the same tar members that Vault and OpenBao write. */
public final class ArchiveWriter {
  private static final int BLOCK_BYTES = 512;

  /** The largest file size that fits in a tar header as octal digits. */
  private static final long MAX_OCTAL_SIZE = 0_77777777777L;

  private ArchiveWriter() {}

  @FunctionalInterface
  public interface MemberWriter {
    void writeTo(OutputStream out) throws IOException;
  }

  /** Encrypts data with the seal of the cluster that the archive will be restored into. */
  @FunctionalInterface
  public interface Sealer {
    byte[] encrypt(byte[] content) throws IOException;
  }

  /**
   * Writes an archive and leaves {@code out} open.
   *
   * @param takenAt when the snapshot was taken, which readers get from the tar headers
   * @param metaJson the text of meta.json, whose Size must be {@code stateSize}
   * @param sealer encrypts the text of SHA256SUMS
   */
  public static void write(
      OutputStream out,
      Instant takenAt,
      String metaJson,
      long stateSize,
      MemberWriter state,
      Sealer sealer)
      throws IOException {
    // Turn compression off: most entries are encrypted, so compressing them would only take time.
    GZIPOutputStream gzip =
        new GZIPOutputStream(out, 1 << 16) {
          {
            def.setLevel(Deflater.NO_COMPRESSION);
          }
        };

    byte[] metaBytes = metaJson.getBytes(StandardCharsets.UTF_8);
    String metaHash =
        writeMember(
            gzip, takenAt, "meta.json", metaBytes.length, member -> member.write(metaBytes));
    String stateHash = writeMember(gzip, takenAt, "state.bin", stateSize, state);
    byte[] sums =
        (metaHash + "  meta.json\n" + stateHash + "  state.bin\n")
            .getBytes(StandardCharsets.US_ASCII);
    byte[] sealedSums = sealer.encrypt(sums);
    writeMember(gzip, takenAt, "SHA256SUMS", sums.length, member -> member.write(sums));
    writeMember(
        gzip, takenAt, "SHA256SUMS.sealed", sealedSums.length, member -> member.write(sealedSums));
    gzip.write(new byte[2 * BLOCK_BYTES]); // Two empty blocks end a tar archive.
    gzip.finish();
  }

  /** Writes one file to the tar archive, and returns the SHA-256 of its content. */
  private static String writeMember(
      OutputStream out, Instant time, String name, long sizeBytes, MemberWriter content)
      throws IOException {
    out.write(header(name, sizeBytes, time));
    MessageDigest sha256 = Sha256.newDigest();
    // Buffer the writes, because entries are small, and each write to the digest and to gzip calls
    // native code.
    OutputStream buffered = new BufferedOutputStream(new DigestOutputStream(out, sha256), 1 << 16);
    content.writeTo(buffered);
    buffered.flush();
    out.write(new byte[(int) (-sizeBytes & (BLOCK_BYTES - 1))]); // Pad to a whole block.
    return HexFormat.of().formatHex(sha256.digest());
  }

  private static byte[] header(String name, long sizeBytes, Instant time) {
    ByteBuffer header = ByteBuffer.allocate(BLOCK_BYTES);
    put(header, 0, name);
    put(header, 100, "0000600\0"); // mode
    put(header, 108, "0000000\0"); // uid
    put(header, 116, "0000000\0"); // gid
    if (sizeBytes <= MAX_OCTAL_SIZE) {
      put(header, 124, "%011o\0".formatted(sizeBytes));
    } else {
      // The high bit marks a binary (base-256) size.
      header.put(124, (byte) 0x80).putLong(128, sizeBytes);
    }
    put(header, 136, "%011o\0".formatted(time.getEpochSecond()));
    put(header, 148, "        "); // The checksum counts as spaces while it is computed.
    put(header, 156, "0"); // regular file
    put(header, 257, "ustar\00000"); // magic, NUL, version 00
    int checksum = 0;
    for (byte value : header.array()) {
      checksum += value & 0xff;
    }
    put(header, 148, "%06o\0 ".formatted(checksum));
    return header.array();
  }

  private static void put(ByteBuffer header, int offset, String text) {
    header.put(offset, text.getBytes(StandardCharsets.US_ASCII));
  }
}
