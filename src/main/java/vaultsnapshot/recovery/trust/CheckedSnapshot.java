package vaultsnapshot.recovery.trust;

import vaultsnapshot.recovery.snapshot.OpenSnapshot;

/** A decrypted snapshot with the results of its checks. Closing it erases its keys. */
public record CheckedSnapshot(OpenSnapshot data, SnapshotChecks checks) implements AutoCloseable {
  @Override
  public void close() {
    data.close();
  }
}
