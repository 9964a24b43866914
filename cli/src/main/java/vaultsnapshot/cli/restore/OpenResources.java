package vaultsnapshot.cli.restore;

import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;

/** Decrypted snapshots and temporary files, which are closed in reverse order of opening. */
final class OpenResources implements Closeable {
  private final Deque<Closeable> open = new ArrayDeque<>();

  void add(Closeable resource) {
    open.push(resource);
  }

  /** Closes all resources even if one fails, so that no key stays in memory. */
  @Override
  public void close() throws IOException {
    if (!open.isEmpty()) {
      try (Closeable _ = open.removeLast()) {
        close();
      }
    }
  }
}
