package vaultsnapshot.support.snapshots;

import java.io.ByteArrayOutputStream;
import java.util.zip.Deflater;

/** Adds a file to a snapshot's archive, as a later server might. */
public final class ExtraMember {
  private static final int END_MARKER_BYTES = 1024;

  private ExtraMember() {}

  /** Returns the archive with {@code extra.bin} at its end. All checksums stay correct. */
  public static byte[] addTo(byte[] archive) {
    byte[] tar = ArchiveBuilder.gunzip(archive);
    ByteArrayOutputStream longer = new ByteArrayOutputStream();
    longer.write(tar, 0, tar.length - END_MARKER_BYTES);
    longer.writeBytes(ArchiveBuilder.header(ArchiveBuilder.Member.file("extra.bin", new byte[0])));
    longer.writeBytes(new byte[END_MARKER_BYTES]);
    return ArchiveBuilder.gzip(longer.toByteArray(), Deflater.BEST_SPEED);
  }
}
