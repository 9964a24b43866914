package vaultsnapshot.recovery.snapshot.unseal;

import java.io.IOException;
import java.util.Arrays;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import vaultsnapshot.core.archive.DamagedArchiveException;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.OtherClusterException;
import vaultsnapshot.recovery.snapshot.SealedSnapshot;
import vaultsnapshot.recovery.snapshot.seal.KeyRequest.Owner;
import vaultsnapshot.recovery.snapshot.seal.Seal;
import vaultsnapshot.recovery.snapshot.seal.SealAccess;
import vaultsnapshot.recovery.snapshot.seal.SealKeyUnwrapper;
import vaultsnapshot.recovery.snapshot.seal.SealServices;
import vaultsnapshot.recovery.snapshot.seal.UnavailableKeyException;
import vaultsnapshot.recovery.snapshot.seal.WrongKeyException;

/**
 * Decrypts the snapshots of one command with the keys that unseal their clusters. It asks for keys
 * only if the last ones don't fit. Closing it erases them. The caller closes each opened snapshot.
 */
public final class SnapshotUnsealer implements AutoCloseable {
  private final UnsealDialog dialog;
  private final SealServices services;
  private final EnteredKeyUnsealer entered;
  private final SpareKeyUnsealer spare;

  /** Concurrent, because two threads use the seal during a pause. */
  private final Set<String> shownKeys = ConcurrentHashMap.newKeySet();

  /** The seal of the last stored snapshot that was opened with its own keys. */
  private Optional<Seal> knownSeal = Optional.empty();

  public SnapshotUnsealer(UnsealDialog dialog, SpareKeySource spareKeys, SealAccess access) {
    this.dialog = dialog;
    this.services = new SealServices(access, this::showKey);
    this.entered = new EnteredKeyUnsealer(dialog);
    this.spare = new SpareKeyUnsealer(dialog, spareKeys);
  }

  /** Decrypts a snapshot, with a spare key if its KMS key is unavailable. */
  public OpenSnapshot unseal(SealedSnapshot snapshot) throws IOException, InterruptedException {
    return unseal(snapshot, Owner.OBVIOUS);
  }

  /** Like {@link #unseal(SealedSnapshot)}, for a command that needs the keys of two clusters. */
  public OpenSnapshot unseal(SealedSnapshot snapshot, Owner owner)
      throws IOException, InterruptedException {
    OpenSnapshot opened = unsealWithSealOrSpareKey(snapshot, owner);
    if (owner != Owner.RUNNING_CLUSTER) {
      knownSeal = Optional.of(snapshot.seal());
    }
    return opened;
  }

  private OpenSnapshot unsealWithSealOrSpareKey(SealedSnapshot snapshot, Owner owner)
      throws IOException, InterruptedException {
    try {
      return unsealWithSeal(snapshot, owner);
    } catch (UnavailableKeyException unavailable) {
      if (!snapshot.seal().allowsSpareKey()) {
        throw unavailable;
      }
      Optional<OpenSnapshot> opened =
          spare.insteadOf(services.of(snapshot.seal()), snapshot, unavailable.getMessage());
      if (opened.isPresent()) {
        return opened.get();
      }
    }
    try {
      // The first failure can have been a short outage.
      return unsealWithSeal(snapshot, owner);
    } catch (UnavailableKeyException onlyForThisSnapshot) {
      throw DamagedArchiveException.ofOtherFile(
          "The cluster's KMS key works, but it doesn't decrypt %s. That snapshot comes from another cluster or was tampered with. Use another snapshot."
              .formatted(Printable.line(snapshot.location())));
    }
  }

  /** Decrypts a snapshot as if its KMS key was lost. */
  public OpenSnapshot unsealWithSpareKey(SealedSnapshot snapshot)
      throws IOException, InterruptedException {
    return spare.rehearse(snapshot);
  }

