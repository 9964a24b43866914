package vaultsnapshot.support.snapshots;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.recovery.snapshot.LazyContent;
import vaultsnapshot.recovery.snapshot.kv.KvMetadata;
import vaultsnapshot.recovery.snapshot.kv.KvSecret;
import vaultsnapshot.recovery.snapshot.kv.KvSecretReader;

/** Chooses the newest version of each secret that isn't deleted. */
public final class AllSecrets implements KvSecretReader.SecretSelector {
  private AllSecrets() {}

  /** Reads all secrets of an engine. */
  public static void read(
      KvSecretReader secrets, String engine, LazyContent.Visitor<KvSecret> receiver)
      throws IOException, InterruptedException {
    secrets.read(
        secrets.namespace().mountOf(engine).orElseThrow(), List.of(""), new AllSecrets(), receiver);
  }

  @Override
  public boolean visitAndSelect(String name) {
    return true;
  }

  @Override
  public Optional<Long> chooseVersion(KvMetadata metadata, Instant takenAt) {
    return metadata.isDeletedOrGone(takenAt)
        ? Optional.empty()
        : Optional.of(metadata.currentVersion());
  }
}
