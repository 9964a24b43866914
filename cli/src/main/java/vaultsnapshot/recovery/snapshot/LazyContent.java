package vaultsnapshot.recovery.snapshot;

import java.io.IOException;

/**
 * The content of a storage entry. It is decrypted and parsed lazily, so that one unreadable entry
 * doesn't stop the others from being read.
 */
@FunctionalInterface
public interface LazyContent<T> {
  T read() throws IOException;

  /** Receives items one at a time, each as its name and its lazily read content. */
  @FunctionalInterface
  interface Visitor<T> {
    void accept(String name, LazyContent<T> content) throws IOException, InterruptedException;
  }
}
