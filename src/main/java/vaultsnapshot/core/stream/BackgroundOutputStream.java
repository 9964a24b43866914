package vaultsnapshot.core.stream;

import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import vaultsnapshot.core.tasks.IoSupplier;

/**
 * Writes to an underlying stream on a background thread, so that the caller can continue. If the
 * underlying stream fails, a later write or {@link #flush} throws its exception. The thread starts
 * only once a whole buffer has been filled.
 */
public final class BackgroundOutputStream extends OutputStream {
  static final int BUFFER_BYTES = 256 << 10;

  /** With this many buffers waiting, further writes block, so that memory use stays constant. */
  static final int MAX_PENDING = 8;

  private final OutputStream out;
  private final ExecutorService executor =
      Executors.newSingleThreadExecutor(
          Thread.ofPlatform().daemon().name("background-output").factory());

  /** The background writes, oldest first. Each returns its buffer once that can be reused. */
  private final Queue<Future<byte[]>> pendingWrites = new ArrayDeque<>();

  private byte[] buffer = new byte[BUFFER_BYTES];
  private int filledBytes;

  /** Creates a stream that writes to {@code out}, and never closes it. */
  public BackgroundOutputStream(OutputStream out) {
    this.out = out;
  }

  @Override
  public void write(int singleByte) throws IOException {
    write(new byte[] {(byte) singleByte}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    for (int copiedBytes = 0; copiedBytes < length; ) {
      int count = Math.min(length - copiedBytes, BUFFER_BYTES - filledBytes);
      System.arraycopy(bytes, offset + copiedBytes, buffer, filledBytes, count);
      filledBytes += count;
      copiedBytes += count;
      if (filledBytes == BUFFER_BYTES) {
        submitBuffer();
      }
    }
  }

  private void submitBuffer() throws IOException {
    byte[] fullBuffer = buffer;
    buffer = pendingWrites.size() < MAX_PENDING ? new byte[BUFFER_BYTES] : awaitOldestWrite();
    filledBytes = 0;
    pendingWrites.add(
        executor.submit(() -> {
          out.write(fullBuffer);
          return fullBuffer;
        }));
  }

  /** Returns the written buffer. A failed write stays queued, so that later flushes fail too. */
  private byte[] awaitOldestWrite() throws IOException {
    byte[] freeBuffer = IoSupplier.awaitInStream(pendingWrites.element());
    pendingWrites.remove();
    return freeBuffer;
  }

  /** Waits until all bytes have been written to the underlying stream, and flushes that stream. */
  @Override
  public void flush() throws IOException {
    while (!pendingWrites.isEmpty()) {
      awaitOldestWrite();
    }
    out.write(buffer, 0, filledBytes);
    filledBytes = 0;
    out.flush();
  }

  /** Discards buffered bytes, so call {@link #flush} first. Waits for the thread to exit. */
  @Override
  public void close() {
    executor.shutdownNow();
    executor.close();
  }
}
