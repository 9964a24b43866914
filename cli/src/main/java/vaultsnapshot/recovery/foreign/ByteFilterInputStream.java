package vaultsnapshot.recovery.foreign;

import java.io.IOException;
import java.io.InputStream;

/** Filters the bytes of a stream with a predicate. Closing it leaves that stream open. */
final class ByteFilterInputStream extends InputStream {
  private final InputStream in;
  private final ByteFilter filter;
  private final byte[] buffer = new byte[64 << 10];
  private int position;
  private int limit;

  @FunctionalInterface
  interface ByteFilter {
    /** Returns whether to keep a byte. At the end of the stream, {@code next} is -1. */
    boolean keeps(int value, int next);
  }

  ByteFilterInputStream(InputStream in, ByteFilter filter) {
    this.in = in;
    this.filter = filter;
  }

  @Override
  public int read() throws IOException {
    for (int value; (value = peek()) >= 0; ) {
      position++;
      if (filter.keeps(value, peek())) {
        return value;
      }
    }
    return -1;
  }

  /** Overridden because the inherited method swallows an IOException after the first byte. */
  @Override
  public int read(byte[] target, int offset, int length) throws IOException {
    int count = 0;
    for (int value; count < length && (value = read()) >= 0; count++) {
      target[offset + count] = (byte) value;
    }
    return count == 0 && length > 0 ? -1 : count;
  }

  private int peek() throws IOException {
    if (position == limit) {
      position = 0;
      limit = in.readNBytes(buffer, 0, buffer.length);
    }
    return position == limit ? -1 : buffer[position] & 0xff;
  }
}
