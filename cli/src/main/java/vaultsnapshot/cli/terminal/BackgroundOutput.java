package vaultsnapshot.cli.terminal;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;

/**
 * Wraps standard output or standard error. Between {@link #begin} and {@link #end}, another thread
 * does the writing, so that neither Ctrl-S nor a full pipe can block the command.
 */
public final class BackgroundOutput extends FilterOutputStream {
  private static boolean isActive;

  /** Both streams share one chain of writes, so that their lines stay in order. */
  private static CompletableFuture<Void> lastWrite = CompletableFuture.completedFuture(null);

  public BackgroundOutput(OutputStream out) {
    super(out);
  }

  public static synchronized void begin() {
    isActive = true;
  }

  /** Waits until everything is written. */
  public static synchronized void end() {
    isActive = false;
    lastWrite.join();
  }

  @Override
  public void write(int value) throws IOException {
    write(new byte[] {(byte) value}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    byte[] copy = Arrays.copyOfRange(bytes, offset, offset + length);
    if (!queueIfActive(() -> writeNow(copy))) {
      writeNow(copy);
    }
  }

  /** Does nothing, because each write flushes, and a flush would wait for a blocked write. */
  @Override
  public void flush() {}

  private static synchronized boolean queueIfActive(Runnable write) {
    if (isActive) {
      lastWrite = lastWrite.thenRunAsync(write, Thread.ofPlatform().daemon().name("output")::start);
    }
    return isActive;
  }

  private void writeNow(byte[] bytes) {
    try {
      out.write(bytes);
      out.flush();
    } catch (IOException unwritable) {
      // Neither stream throws: CheckedStandardOutput remembers a failure, and System.err drops it.
    }
  }
}
