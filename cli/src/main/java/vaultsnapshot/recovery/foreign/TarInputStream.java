package vaultsnapshot.recovery.foreign;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.regex.Pattern;
import vaultsnapshot.core.archive.TarHeader;
import vaultsnapshot.core.stream.BulkReadInputStream;

/** Reads any tar archive. The stream's own read methods return the current file's content. */
final class TarInputStream extends BulkReadInputStream {
  private static final char GNU_LONG_NAME = 'L';
  private static final int MAX_NAME_BYTES = 8 << 10;
  private static final Pattern PAX_PATH = Pattern.compile("(?m)^\\d+ path=(.*)$");

  private final InputStream archive;
  private long remainingBytes;
  private long paddingBytes;

  TarInputStream(InputStream archive) {
    this.archive = archive;
  }

  /** Goes to the next regular file, and returns its name. */
  Optional<String> nextFile() throws IOException {
    Optional<String> longName = Optional.empty();
    while (true) {
      // Skip the rest of the previous entry.
      transferTo(OutputStream.nullOutputStream());
      readRawBytes((int) paddingBytes);
      byte[] block = readRawBytes(TarHeader.BLOCK_BYTES);
      if (TarHeader.isAllZeros(block)) {
        return Optional.empty();
      }
      TarHeader header = TarHeader.parse(block, "a file");
      remainingBytes = header.sizeBytes();
      paddingBytes = Math.floorMod(-remainingBytes, TarHeader.BLOCK_BYTES);
      if (header.type() == TarHeader.TYPE_REGULAR_FILE) {
        return Optional.of(longName.orElse(header.name()));
      }
      // A GNU or PAX header can hold the next file's long name. Other entries have no PAX path.
      String text = new String(readNBytes(MAX_NAME_BYTES), StandardCharsets.UTF_8);
      longName =
          header.type() == GNU_LONG_NAME
              ? Optional.of(text.replace("\0", ""))
              : PAX_PATH.matcher(text).results().map(path -> path.group(1)).findFirst();
    }
  }

  @Override
  public int read(byte[] buffer, int offset, int length) throws IOException {
    if (remainingBytes == 0) {
      return length == 0 ? 0 : -1;
    }
    int count = archive.read(buffer, offset, (int) Math.min(length, remainingBytes));
    if (count < 0) {
      throw new EOFException();
    }
    remainingBytes -= count;
    return count;
  }

  private byte[] readRawBytes(int length) throws IOException {
    byte[] bytes = archive.readNBytes(length);
    if (bytes.length < length) {
      throw new EOFException();
    }
    return bytes;
  }
}
