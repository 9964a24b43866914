package vaultsnapshot.support;

import java.util.ArrayDeque;
import java.util.Deque;

/** Closes servers and clients at the end of a test, the newest first. */
public final class Closeables implements AutoCloseable {
  private final Deque<AutoCloseable> open = new ArrayDeque<>();

  public <T extends AutoCloseable> T add(T closeable) {
    open.push(closeable);
    return closeable;
  }

  @Override
  public void close() {
    for (AutoCloseable closeable : open) {
      try {
        closeable.close();
      } catch (Exception failure) {
        throw new AssertionError(failure);
      }
    }
  }
}
