package vaultsnapshot.support.snapshots;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static vaultsnapshot.core.archive.TarHeader.BLOCK_BYTES;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Arrays;
import java.util.stream.IntStream;
import java.util.zip.Deflater;
import java.util.zip.GZIPInputStream;
import vaultsnapshot.core.archive.TarHeader;

/** Changes snapshots as other tools, wrong clocks and the passing of time do. */
public final class OtherToolsFiles {
  private static final int TIME_OFFSET = 136;
  private static final int CHECKSUM_OFFSET = 148;

  private OtherToolsFiles() {}

  public static byte[] gzip(byte[] content) {
    return ArchiveBuilder.gzip(content, Deflater.DEFAULT_COMPRESSION);
  }

  /**
   * Returns a snapshot with another time in its tar headers. It stays valid, because its hashes
   * don't cover them. No header keeps its time, or two copies that a test builds a second apart
   * could compress to different sizes, and a history prefers the larger copy.
   */
  public static byte[] dated(byte[] snapshot, Instant time) {
    try (InputStream in = new GZIPInputStream(new ByteArrayInputStream(snapshot))) {
      byte[] tar = in.readAllBytes();
      int start = 0;
      while (!TarHeader.isAllZeros(blockAt(tar, start))) {
        long sizeBytes = TarHeader.parse(blockAt(tar, start), "a member").sizeBytes();
        setTime(ByteBuffer.wrap(tar).slice(start, BLOCK_BYTES), time);
        start += BLOCK_BYTES * (1 + Math.ceilDiv(Math.toIntExact(sizeBytes), BLOCK_BYTES));
      }
      return gzip(tar);
    } catch (IOException damaged) {
      throw new UncheckedIOException(damaged);
    }
  }

  private static byte[] blockAt(byte[] tar, int start) {
    return Arrays.copyOfRange(tar, start, start + BLOCK_BYTES);
  }

  private static void setTime(ByteBuffer header, Instant time) {
    header.put(TIME_OFFSET, "%011o".formatted(time.getEpochSecond()).getBytes(US_ASCII));
    header.put(CHECKSUM_OFFSET, " ".repeat(8).getBytes(US_ASCII));
    int sum = IntStream.range(0, BLOCK_BYTES).map(i -> header.get(i) & 0xff).sum();
    header.put(CHECKSUM_OFFSET, "%06o\0".formatted(sum).getBytes(US_ASCII));
  }
}
