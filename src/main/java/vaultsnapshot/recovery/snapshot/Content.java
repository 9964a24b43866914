package vaultsnapshot.recovery.snapshot;

import java.io.IOException;

/**
 * The content of an entry. It is decrypted and parsed only when it is needed, so that an entry that
 * can't be read doesn't stop the others.
 */
@FunctionalInterface
public interface Content<T> {
  T read() throws IOException;

  /** Receives contents with their names, one at a time. */
  @FunctionalInterface
  interface Visitor<T> {
    void accept(String name, Content<T> content) throws IOException, InterruptedException;
  }
}
