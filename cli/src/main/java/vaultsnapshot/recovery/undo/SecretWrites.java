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
import vaultsnapshot.recovery.apply.Probe;
import vaultsnapshot.recovery.apply.StepWriter;
import vaultsnapshot.recovery.merge.SecretState;
import vaultsnapshot.recovery.merge.WantedWrite;
import vaultsnapshot.recovery.snapshot.LazyContent;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.kv.KvMetadata;
import vaultsnapshot.recovery.snapshot.kv.KvSecret;
import vaultsnapshot.recovery.snapshot.kv.KvSecrets;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;
import vaultsnapshot.recovery.tasks.ParallelCalls;
import vaultsnapshot.recovery.write.api.LiveMount;
import vaultsnapshot.recovery.write.api.LiveSecret;

/**
 * Reverts the secrets of one KV engine through the API. The old values are streamed from the
 * snapshot from before the incident while they are written.
 */
record SecretWrites(LiveMount live, StepWriter writer) {
  /**
   * With at least this many secrets to write, scanning all of the engine's secrets in the snapshot
   * is faster than computing the storage key of each one.
   */
  private static final int MANY = 1_000;

  void run(SnapshotMounts older, List<WantedWrite.KvSecret> secrets)
      throws IOException, InterruptedException {
    Map<String, WantedWrite.KvSecret> withValue = new HashMap<>();
    NamespacedMount old = older.byUuid(live.uuid()).orElseThrow();
    ParallelCalls.run(
        live.api().parallelism(),
        calls -> {
          for (WantedWrite.KvSecret secret : secrets) {
            if (secret.revertsValue()) {
              withValue.put(secret.old().name(), secret);
            } else {
              calls.add(() -> write(secret, Optional::empty));
            }
          }
          new KvSecrets(older.namespaceContaining(old))
              .read(
                  old.entry(),
                  withValue.size() < MANY ? withValue.keySet() : List.of(""),
                  new Newest(withValue.keySet()),
                  (path, value) -> {
                    WantedWrite.KvSecret secret =
                        Objects.requireNonNull(
                            withValue.get(path.substring(old.entry().path().length())));
                    calls.add(() -> write(secret, () -> Optional.of(value.read())));
                  });
        });
  }

  private void write(WantedWrite.KvSecret secret, LazyContent<Optional<KvSecret>> value)
      throws IOException, InterruptedException {
    writer.attempt(secret.item().path(), Probe.withoutReadBack(() -> read(secret, value.read())));
  }

  private Probe.ItemState read(WantedWrite.KvSecret secret, Optional<KvSecret> value)
      throws IOException, InterruptedException {
    LiveSecret current = new LiveSecret(live, secret.old().name(), Json.of());
    if (isAsExpected(current, secret)) {
      return new Probe.Pending(() -> current.write(secret.settings(), value));
    }
    boolean hasValue =
        value.isEmpty()
            ? current.hasMetadata()
            : current.hasNewValue(
                value.get(), secret.current().map(SecretState::version).orElse(0L));
    return hasValue && current.hasSettings(secret.settings()) ? Probe.DONE : Probe.CHANGED;
  }

  private boolean isAsExpected(LiveSecret current, WantedWrite.KvSecret secret)
      throws IOException, InterruptedException {
    Optional<SecretState> expected = secret.current();
    String name = secret.old().name();
    if (!live.isVersioned()) {
      return live.read(name).map(SecretState::hashOf).equals(expected.flatMap(SecretState::hash));
    }
    if (expected.isEmpty()) {
      return !current.hasMetadata();
    }
    return current.isStillAtVersion(
            expected.get().version(), expected.get().writtenAt(), expected.get().hash().isPresent())
        && current.hasSettings(expected.get().settings())
        && (!secret.revertsValue()
            || secret.isFromDestroyedVersion()
            || !current.isDestroyed(secret.old().version()));
  }

  /**
   * Checks which secret versions are still scheduled for deletion, and returns the write that
   * cancels those deletions. The write undeletes the versions, which makes Vault recompute their
   * deletion time from the current settings.
   */
  static Probe.ItemState probeUndelete(LiveMount live, WantedWrite.CancelDeletions kept)
      throws IOException, InterruptedException {
    JsonObject versions =
        Json.objectOrEmpty(live.read("metadata/" + kept.secret()).orElse(Json.of()), "versions");
    // Only undelete versions whose deletion time is still the one in the plan. A different time
    // means that someone has deleted the version on purpose since planning.
    List<Long> unchanged =
        kept.deletionTimes().keySet().stream()
            .filter(number ->
                Json.text(Json.objectOrEmpty(versions, number.toString()), "deletion_time")
                    .filter(time ->
                        !time.isEmpty()
                            && Instant.parse(time).equals(kept.deletionTimes().get(number)))
                    .isPresent())
            .toList();
    return unchanged.isEmpty()
        ? Probe.DONE
        : new Probe.Pending(
            () -> live.write("undelete/" + kept.secret(), Json.of("versions", unchanged)));
  }

  /** A filter that selects the newest version of each of the named secrets. */
  private record Newest(Set<String> names) implements KvSecrets.SecretFilter {
    @Override
    public boolean recordAndTestWanted(String name) {
      return names.contains(name);
    }

    @Override
    public Optional<Long> version(KvMetadata secret, Instant takenAt) {
      return recordAndTestWanted(secret.name())
          ? Optional.of(secret.currentVersion())
          : Optional.empty();
    }
  }
}
