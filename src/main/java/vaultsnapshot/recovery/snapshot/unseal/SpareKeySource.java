package vaultsnapshot.recovery.snapshot.unseal;

import java.io.IOException;
import java.util.List;
import vaultsnapshot.core.catalog.SpareKey;
import vaultsnapshot.recovery.snapshot.SealedSnapshot;

/** Finds spare keys, for example in the bucket. */
@FunctionalInterface
public interface SpareKeySource {
  /**
   * What a search has found.
   *
   * @param keys they may belong to other KMS keys than the snapshot's
   * @param adviceIfNone what the user can do if there are no keys
   */
  record Found(List<SpareKey> keys, String adviceIfNone) {}

  Found find(SealedSnapshot snapshot) throws IOException, InterruptedException;
}
