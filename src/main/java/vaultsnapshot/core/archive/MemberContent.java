package vaultsnapshot.core.archive;

import java.io.IOException;
import java.io.OutputStream;
import java.security.MessageDigest;
import java.util.HexFormat;

/** Reads the content of one tar member and computes its SHA-256. */
final class MemberContent {
  private final GzipContent content;
  private final MessageDigest sha256 = Sha256.newDigest();
  private final long sizeBytes;
  private final byte[] window;
  private int position;
  private int limit;
  private long bytesAfterWindow;
  private OutputStream copy = OutputStream.nullOutputStream();

  MemberContent(GzipContent content, long sizeBytes) {
    this.content = content;
    this.sizeBytes = sizeBytes;
    this.window = content.window();
    this.bytesAfterWindow = sizeBytes;
  }

  /** Writes the content to {@code out} while it is read. Call it before the first byte. */
  void copyTo(OutputStream out) {
    copy = out;
  }

  long sizeBytes() {
    return sizeBytes;
  }

  long remaining() {
    return bytesAfterWindow + limit - position;
  }

  /** Returns the next byte. Check {@link #remaining()} first. */
  int read() throws IOException {
    refillIfEmpty();
    return window[position++] & 0xff;
  }

  /** Skips {@code count} bytes, at most {@link #remaining()}. */
  void skip(long count) throws IOException {
    long left = count;
    while (left > 0) {
      refillIfEmpty();
      int step = (int) Math.min(left, limit - position);
      position += step;
      left -= step;
    }
  }

  /** Returns the next {@code count} bytes, at most {@link #remaining()}. */
  byte[] read(int count) throws IOException {
    byte[] bytes = new byte[count];
    read(bytes, count);
    return bytes;
  }

  /** Reads the next {@code count} bytes, at most {@link #remaining()}, into {@code bytes}. */
  void read(byte[] bytes, int count) throws IOException {
    for (int filled = 0; filled < count; ) {
      refillIfEmpty();
      int step = Math.min(count - filled, limit - position);
      System.arraycopy(window, position, bytes, filled, step);
      position += step;
      filled += step;
    }
  }

  /** Returns the SHA-256 in hexadecimal. Call it once, after reading the complete content. */
  String sha256() {
    return HexFormat.of().formatHex(sha256.digest());
  }

  private void refillIfEmpty() throws IOException {
    if (remaining() == 0) {
      throw new IllegalStateException("The tar member was read past its end");
    }
    if (position == limit) {
      int taken = content.take(bytesAfterWindow);
      limit = content.position();
      position = limit - taken;
      bytesAfterWindow -= taken;
      sha256.update(window, position, taken);
      copy.write(window, position, taken);
    }
  }
}
