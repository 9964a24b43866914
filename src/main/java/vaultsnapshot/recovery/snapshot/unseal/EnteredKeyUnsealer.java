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
 * Opens snapshots of Shamir and static seals. It asks for keys only if the last ones don't fit.
 * Closing it erases them.
 */
final class EnteredKeyUnsealer implements AutoCloseable {
  private final UnsealDialog dialog;
  private final RememberedKeys lastKeys = new RememberedKeys();

  /** All static keys that were entered. One that was wrong for its prompt can fit a later one. */
  private final RememberedKeys staticKeys = new RememberedKeys();

  /** The IDs of the static keys that the user doesn't have. */
  private final Set<String> skippedIds = new HashSet<>();

  EnteredKeyUnsealer(UnsealDialog dialog) {
    this.dialog = dialog;
  }

  OpenSnapshot unseal(SealedSnapshot snapshot, KeyRequest.Owner owner)
      throws IOException, InterruptedException {
    if (!lastKeys.isEmpty()) {
      try {
        return snapshot.unseal(lastKeys.get());
      } catch (WrongKeyException otherKeys) {
        // Fall through, and ask the user for the keys.
      }
    }
    OpenSnapshot opened =
        snapshot.seal().isShamir()
            ? dialog.ask(
                KeyRequest.unsealKeys(owner, snapshot.requiredUnsealKeys()), snapshot::unseal)
            : unsealStatic(snapshot, owner);
    lastKeys.replace(opened.unsealKeys());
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

  /** Returns one key of a static seal. The caller erases it. */
  byte[] staticKey(SealedSnapshot snapshot, String id, KeyRequest.Owner owner)
      throws IOException, InterruptedException {
    try {
      return snapshot.staticKey(id, staticKeys.get()).clone();
    } catch (WrongKeyException notYetEntered) {
      return dialog.ask(
          KeyRequest.staticKey(owner, id),
          entered -> snapshot.staticKey(id, remember(entered)).clone());
    }
  }

  /**
   * Decrypts a snapshot with the static seal key of its time. Returns nothing if the user no longer
   * has that key.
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

  /** Returns whether the entered keys include the one that encrypted a static seal's root key. */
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
    staticKeys.erase();
  }
}
