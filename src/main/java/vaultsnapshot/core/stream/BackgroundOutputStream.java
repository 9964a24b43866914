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
 * Writes to another stream on a thread of its own, so that the caller can go on. If that stream
 * fails, so does a later write, or {@link #flush}. No thread is started for less than one buffer of
 * data.
 */
public final class BackgroundOutputStream extends OutputStream {
  static final int PIECE_BYTES = 256 << 10;

  /** Writes block while this many buffers are pending, so that memory use stays constant. */
  static final int MAX_PIECES = 8;

  private final OutputStream out;
  private final ExecutorService thread =
      Executors.newSingleThreadExecutor(
          Thread.ofPlatform().daemon().name("background-output").factory());

  /** The pending writes. Each returns its array when that can be used again. */
  private final Queue<Future<byte[]>> pending = new ArrayDeque<>();

  private byte[] piece = new byte[PIECE_BYTES];
  private int filled;

  /** Never closes {@code out}. */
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

  /** A failed piece stays in the queue, so that no later flush succeeds. */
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

  /** Waits until the other stream has received everything. */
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
   * Stops the thread, and waits for it to exit. Call {@link #flush} first, or bytes can be missing.
   */
  @Override
  public void close() {
    thread.shutdownNow();
    thread.close();
  }
}
