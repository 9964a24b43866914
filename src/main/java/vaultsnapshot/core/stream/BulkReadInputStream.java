package vaultsnapshot.core.stream;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/** A base class that derives the single-byte read from {@link #read(byte[], int, int)}. */
public abstract class BulkReadInputStream extends InputStream {
  @Override
  public final int read() throws IOException {
    byte[] singleByte = new byte[1];
    return read(singleByte, 0, 1) < 0 ? -1 : singleByte[0] & 0xff;
  }

  @Override
  public abstract int read(byte[] buffer, int offset, int length) throws IOException;

  /** Copies in large chunks, because each write to a file can cost a system call. */
  @Override
  public long transferTo(OutputStream out) throws IOException {
    byte[] buffer = new byte[256 << 10];
    long total = 0;
    for (int count; (count = readNBytes(buffer, 0, buffer.length)) > 0; total += count) {
      out.write(buffer, 0, count);
    }
    return total;
  }
}
