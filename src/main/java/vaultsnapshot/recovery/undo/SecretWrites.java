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
import vaultsnapshot.core.tasks.ParallelCalls;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.apply.Probe;
import vaultsnapshot.recovery.apply.StepWriter;
import vaultsnapshot.recovery.merge.SecretState;
import vaultsnapshot.recovery.merge.Wanted;
import vaultsnapshot.recovery.snapshot.Content;
import vaultsnapshot.recovery.snapshot.Engine;
import vaultsnapshot.recovery.snapshot.Engines;
import vaultsnapshot.recovery.snapshot.kv.KvMetadata;
import vaultsnapshot.recovery.snapshot.kv.KvSecret;
import vaultsnapshot.recovery.snapshot.kv.KvSecrets;
import vaultsnapshot.recovery.write.api.LiveEngine;
import vaultsnapshot.recovery.write.api.LiveSecret;

/** Writes the secrets of one KV engine. It reads their old values from the snapshot as it goes. */
record SecretWrites(LiveEngine live, StepWriter writer) {
  /** From so many secrets on, reading all names is faster than computing the keys of these. */
  private static final int MANY = 1_000;

  void run(Engines older, List<Wanted.KvSecret> secrets) throws IOException, InterruptedException {
    Map<String, Wanted.KvSecret> withValue = new HashMap<>();
    Engine old = older.byUuid(live.uuid()).orElseThrow();
    ParallelCalls.run(
        live.api().sender()::concurrency,
        calls -> {
          for (Wanted.KvSecret secret : secrets) {
            if (secret.getsOldValue()) {
              withValue.put(secret.old().name(), secret);
            } else {
              calls.add(() -> write(secret, Optional::empty));
            }
          }
          new KvSecrets(older.home(old))
              .read(
                  old.mount(),
                  withValue.size() < MANY ? withValue.keySet() : List.of(""),
                  new Newest(withValue.keySet()),
                  (path, value) -> {
                    Wanted.KvSecret secret =
                        Objects.requireNonNull(
                            withValue.get(path.substring(old.mount().path().length())));
                    calls.add(() -> write(secret, () -> Optional.of(value.read())));
                  });
        });
  }

  private void write(Wanted.KvSecret secret, Content<Optional<KvSecret>> value)
      throws IOException, InterruptedException {
    writer.attempt(secret.item().path(), Probe.trusting(() -> read(secret, value.read())));
  }

  private Probe.Reading read(Wanted.KvSecret secret, Optional<KvSecret> value)
      throws IOException, InterruptedException {
    LiveSecret present = new LiveSecret(live, secret.old().name(), Json.of());
    if (isAsExpected(present, secret)) {
      return new Probe.Pending(() -> present.write(secret.settings(), value));
    }
    boolean hasValue =
        value.isEmpty()
            ? present.hasMetadata()
            : present.hasNewValue(
                value.get(), secret.expected().map(SecretState::version).orElse(0L));
    return hasValue && present.hasSettings(secret.settings()) ? Probe.DONE : Probe.CHANGED;
  }

  private boolean isAsExpected(LiveSecret present, Wanted.KvSecret secret)
      throws IOException, InterruptedException {
    Optional<SecretState> expected = secret.expected();
    String name = secret.old().name();
    if (!live.isVersioned()) {
      return live.read(name).map(SecretState::hashOf).equals(expected.flatMap(SecretState::hash));
    }
    if (expected.isEmpty()) {
      return !present.hasMetadata();
    }
    return present.isAsAt(
            expected.get().version(), expected.get().writtenAt(), expected.get().hash().isPresent())
        && present.hasSettings(expected.get().settings())
        && (!secret.getsOldValue()
            || secret.isFromDestroyedVersion()
            || !present.isDestroyed(secret.old().version()));
  }

  /** Undeleting gives a version the time of deletion that the present settings call for. */
  static Probe.Reading keep(LiveEngine live, Wanted.KeptVersions kept)
      throws IOException, InterruptedException {
    JsonObject versions =
        Json.objectOrEmpty(live.read("metadata/" + kept.secret()).orElse(Json.of()), "versions");
    // One that was deleted on purpose since the plan has another time.
    List<Long> unchanged =
        kept.ends().keySet().stream()
            .filter(number ->
                Json.text(Json.objectOrEmpty(versions, number.toString()), "deletion_time")
                    .filter(time ->
                        !time.isEmpty() && Instant.parse(time).equals(kept.ends().get(number)))
                    .isPresent())
            .toList();
    return unchanged.isEmpty()
        ? Probe.DONE
        : new Probe.Pending(
            () -> live.write("undelete/" + kept.secret(), Json.of("versions", unchanged)));
  }

  /** Chooses the newest versions of some secrets. */
  private record Newest(Set<String> names) implements KvSecrets.SecretFilter {
    @Override
    public boolean wants(String name) {
      return names.contains(name);
    }

    @Override
    public Optional<Long> version(KvMetadata secret, Instant takenAt) {
      return wants(secret.name()) ? Optional.of(secret.currentVersion()) : Optional.empty();
    }
  }
}
