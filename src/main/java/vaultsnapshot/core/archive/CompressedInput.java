package vaultsnapshot.core.archive;

import java.io.IOException;
import java.io.InputStream;
import java.util.zip.Inflater;

/** Reads the compressed archive, counts its bytes, and passes them to a receiver for hashing. */
final class CompressedInput {
  private final InputStream in;
  private final byte[] buffer = new byte[256 << 10];
  private final Receiver onBytes;
  private int position;
  private int limit;
  private long bytesRead;
  private String currentPart = "the gzip header";

  @FunctionalInterface
  interface Receiver {
    /** The buffer is reused after this call. At the end of the input, {@code length} is 0. */
    void accept(byte[] buffer, int length) throws IOException;
  }

  CompressedInput(InputStream in, Receiver onBytes) {
    this.onBytes = onBytes;
    this.in = in;
  }

  /** Names the part of the archive that is read next, for error messages. */
  void setCurrentPart(String part) {
    currentPart = part;
  }

  String currentPart() {
    return currentPart;
  }

  int read() throws IOException {
    return refillIfEmpty() ? buffer[position++] & 0xff : -1;
  }

  int readOrThrow() throws IOException {
    int value = read();
    if (value < 0) {
      throw truncationError();
    }
    return value;
  }

  /** Gives the inflater the buffer's unread bytes, without copying them. */
  void feed(Inflater inflater) throws IOException {
    if (!refillIfEmpty()) {
      throw truncationError();
    }
    inflater.setInput(buffer, position, limit - position);
    position = limit;
  }

  /** Puts back the last {@code count} bytes, which the inflater didn't use. */
  void unread(int count) {
    position -= count;
  }

  /** Returns the number of bytes read from the stream so far, including those still buffered. */
  long bytesRead() {
    return bytesRead;
  }

  /** Returns the offset in the archive of the byte that {@link #read} returns next. */
  long nextOffset() {
    return bytesRead - (limit - position);
  }

  private DamagedArchiveException truncationError() {
    return DamagedArchiveException.truncated(
        "the archive ended early, after %d bytes, in %s. It was truncated by the server, in transit, or while being copied"
            .formatted(bytesRead, currentPart));
  }

  private boolean refillIfEmpty() throws IOException {
    if (position < limit) {
      return true;
    }
    position = 0;
    // Fill the whole buffer. A single read returns only one TLS record, and such small chunks would
    // cost a backup 5% more CPU time.
    limit = in.readNBytes(buffer, 0, buffer.length);
    bytesRead += limit;
    onBytes.accept(buffer, limit);
    return limit > 0;
  }
}
