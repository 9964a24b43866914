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
import vaultsnapshot.recovery.write.api.KvEngineLimits;
import vaultsnapshot.recovery.write.api.LiveSecret;
import vaultsnapshot.recovery.write.api.MountClient;

/** Reverts one KV engine's secrets through the API, streaming old values from the snapshot. */
record KvSecretReverter(MountClient engine, StepWriter writer) {
  /** From this many secrets, scanning the engine is faster than computing each storage key. */
  private static final int MIN_SECRETS_FOR_FULL_SCAN = 1_000;

  private static final List<String> WHOLE_ENGINE = List.of("");

  void run(SnapshotMounts mountsBefore, List<WantedWrite.KvSecret> secrets)
      throws IOException, InterruptedException {
    Map<String, WantedWrite.KvSecret> valueReverts = new HashMap<>();
    NamespacedMount mountBefore = mountsBefore.byUuid(engine.uuid()).orElseThrow();
    ParallelCalls.run(
        engine.api().parallelism(),
        calls -> {
          for (WantedWrite.KvSecret secret : secrets) {
            if (!secret.revertsValue()) {
              calls.add(() -> writeIfAsPlanned(secret, Optional::empty));
            } else if (secret.original().heldValue().isPresent()) {
              calls.add(() -> writeIfAsPlanned(secret, () -> heldValueOf(secret)));
            } else {
              valueReverts.put(secret.original().name(), secret);
            }
          }
          Set<String> names = valueReverts.keySet();
          new KvSecretReader(mountsBefore.namespaceReaderOf(mountBefore))
              .read(
                  mountBefore.tableEntry(),
                  names.size() < MIN_SECRETS_FOR_FULL_SCAN ? names : WHOLE_ENGINE,
                  new NewestVersionFilter(names),
                  (path, value) -> {
                    String name = path.substring(mountBefore.tableEntry().path().length());
                    WantedWrite.KvSecret secret = Objects.requireNonNull(valueReverts.get(name));
                    calls.add(() -> writeIfAsPlanned(secret, () -> Optional.of(value.read())));
                  });
        });
  }

  private static Optional<KvSecret> heldValueOf(WantedWrite.KvSecret secret) {
    String path = secret.item().path().text();
    return secret
        .original()
        .heldValue()
        .map(data ->
            new KvSecret(path, data, Optional.empty(), secret.settings(), /* isDeleted= */ false));
  }

  /** Probes first, but afterwards only on an error, as {@link UndoVerdict} verifies all writes. */
  private void writeIfAsPlanned(WantedWrite.KvSecret secret, LazyContent<Optional<KvSecret>> value)
      throws IOException, InterruptedException {
    writer.tryWrite(
        secret.item().path(), WriteProbe.readBackOnError(() -> probeSecret(secret, value.read())));
  }

  /** Without a value, writes only settings. Writing doesn't use the engine's configuration. */
  private WriteProbe.ItemState probeSecret(WantedWrite.KvSecret secret, Optional<KvSecret> value)
      throws IOException, InterruptedException {
    LiveSecret live = new LiveSecret(engine, secret.original().name(), KvEngineLimits.UNKNOWN);
    if (isAsPlanned(live, secret)) {
      return new WriteProbe.NeedsWrite(() -> live.write(secret.settings(), value));
    }
    boolean isWritten =
        value.isEmpty()
            ? live.hasMetadata()
            : live.hasNewCurrentValue(
                value.get(), secret.current().map(SecretState::version).orElse(0L));
    return isWritten && live.hasSettings(secret.settings())
        ? WriteProbe.AS_WANTED
        : WriteProbe.DRIFTED;
  }

  private boolean isAsPlanned(LiveSecret live, WantedWrite.KvSecret secret)
      throws IOException, InterruptedException {
    Optional<SecretState> atPlanIfAny = secret.current();
    String name = secret.original().name();
    if (!engine.isKvV2()) {
      return engine
          .read(name)
          .map(SecretState::hashOf)
          .equals(atPlanIfAny.flatMap(SecretState::valueHash));
    }
    if (atPlanIfAny.isEmpty()) {
      return !live.hasMetadata();
    }
    SecretState atPlan = atPlanIfAny.get();
    return live.isStillAtVersion(
            atPlan.version(), atPlan.writtenAt(), atPlan.valueHash().isPresent())
        && live.hasSettings(atPlan.settings())
        // Don't write back a value that somebody has destroyed since planning. If it was destroyed
        // earlier, the plan has said that it comes from the snapshot.
        && (!secret.revertsValue()
            || secret.isFromDestroyedVersion()
            || !live.isDestroyed(secret.original().version()));
  }

  /** Cancels by undeleting, which recomputes a deletion time from the current settings. */
  static WriteProbe.ItemState probeCancelDeletions(
      MountClient engine, WantedWrite.CancelDeletions cancellation)
      throws IOException, InterruptedException {
    JsonObject versions =
        Json.objectOrEmpty(
            engine.read("metadata/" + cancellation.secretName()).orElse(Json.of()), "versions");
    // Only undelete versions whose deletion time is still the one in the plan. A different time
    // means that someone has deleted the version on purpose since planning.
    List<Long> scheduled =
        cancellation.deletionTimes().keySet().stream()
            .filter(number ->
                Json.text(Json.objectOrEmpty(versions, number.toString()), "deletion_time")
                    .filter(time ->
                        !time.isEmpty()
                            && Instant.parse(time).equals(cancellation.deletionTimes().get(number)))
                    .isPresent())
            .toList();
    return scheduled.isEmpty()
        ? WriteProbe.AS_WANTED
        : new WriteProbe.NeedsWrite(() ->
            engine.write("undelete/" + cancellation.secretName(), Json.of("versions", scheduled)));
  }

  private record NewestVersionFilter(Set<String> names) implements KvSecretReader.SecretSelector {
    @Override
    public boolean visitAndSelect(String name) {
      return names.contains(name);
    }

    @Override
    public Optional<Long> chooseVersion(KvMetadata metadata, Instant takenAt) {
      return visitAndSelect(metadata.name())
          ? Optional.of(metadata.currentVersion())
          : Optional.empty();
    }
  }
}
