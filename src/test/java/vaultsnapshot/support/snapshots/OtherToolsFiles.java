package vaultsnapshot.support.snapshots;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Instant;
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
   * Returns a snapshot with another time in its first tar header. It stays valid, because its
   * hashes don't cover that.
   */
  public static byte[] dated(byte[] snapshot, Instant time) {
    byte[] tar;
    try (InputStream in = new GZIPInputStream(new ByteArrayInputStream(snapshot))) {
      tar = in.readAllBytes();
    } catch (IOException damaged) {
      throw new UncheckedIOException(damaged);
    }
    ByteBuffer header = ByteBuffer.wrap(tar);
    header.put(TIME_OFFSET, "%011o".formatted(time.getEpochSecond()).getBytes(US_ASCII));
    header.put(CHECKSUM_OFFSET, " ".repeat(8).getBytes(US_ASCII));
    int sum = IntStream.range(0, TarHeader.BLOCK_BYTES).map(i -> tar[i] & 0xff).sum();
    header.put(CHECKSUM_OFFSET, "%06o\0".formatted(sum).getBytes(US_ASCII));
    return gzip(tar);
  }
}
