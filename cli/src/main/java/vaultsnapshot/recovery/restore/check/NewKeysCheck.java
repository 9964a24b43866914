package vaultsnapshot.recovery.restore.check;

import java.io.IOException;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;

/** Checks that the target of {@code restore --new-keys} has keys that the snapshot can't reveal. */
public final class NewKeysCheck {
  private NewKeysCheck() {}

  /**
   * Compares the keyrings, because one shared key is enough: a cluster never drops an encryption
   * key, and accepts batch tokens under any of them. {@code Provenance} won't do here, because it
   * reports derived keys only for an authentic snapshot with another seal key.
   *
   * @param target a fresh snapshot of the target cluster
   */
  public static void requireUnrelatedKeys(UnsealedSnapshot snapshot, UnsealedSnapshot target)
      throws IOException {
    if (target.keyring().sharesKeyWith(snapshot.keyring())) {
      throw refusal("this cluster has the snapshot's encryption keys");
    }
    if (target.keysForTestCopy().containsDerivedKey(target.keyring(), snapshot.keyring())) {
      throw refusal("this cluster is a copy, whose keys are derived from the snapshot's");
    }
  }

  private static InvalidInputException refusal(String reason) {
    return new InvalidInputException(
        "--new-keys",
        "%s, so the old keys would still decrypt its data. Set VAULT_ADDR to a newly initialized cluster (docs/outage/replace-keys.md). The cluster was not changed."
            .formatted(reason));
  }
}
