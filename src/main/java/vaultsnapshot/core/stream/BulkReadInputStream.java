package vaultsnapshot.core.stream;

import java.io.IOException;
import java.io.InputStream;

/** Reads single bytes with {@link #read(byte[], int, int)}, which subclasses implement. */
public abstract class BulkReadInputStream extends InputStream {
  @Override
  public final int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
  }

  @Override
  public abstract int read(byte[] buffer, int offset, int length) throws IOException;
}
