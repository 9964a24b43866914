package vaultsnapshot.recovery.snapshot.unseal;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.SealedSnapshot;
import vaultsnapshot.recovery.snapshot.seal.KeyRequest;
import vaultsnapshot.recovery.snapshot.seal.WrongKeyException;

/**
 * Decrypts snapshots that have a Shamir or static seal, with keys that the user enters. It prompts
 * only if the previously entered keys don't work. Closing it erases the remembered keys.
 */
final class EnteredKeyUnsealer implements AutoCloseable {
  private final UnsealDialog dialog;
  private final RememberedKeys lastKeys = new RememberedKeys();

  /** The running cluster's keys, which a pause needs again after those of a snapshot. */
  private final RememberedKeys clusterKeys = new RememberedKeys();

  /**
   * All static seal keys that the user has entered. A key that was wrong at one prompt can be the
   * right one for a later prompt.
   */
  private final RememberedKeys staticKeys = new RememberedKeys();

  /** The IDs of the static seal keys that the user has skipped, which aren't asked for again. */
  private final Set<String> skippedIds = new HashSet<>();

  EnteredKeyUnsealer(UnsealDialog dialog) {
    this.dialog = dialog;
  }

  OpenSnapshot unseal(SealedSnapshot snapshot, KeyRequest.Owner owner)
      throws IOException, InterruptedException {
    for (RememberedKeys known : List.of(lastKeys, clusterKeys)) {
      try {
        if (!known.isEmpty()) {
          return snapshot.unseal(known.get());
        }
      } catch (WrongKeyException otherKeys) {
        // Try the other keys, or ask the user.
      }
    }
    OpenSnapshot opened =
        snapshot.seal().isShamir()
            ? dialog.ask(
                KeyRequest.unsealKeys(owner, snapshot.requiredUnsealKeys())
                    .about(snapshot.location(), snapshot.takenAt()),
                snapshot::unseal)
            : unsealStatic(snapshot, owner);
    (owner == KeyRequest.Owner.RUNNING_CLUSTER ? clusterKeys : lastKeys)
        .replace(opened.unsealKeys());
    return opened;
  }

  private OpenSnapshot unsealStatic(SealedSnapshot snapshot, KeyRequest.Owner owner)
      throws IOException, InterruptedException {
    List<byte[]> keys = new ArrayList<>();
    try {
      for (String id : snapshot.staticKeyIds()) {
        keys.add(staticKey(snapshot, id, owner));
      }
      return snapshot.unseal(keys);
    } finally {
      keys.forEach(key -> Arrays.fill(key, (byte) 0));
    }
  }

  /**
   * Returns the static seal key with this ID, and prompts for it unless it was already entered. The
   * caller zeroes the result.
   */
  byte[] staticKey(SealedSnapshot snapshot, String id, KeyRequest.Owner owner)
      throws IOException, InterruptedException {
    try {
      return snapshot.staticKey(id, staticKeys.get()).clone();
    } catch (WrongKeyException notYetEntered) {
      return dialog.ask(
          KeyRequest.staticKey(owner, id).about(snapshot.location(), snapshot.takenAt()),
          entered -> snapshot.staticKey(id, remember(entered)).clone());
    }
  }

  /**
   * Decrypts an older snapshot with the static seal key that the cluster used at that time, and
   * prompts for the key if needed. Returns nothing if the user no longer has that key.
   */
  Optional<OpenSnapshot> unsealWithFormerKey(SealedSnapshot snapshot)
      throws IOException, InterruptedException {
    String id = snapshot.seal().keyId();
    if (hasStaticKeyOf(snapshot)) {
      return Optional.of(snapshot.unseal(staticKeys.get()));
    }
    if (skippedIds.contains(id)) {
      return Optional.empty();
    }
    dialog.show(new UnsealNotice.NeedsFormerKey(snapshot.takenAt(), id));
    Optional<OpenSnapshot> opened =
        dialog.askOrSkip(
            KeyRequest.staticKey(KeyRequest.Owner.SNAPSHOT, id),
            entered -> snapshot.unseal(remember(entered)));
    if (opened.isPresent()) {
      lastKeys.replace(opened.get().unsealKeys());
    } else {
      skippedIds.add(id);
    }
    return opened;
  }

  /** Remembers the newly entered keys, and returns all static keys entered so far. */
  private List<byte[]> remember(List<byte[]> entered) {
    staticKeys.add(entered);
    return staticKeys.get();
  }

  /**
   * Returns whether the user has already entered the static seal key that encrypted the snapshot's
   * root key.
   */
  private boolean hasStaticKeyOf(SealedSnapshot snapshot) throws IOException {
    try {
      snapshot.staticKey(snapshot.seal().keyId(), staticKeys.get());
      return true;
    } catch (WrongKeyException notEntered) {
      return false;
    }
  }

  @Override
  public void close() {
    lastKeys.erase();
    clusterKeys.erase();
    staticKeys.erase();
  }
}
