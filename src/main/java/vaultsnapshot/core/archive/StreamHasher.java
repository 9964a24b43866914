package vaultsnapshot.core.archive;

import java.io.IOException;
import java.io.OutputStream;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.HexFormat;
import vaultsnapshot.core.stream.BackgroundOutputStream;

/**
 * Computes the SHA-256 of bytes that arrive in chunks, optionally on a background thread. Closing
 * the hash ends that thread.
 */
final class StreamHasher implements AutoCloseable {
  private final MessageDigest sha256 = Sha256.newDigest();
  private final OutputStream out;

  StreamHasher(Threading threading) {
    this(threading, OutputStream.nullOutputStream());
  }

  /** Creates a hash that also copies its input to {@code teeOutput}, which it never closes. */
  StreamHasher(Threading threading, OutputStream teeOutput) {
    OutputStream hashingStream = new DigestOutputStream(teeOutput, sha256);
    out = threading == Threading.SINGLE ? hashingStream : new BackgroundOutputStream(hashingStream);
  }

  void add(byte[] bytes, int offset, int length) throws IOException {
    out.write(bytes, offset, length);
  }

  /** Waits until all bytes are hashed and copied, and returns the hash in hex. Call it once. */
  String finish() throws IOException {
    out.flush();
    return HexFormat.of().formatHex(sha256.digest());
  }

  @Override
  public void close() {
    if (out instanceof BackgroundOutputStream background) {
      background.close();
    }
  }
}
