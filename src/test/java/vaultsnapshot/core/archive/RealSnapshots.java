package vaultsnapshot.core.archive;

import java.io.IOException;
import java.io.InputStream;

/** Snapshots that real servers wrote. */
final class RealSnapshots {
  private RealSnapshots() {}

  /** Returns a compressed snapshot of Vault 1.21.4 with 40 secrets. */
  static byte[] vault() {
    return read("/vault-1.21.4/snapshot.snap");
  }

  /** Returns an uncompressed snapshot of a new OpenBao 2.7.2 without secrets. */
  static byte[] openBao() {
    return read("/openbao-2.7.2/snapshot.snap");
  }

  private static byte[] read(String resource) {
    try (InputStream stream = RealSnapshots.class.getResourceAsStream(resource)) {
      return stream.readAllBytes();
    } catch (IOException unreadable) {
      throw new IllegalStateException(resource, unreadable);
    }
  }
}
