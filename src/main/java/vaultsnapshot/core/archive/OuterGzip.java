package vaultsnapshot.core.archive;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.zip.GZIPInputStream;
import vaultsnapshot.core.stream.BulkReadInputStream;
import vaultsnapshot.core.stream.Crc32c;

/**
 * Removes a second gzip layer from a snapshot, which is a gzip file itself. Some backup jobs
 * compress it again, even without changing its name. Vault can't restore such a file.
 */
public final class OuterGzip extends BulkReadInputStream {
  /**
   * How many bytes show a file's format: enough for a snapshot's {@code meta.json}, which is under
   * 8 KiB, and the start of the next member.
   */
  public static final int FORMAT_PROBE_BYTES = 16 << 10;

  private final InputStream storedFile;
  private final MessageDigest sha256 = Sha256.newDigest();
  private final Crc32c crc32c = new Crc32c();
  private final CompressedInput compressedInput;
  private final GzipReader gzip;
  private boolean hasEnded;

  private OuterGzip(InputStream storedFile) throws IOException {
    this.storedFile = storedFile;
    this.compressedInput =
        new CompressedInput(
            storedFile,
            (bytes, length) -> {
              sha256.update(bytes, 0, length);
              crc32c.update(bytes, length);
            });
    this.gzip = GzipReader.open(compressedInput);
    gzip.setCurrentPart("the outer gzip layer");
  }

  /**
   * Returns a file's content without its outer layer, if it has one. Reading the result to its end
   * reads all of {@code storedFile}, and closing the result closes that too.
   */
  public static InputStream stripIfPresent(InputStream storedFile) throws IOException {
    try {
      PushbackInputStream file = new PushbackInputStream(storedFile, FORMAT_PROBE_BYTES);
      byte[] firstBytes = file.readNBytes(FORMAT_PROBE_BYTES);
      file.unread(firstBytes);
      return isDoubleGzipped(firstBytes) ? new OuterGzip(file) : file;
    } catch (IOException failure) {
      storedFile.close();
      throw failure;
    }
  }

  /**
   * Verifies a snapshot on several cores. If it has an outer layer, runs {@code onOuterLayer}
   * first. The result's size and checksums are those of the stored bytes.
   */
  public static VerifiedSnapshot verify(InputStream storedFile, Runnable onOuterLayer)
      throws IOException {
    InputStream archive = stripIfPresent(storedFile);
    // The entries aren't needed, but the overload with a callback is the one that runs in parallel.
    if (!(archive instanceof OuterGzip outer)) {
      return ArchiveVerifier.verify(archive, (_, _) -> {});
    }
    onOuterLayer.run();
    VerifiedSnapshot inner = ArchiveVerifier.verify(outer, (_, _) -> {});
    return new VerifiedSnapshot(
        outer.compressedInput.bytesRead(),
        HexFormat.of().formatHex(outer.sha256.digest()),
        outer.crc32c.base64(),
        inner.meta(),
        inner.entryCount(),
        inner.longLivedSize(),
        inner.leaderSha256(),
        inner.unknownContent());
  }

  public static boolean isDoubleGzipped(byte[] firstBytes) {
    byte[] content = gunzipHead(firstBytes);
    return content.length >= 2 && content[0] == 0x1f && content[1] == (byte) 0x8b;
  }

  /** Decompresses a file's first bytes. Returns no bytes if it isn't a gzip file. */
  public static byte[] gunzipHead(byte[] firstBytes) {
    byte[] content = new byte[FORMAT_PROBE_BYTES];
    int length = 0;
    try (InputStream in = new GZIPInputStream(new ByteArrayInputStream(firstBytes))) {
      // Read small pieces, because a read that meets damage returns none of its bytes.
      for (int count;
          (count = in.read(content, length, Math.min(64, FORMAT_PROBE_BYTES - length))) > 0; ) {
        length += count;
      }
    } catch (IOException expectedTruncation) {
      // Expected, because only the file's start is given. Return what was decompressed so far.
    }
    return Arrays.copyOf(content, length);
  }

  @Override
  public int read(byte[] buffer, int offset, int length) throws IOException {
    if (length == 0) {
      return 0;
    }
    if (gzip.atEnd()) {
      finish();
      return -1;
    }
    int count = gzip.readAtMost(length);
    System.arraycopy(gzip.buffer(), gzip.position() - count, buffer, offset, count);
    return count;
  }

  private void finish() throws IOException {
    if (hasEnded) {
      return;
    }
    hasEnded = true;
    try {
      gzip.finish();
    } catch (DamagedArchiveException damaged) {
      // The original error advises 'head -c', but the extra bytes may be part of the snapshot.
      throw damaged.trailingDataOffset().isPresent()
          ? new DamagedArchiveException(
              "other data follows its outer gzip layer. Unpack it with gunzip, and try the new file")
          : damaged;
    }
  }

  @Override
  public void close() throws IOException {
    gzip.close();
    storedFile.close();
  }
}