  /** Like {@link #unseal}, but never with a spare key. The result can seal other archives. */
  public OpenSnapshot unsealWithSeal(SealedSnapshot snapshot, Owner owner)
      throws IOException, InterruptedException {
    Seal seal = snapshot.seal();
    OpenSnapshot opened;
    try {
      opened =
          seal.hasEnteredKeys()
              ? entered.unseal(snapshot, owner)
              : snapshot.unseal(services.of(seal));
    } catch (UnavailableKeyException | WrongKeyException failure) {
      String what =
          owner == Owner.RUNNING_CLUSTER
              ? "Can't use the running cluster's '%s' seal. ".formatted(seal.type())
              : "The snapshot %s can't be decrypted with its '%s' seal. "
                  .formatted(snapshot.location(), seal.type());
      throw new UnavailableKeyException(Printable.line(what) + failure.getMessage(), failure);
    }
    if (!opened.isAuthentic()) {
      dialog.show(new UnsealNotice.HasTwoKeys());
    }
    return opened;
  }

  /**
   * Decrypts an older snapshot to compare it with a newer one, and asks for as few keys as
   * possible. After a rekey, the old keys may be gone, but the newer snapshot still opens it. A
   * snapshot of another cluster needs its own keys.
   */
  public OpenSnapshot unsealOlder(SealedSnapshot older, OpenSnapshot newer)
      throws IOException, InterruptedException {
    if (knownSeal.isPresent() && older.seal().opens(knownSeal.get())) {
      return unseal(older);
    }
    try {
      return unsealWith(older, newer, true);
    } catch (OtherClusterException otherKeys) {
      dialog.show(new UnsealNotice.NeedsOtherKeys(older.takenAt()));
      return unseal(older);
    }
  }

  /**
   * Decrypts an older snapshot of a cluster with its current keys, also after a rekey. Unlike
   * {@link #unsealOlder}, it asks for no key that is only needed to check the snapshot, because in
   * scripts for {@code recover}, the next line is the answer to a question.
   *
   * @throws OtherClusterException if these keys don't open it
   */
  public OpenSnapshot unsealWith(SealedSnapshot older, OpenSnapshot current)
      throws IOException, InterruptedException {
    return unsealWith(older, current, false);
  }

  private OpenSnapshot unsealWith(
      SealedSnapshot older, OpenSnapshot current, boolean asksForFormerKey)
      throws IOException, InterruptedException {
    OpenSnapshot opened;
    try {
      opened = older.unsealWith(current, services.of(older.seal()));
    } catch (UnavailableKeyException unavailable) {
      return unsealWithoutService(older, current, unavailable);
    }
    if (opened.isAuthentic()) {
      return opened;
    }
    if (asksForFormerKey && older.seal().isStatic()) {
      opened.close();
      Optional<OpenSnapshot> checked = entered.unsealWithFormerKey(older);
      if (checked.isPresent()) {
        return checked.get();
      }
      return unsealWith(older, current, false);
    }
    dialog.show(new UnsealNotice.NotChecked(older.seal()));
    return opened;
  }

  /**
   * Handles an older snapshot whose tamper check needs an unavailable seal key: asks for the static
   * key, or tries a spare key.
   */
  private OpenSnapshot unsealWithoutService(
      SealedSnapshot older, OpenSnapshot current, UnavailableKeyException unavailable)
      throws IOException, InterruptedException {
    if (older.seal().isStatic()) {
      byte[] key = entered.staticKey(older, older.staticKeyIds().getLast(), Owner.SNAPSHOT);
      try {
        return older.unsealWith(current, SealKeyUnwrapper.of(key));
      } finally {
        Arrays.fill(key, (byte) 0);
      }
    }
    if (!current.isAuthentic()) {
      // KMS didn't open the current snapshot either.
      return unseal(older);
    }
    String failure =
        "The snapshot %s can't be checked for tampering, because its seal key is unavailable. %s"
            .formatted(Printable.line(older.location()), unavailable.getMessage());
    if (older.seal().allowsSpareKey()) {
      Optional<OpenSnapshot> opened = spare.insteadOf(services.of(older.seal()), older, failure);
      if (opened.isPresent()) {
        return opened.get();
      }
    }
    throw new UnavailableKeyException(failure, unavailable);
  }

  public boolean hasUsedSpareKey() {
    return spare.wasUsed();
  }

  public SealServices services() {
    return services;
  }

  private void showKey(String name) {
    if (shownKeys.add(name)) {
      dialog.show(new UnsealNotice.UsesServiceKey(name));
    }
  }

  @Override
  public void close() {
    entered.close();
    spare.close();
  }
}
