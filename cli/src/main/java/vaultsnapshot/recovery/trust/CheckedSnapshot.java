package vaultsnapshot.recovery.trust;

import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.damage.KnownDamage;

/**
 * A snapshot that {@link SnapshotGate} has decrypted, with the results of its checks so far. The
 * gate's comment lists the calls that complete them. Closing the snapshot erases its keys.
 */
public final class CheckedSnapshot implements AutoCloseable {
  private final OpenSnapshot data;
  private final SnapshotChecks checks;

  CheckedSnapshot(OpenSnapshot data, SnapshotChecks checks) {
    this.data = data;
    this.checks = checks;
  }

  public OpenSnapshot data() {
    return data;
  }

  public SnapshotChecks checks() {
    return checks;
  }

  /** Returns a view without the damaged records, which shares this snapshot's keys and checks. */
  public CheckedSnapshot hiding(KnownDamage damage) {
    return new CheckedSnapshot(damage.hideIn(data), checks);
  }

  @Override
  public void close() {
    data.close();
  }
}
