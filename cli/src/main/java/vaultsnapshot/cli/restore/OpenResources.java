package vaultsnapshot.cli.restore;

import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;

/** Decrypted snapshots and temporary files, which are closed in reverse order of opening. */
final class OpenResources implements Closeable {
  private final Deque<Closeable> resources = new ArrayDeque<>();

  void add(Closeable resource) {
    resources.push(resource);
  }

  /** Closes all resources even if one fails, so that no key stays in memory. */
  @Override
  public void close() throws IOException {
    if (!resources.isEmpty()) {
      try (Closeable _ = resources.removeLast()) {
        close();
      }
    }
  }
}
