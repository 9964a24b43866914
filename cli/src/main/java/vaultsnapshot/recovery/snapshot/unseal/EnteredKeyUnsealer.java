package vaultsnapshot.recovery.snapshot.unseal;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import vaultsnapshot.recovery.snapshot.SealedSnapshot;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.seal.KeyRequest;
import vaultsnapshot.recovery.snapshot.seal.WrongKeyException;

/**
 * Decrypts snapshots that have a Shamir or static seal, with keys that the user enters. It prompts
 * only if the previously entered keys don't work. Closing it erases the remembered keys.
 */
final class EnteredKeyUnsealer implements AutoCloseable {
  private final UnsealDialog dialog;
  private final RememberedKeys snapshotKeys = new RememberedKeys();

  /** The running cluster's keys, which a pause needs again after a snapshot's were entered. */
  private final RememberedKeys clusterKeys = new RememberedKeys();

  /** All entered static keys, because one that was wrong at one prompt can fit a later one. */
  private final RememberedKeys staticKeys = new RememberedKeys();

  /** The IDs of the static seal keys that the user has skipped, which aren't asked for again. */
  private final Set<String> skippedKeyIds = new HashSet<>();

  EnteredKeyUnsealer(UnsealDialog dialog) {
    this.dialog = dialog;
  }

  UnsealedSnapshot unseal(SealedSnapshot snapshot, KeyRequest.KeyOwner keyOwner)
      throws IOException, InterruptedException {
    for (RememberedKeys remembered : List.of(snapshotKeys, clusterKeys)) {
      try {
        if (!remembered.isEmpty()) {
          return snapshot.unseal(remembered.get());
        }
      } catch (WrongKeyException wrongKeys) {
        // Try the other keys, or ask the user.
      }
    }
    UnsealedSnapshot opened =
        snapshot.seal().isShamir()
            ? dialog.ask(
                KeyRequest.unsealKeys(keyOwner, snapshot.requiredKeyCount())
                    .forSnapshot(snapshot.location(), snapshot.takenAt()),
                snapshot::unseal)
            : unsealStatic(snapshot, keyOwner);
    (keyOwner == KeyRequest.KeyOwner.RUNNING_CLUSTER ? clusterKeys : snapshotKeys)
        .replace(opened.enteredKeys());
    return opened;
  }

  private UnsealedSnapshot unsealStatic(SealedSnapshot snapshot, KeyRequest.KeyOwner keyOwner)
      throws IOException, InterruptedException {
    List<byte[]> keys = new ArrayList<>();
    try {
      for (String keyId : snapshot.staticKeyIds()) {
        keys.add(findOrAskForStaticKey(snapshot, keyId, keyOwner));
      }
      return snapshot.unseal(keys);
    } finally {
      keys.forEach(key -> Arrays.fill(key, (byte) 0));
    }
  }

  /** Prompts for the key unless it was already entered. The caller zeroes the result. */
  byte[] findOrAskForStaticKey(SealedSnapshot snapshot, String keyId, KeyRequest.KeyOwner keyOwner)
      throws IOException, InterruptedException {
    try {
      return snapshot.selectStaticKey(keyId, staticKeys.get()).clone();
    } catch (WrongKeyException notYetEntered) {
      return dialog.ask(
          KeyRequest.staticKey(keyOwner, keyId)
              .forSnapshot(snapshot.location(), snapshot.takenAt()),
          enteredKeys -> snapshot.selectStaticKey(keyId, rememberAndGetAll(enteredKeys)).clone());
    }
  }

  /**
   * Decrypts an older snapshot with the static seal key that the cluster used at that time, and
   * prompts for the key if needed. Returns nothing if the user no longer has that key.
   */
  Optional<UnsealedSnapshot> unsealWithFormerKey(SealedSnapshot snapshot)
      throws IOException, InterruptedException {
    String keyId = snapshot.seal().keyId();
    if (hasStaticKeyOf(snapshot)) {
      return Optional.of(snapshot.unseal(staticKeys.get()));
    }
    if (skippedKeyIds.contains(keyId)) {
      return Optional.empty();
    }
    dialog.show(new UnsealNotice.NeedsOldStaticKey(snapshot.takenAt(), keyId));
    Optional<UnsealedSnapshot> opened =
        dialog.askOrSkip(
            KeyRequest.staticKey(KeyRequest.KeyOwner.SNAPSHOT, keyId),
            enteredKeys -> snapshot.unseal(rememberAndGetAll(enteredKeys)));
    if (opened.isPresent()) {
      snapshotKeys.replace(opened.get().enteredKeys());
    } else {
      skippedKeyIds.add(keyId);
    }
    return opened;
  }

  private List<byte[]> rememberAndGetAll(List<byte[]> enteredKeys) {
    staticKeys.add(enteredKeys);
    return staticKeys.get();
  }

  private boolean hasStaticKeyOf(SealedSnapshot snapshot) throws IOException {
    try {
      snapshot.selectStaticKey(snapshot.seal().keyId(), staticKeys.get());
      return true;
    } catch (WrongKeyException notEntered) {
      return false;
    }
  }

  @Override
  public void close() {
    snapshotKeys.erase();
    clusterKeys.erase();
    staticKeys.erase();
  }
}
