package vaultsnapshot.recovery.snapshot.edit;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.attribute.FileTime;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.HexFormat;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.zip.ZipEncodingHelper;
import vaultsnapshot.core.archive.Sha256;

/** Writes a snapshot archive with the same tar members that Vault and OpenBao write. */
public final class ArchiveWriter {
  private static final int BLOCK_BYTES = 512;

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

  /** Returns a ustar header. {@code TarArchiveOutputStream} would copy the data block by block. */
  private static byte[] header(String name, long sizeBytes, Instant time) throws IOException {
    TarArchiveEntry entry = new TarArchiveEntry(name);
    entry.setMode(0600);
    entry.setSize(sizeBytes);
    entry.setModTime(FileTime.from(time));
    byte[] header = new byte[BLOCK_BYTES];
    // In this mode, a size that is too large for octal digits is written in binary (base-256).
    entry.writeEntryHeader(
        header, ZipEncodingHelper.getZipEncoding(StandardCharsets.US_ASCII), /* starMode= */ true);
    return header;
  }
}
