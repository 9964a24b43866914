package vaultsnapshot.recovery.undo;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.apply.StepWriter;
import vaultsnapshot.recovery.apply.WriteProbe;
import vaultsnapshot.recovery.merge.SecretState;
import vaultsnapshot.recovery.merge.WantedWrite;
import vaultsnapshot.recovery.snapshot.LazyContent;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.kv.KvMetadata;
import vaultsnapshot.recovery.snapshot.kv.KvSecret;
import vaultsnapshot.recovery.snapshot.kv.KvSecretReader;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;
import vaultsnapshot.recovery.tasks.ParallelCalls;
import vaultsnapshot.recovery.write.api.LiveMount;
import vaultsnapshot.recovery.write.api.LiveSecret;

/**
 * Reverts the secrets of one KV engine through the API. The old values are streamed from the
 * snapshot from before the incident while they are written.
 */
record SecretWrites(LiveMount engine, StepWriter writer) {
  /** From this many secrets, scanning the engine is faster than computing each storage key. */
  private static final int MIN_SECRETS_FOR_FULL_SCAN = 1_000;

  private static final List<String> WHOLE_ENGINE = List.of("");

  void run(SnapshotMounts older, List<WantedWrite.KvSecret> secrets)
      throws IOException, InterruptedException {
    Map<String, WantedWrite.KvSecret> valueRevertsByName = new HashMap<>();
    NamespacedMount oldMount = older.byUuid(engine.uuid()).orElseThrow();
    ParallelCalls.run(
        engine.api().parallelism(),
        calls -> {
          for (WantedWrite.KvSecret secret : secrets) {
            if (secret.revertsValue()) {
              valueRevertsByName.put(secret.old().name(), secret);
            } else {
              calls.add(() -> write(secret, Optional::empty));
            }
          }
          Set<String> names = valueRevertsByName.keySet();
          new KvSecretReader(older.namespaceContaining(oldMount))
              .read(
                  oldMount.entry(),
                  names.size() < MIN_SECRETS_FOR_FULL_SCAN ? names : WHOLE_ENGINE,
                  new NewestVersionFilter(names),
                  (path, value) -> {
                    String name = path.substring(oldMount.entry().path().length());
                    WantedWrite.KvSecret secret =
                        Objects.requireNonNull(valueRevertsByName.get(name));
                    calls.add(() -> write(secret, () -> Optional.of(value.read())));
                  });
        });
  }

  /** Doesn't read the secret back, because {@link UndoVerdict} verifies all writes afterwards. */
  private void write(WantedWrite.KvSecret secret, LazyContent<Optional<KvSecret>> value)
      throws IOException, InterruptedException {
    writer.tryWrite(
        secret.item().path(), WriteProbe.withoutReadBack(() -> probeSecret(secret, value.read())));
  }

  private WriteProbe.ItemState probeSecret(WantedWrite.KvSecret secret, Optional<KvSecret> value)
      throws IOException, InterruptedException {
    LiveSecret liveSecret =
        new LiveSecret(engine, secret.old().name(), /* engineConfig= */ Json.of());
    if (isAsExpected(liveSecret, secret)) {
      return new WriteProbe.Pending(() -> liveSecret.write(secret.settings(), value));
    }
    boolean isWritten =
        value.isEmpty()
            ? liveSecret.hasMetadata()
            : liveSecret.hasNewValue(
                value.get(), secret.current().map(SecretState::version).orElse(0L));
    return isWritten && liveSecret.hasSettings(secret.settings())
        ? WriteProbe.DONE
        : WriteProbe.CHANGED;
  }

  private boolean isAsExpected(LiveSecret liveSecret, WantedWrite.KvSecret secret)
      throws IOException, InterruptedException {
    Optional<SecretState> expectedState = secret.current();
    String name = secret.old().name();
    if (!engine.isVersioned()) {
      return engine
          .read(name)
          .map(SecretState::hashOf)
          .equals(expectedState.flatMap(SecretState::valueHash));
    }
    if (expectedState.isEmpty()) {
      return !liveSecret.hasMetadata();
    }
    SecretState planned = expectedState.get();
    return liveSecret.isStillAtVersion(
            planned.version(), planned.writtenAt(), planned.valueHash().isPresent())
        && liveSecret.hasSettings(planned.settings())
        // Don't write back a value that somebody has destroyed since planning.
        && (!secret.revertsValue()
            || secret.isFromDestroyedVersion()
            || !liveSecret.isDestroyed(secret.old().version()));
  }

  /** Undeleting makes Vault recompute a version's deletion time from the current settings. */
  static WriteProbe.ItemState probeUndelete(
      LiveMount engine, WantedWrite.CancelDeletions cancellation)
      throws IOException, InterruptedException {
    JsonObject versions =
        Json.objectOrEmpty(
            engine.read("metadata/" + cancellation.secretName()).orElse(Json.of()), "versions");
    // Only undelete versions whose deletion time is still the one in the plan. A different time
    // means that someone has deleted the version on purpose since planning.
    List<Long> versionsToUndelete =
        cancellation.deletionTimes().keySet().stream()
            .filter(number ->
                Json.text(Json.objectOrEmpty(versions, number.toString()), "deletion_time")
                    .filter(time ->
                        !time.isEmpty()
                            && Instant.parse(time).equals(cancellation.deletionTimes().get(number)))
                    .isPresent())
            .toList();
    return versionsToUndelete.isEmpty()
        ? WriteProbe.DONE
        : new WriteProbe.Pending(() ->
            engine.write(
                "undelete/" + cancellation.secretName(), Json.of("versions", versionsToUndelete)));
  }

  private record NewestVersionFilter(Set<String> names) implements KvSecretReader.SecretFilter {
    @Override
    public boolean recordAndTestWanted(String name) {
      return names.contains(name);
    }

    @Override
    public Optional<Long> chooseVersion(KvMetadata secret, Instant takenAt) {
      return recordAndTestWanted(secret.name())
          ? Optional.of(secret.currentVersion())
          : Optional.empty();
    }
  }
}
