package vaultsnapshot.recovery.foreign;

import java.io.IOException;
import java.io.InputStream;

/** Filters the bytes of a stream with a predicate. */
final class SievedBytes extends InputStream {
  private final InputStream in;
  private final Sieve sieve;
  private final byte[] buffer = new byte[64 << 10];
  private int position;
  private int limit;

  @FunctionalInterface
  interface Sieve {
    /**
     * Returns whether to keep a byte.
     *
     * @param one the byte to keep or drop
     * @param next the following byte, or -1 at the end of the stream
     */
    boolean keeps(int one, int next);
  }

  SievedBytes(InputStream in, Sieve sieve) {
    this.in = in;
    this.sieve = sieve;
  }

  @Override
  public int read() throws IOException {
    for (int one; (one = peek()) >= 0; ) {
      position++;
      if (sieve.keeps(one, peek())) {
        return one;
      }
    }
    return -1;
  }

  /** Overridden because the inherited method swallows an IOException after the first byte. */
  @Override
  public int read(byte[] target, int offset, int length) throws IOException {
    int count = 0;
    for (int one; count < length && (one = read()) >= 0; count++) {
      target[offset + count] = (byte) one;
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
