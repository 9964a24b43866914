package vaultsnapshot.recovery.snapshot.unseal;

import java.io.IOException;
import java.util.List;
import vaultsnapshot.core.catalog.SpareKey;
import vaultsnapshot.recovery.snapshot.SealedSnapshot;

/** Finds the spare keys that may decrypt a snapshot, for example in the S3 bucket. */
@FunctionalInterface
public interface SpareKeySource {
  /** The keys can include spare keys for a different KMS key than the snapshot's. */
  record FoundSpareKeys(List<SpareKey> keys, String adviceIfNone) {}

  FoundSpareKeys find(SealedSnapshot snapshot) throws IOException, InterruptedException;
}
