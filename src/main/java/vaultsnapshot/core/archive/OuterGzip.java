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
  public static final int START_BYTES = 16 << 10;

  private final InputStream stored;
  private final MessageDigest sha256 = Sha256.newDigest();
  private final Crc32c crc32c = new Crc32c();
  private final CompressedBytes compressed;
  private final GzipContent content;
  private boolean hasEnded;

  private OuterGzip(InputStream stored) throws IOException {
    this.stored = stored;
    this.compressed =
        new CompressedBytes(
            stored,
            (bytes, length) -> {
              sha256.update(bytes, 0, length);
              crc32c.update(bytes, length);
            });
    this.content = GzipContent.open(compressed);
    content.setPart("the outer gzip layer");
  }

  /**
   * Returns a file's content without its outer layer, or unchanged if it doesn't have two. Reading
   * the result to its end reads all of {@code stored}, and closing it closes {@code stored}.
   */
  public static InputStream strip(InputStream stored) throws IOException {
    try {
      PushbackInputStream whole = new PushbackInputStream(stored, START_BYTES);
      byte[] start = whole.readNBytes(START_BYTES);
      whole.unread(start);
      return isDoubleGzipped(start) ? new OuterGzip(whole) : whole;
    } catch (IOException failure) {
      stored.close();
      throw failure;
    }
  }

  /**
   * Verifies a snapshot with or without an outer layer, on several cores. The result's size and
   * checksums are those of the stored bytes.
   *
   * @param onOuterLayer runs before the verification if there is such a layer
   */
  public static VerifiedSnapshot verify(InputStream stored, Runnable onOuterLayer)
      throws IOException {
    InputStream archive = strip(stored);
    if (!(archive instanceof OuterGzip outer)) {
      return ArchiveVerifier.verify(archive, (_, _) -> {});
    }
    onOuterLayer.run();
    VerifiedSnapshot inner = ArchiveVerifier.verify(outer, (_, _) -> {});
    return new VerifiedSnapshot(
        outer.compressed.sizeBytes(),
        HexFormat.of().formatHex(outer.sha256.digest()),
        outer.crc32c.base64(),
        inner.meta(),
        inner.entryCount(),
        inner.longLivedSize(),
        inner.unknownContent());
  }

  /** Returns whether the file with these first bytes is a gzip file that contains another one. */
  public static boolean isDoubleGzipped(byte[] start) {
    byte[] content = gunzip(start);
    return content.length >= 2 && content[0] == 0x1f && content[1] == (byte) 0x8b;
  }

  /**
   * Decompresses up to {@link #START_BYTES} from a file's first bytes, or nothing if it isn't a
   * gzip file.
   */
  public static byte[] gunzip(byte[] start) {
    byte[] content = new byte[START_BYTES];
    int length = 0;
    try (InputStream in = new GZIPInputStream(new ByteArrayInputStream(start))) {
      // Read small pieces, because a read that meets damage returns none of its bytes.
      for (int count;
          (count = in.read(content, length, Math.min(64, START_BYTES - length))) > 0; ) {
        length += count;
      }
    } catch (IOException endOfStart) {
      // Expected, because only the file's start is given. Return what was decompressed so far.
    }
    return Arrays.copyOf(content, length);
  }

  @Override
  public int read(byte[] buffer, int offset, int length) throws IOException {
    if (length == 0) {
      return 0;
    }
    if (content.atEnd()) {
      finish();
      return -1;
    }
    int count = content.take(length);
    System.arraycopy(content.window(), content.position() - count, buffer, offset, count);
    return count;
  }

  private void finish() throws IOException {
    if (hasEnded) {
      return;
    }
    hasEnded = true;
    try {
      content.finish();
    } catch (DamagedArchiveException damaged) {
      // What precedes the extra bytes may be only a part of the snapshot, so don't call it
      // complete.
      throw damaged.intactArchiveBytes().isPresent()
          ? new DamagedArchiveException(
              "other data follows its outer gzip layer. Unpack it with gunzip, and try the new file")
          : damaged;
    }
  }

  @Override
  public void close() throws IOException {
    content.close();
    stored.close();
  }
}
