package vaultsnapshot.core.stream;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/** Writes every byte that is read to an output stream. If the write fails, so does the read. */
public final class TeeInputStream extends BulkReadInputStream {
  private final InputStream in;
  private final OutputStream out;

  public TeeInputStream(InputStream in, OutputStream out) {
    this.in = in;
    this.out = out;
  }

  @Override
  public int read(byte[] buffer, int offset, int length) throws IOException {
    int count = in.read(buffer, offset, length);
    if (count > 0) {
      out.write(buffer, offset, count);
    }
    return count;
  }
}
