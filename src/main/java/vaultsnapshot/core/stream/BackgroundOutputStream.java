package vaultsnapshot.core.stream;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.ClosedByInterruptException;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import vaultsnapshot.core.tasks.Task;

/**
 * Writes to an underlying stream on a background thread, so that the caller can continue. If the
 * underlying stream fails, a later write or {@link #flush} throws its exception. The thread starts
 * only once a whole buffer has been filled.
 */
public final class BackgroundOutputStream extends OutputStream {
  static final int PIECE_BYTES = 256 << 10;

  /**
   * The maximum number of buffers that wait to be written. Further writes block, so that memory use
   * stays constant.
   */
  static final int MAX_PIECES = 8;

  private final OutputStream out;
  private final ExecutorService thread =
      Executors.newSingleThreadExecutor(
          Thread.ofPlatform().daemon().name("background-output").factory());

  /**
   * The background writes, oldest first. Each future returns its buffer once that has been written
   * and can be reused.
   */
  private final Queue<Future<byte[]>> pending = new ArrayDeque<>();

  private byte[] piece = new byte[PIECE_BYTES];
  private int filled;

  /** Creates a stream that writes to {@code out}, and never closes it. */
  public BackgroundOutputStream(OutputStream out) {
    this.out = out;
  }

  @Override
  public void write(int single) throws IOException {
    write(new byte[] {(byte) single}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    for (int done = 0; done < length; ) {
      int step = Math.min(length - done, PIECE_BYTES - filled);
      System.arraycopy(bytes, offset + done, piece, filled, step);
      filled += step;
      done += step;
      if (filled == PIECE_BYTES) {
        handOverPiece();
      }
    }
  }

  private void handOverPiece() throws IOException {
    byte[] full = piece;
    piece = pending.size() < MAX_PIECES ? new byte[PIECE_BYTES] : awaitOldest();
    filled = 0;
    pending.add(
        thread.submit(() -> {
          out.write(full);
          return full;
        }));
  }

  /**
   * Waits for the oldest background write, and returns its buffer for reuse. A failed write stays
   * in the queue, so that every later flush fails too.
   */
  private byte[] awaitOldest() throws IOException {
    try {
      byte[] free = Task.await(pending.element());
      pending.remove();
      return free;
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new ClosedByInterruptException();
    }
  }

  /** Waits until all bytes have been written to the underlying stream, and flushes that stream. */
  @Override
  public void flush() throws IOException {
    while (!pending.isEmpty()) {
      awaitOldest();
    }
    out.write(piece, 0, filled);
    filled = 0;
    out.flush();
  }

  /**
   * Stops the background thread, and waits for it to exit. Call {@link #flush} first, because bytes
   * that are still buffered are discarded.
   */
  @Override
  public void close() {
    thread.shutdownNow();
    thread.close();
  }
}
