package vaultsnapshot.recovery.undo.write;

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
import vaultsnapshot.recovery.merge.SecretState;
import vaultsnapshot.recovery.merge.Wanted;
import vaultsnapshot.recovery.snapshot.Engine;
import vaultsnapshot.recovery.snapshot.Engines;
import vaultsnapshot.recovery.snapshot.kv.KvMetadata;
import vaultsnapshot.recovery.snapshot.kv.KvSecret;
import vaultsnapshot.recovery.snapshot.kv.KvSecrets;
import vaultsnapshot.recovery.write.api.ChangedSincePlan;
import vaultsnapshot.recovery.write.api.LiveEngine;
import vaultsnapshot.recovery.write.api.LiveSecret;
import vaultsnapshot.recovery.write.api.WriteLog;

/**
 * Writes the secrets of one KV engine. It reads their old values from the snapshot as it goes.
 *
 * @param isEngineUnchanged whether the engine is still at the path that it had in the plan
 */
record SecretWrites(LiveEngine live, boolean isEngineUnchanged, WriteLog log) {
  /** From so many secrets on, reading all names is faster than computing the keys of these. */
  private static final int MANY = 1_000;

  void run(Engines older, List<Wanted.KvSecret> secrets) throws IOException, InterruptedException {
    Map<String, Wanted.KvSecret> withValue = new HashMap<>();
    Engine old = older.byUuid(live.uuid()).orElseThrow();
    ParallelCalls.run(calls -> {
      for (Wanted.KvSecret secret : secrets) {
        if (secret.getsOldValue()) {
          withValue.put(secret.old().name(), secret);
        } else {
          calls.add(() -> log.attempt(secret.item().path(), () -> write(secret, Optional.empty())));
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
                calls.add(() ->
                    log.attempt(
                        secret.item().path(), () -> write(secret, Optional.of(value.read()))));
              });
    });
  }

  private void write(Wanted.KvSecret secret, Optional<KvSecret> value)
      throws IOException, InterruptedException {
    ChangedSincePlan.throwUnless(isEngineUnchanged);
    LiveSecret present = new LiveSecret(live, secret.old().name(), Json.of());
    ChangedSincePlan.throwUnless(isAsExpected(present, secret));
    present.write(secret.settings(), value);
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
        && present.hasSettings(expected.get().settings());
  }

  /** Undeleting gives a version the time of deletion that the present settings call for. */
  static void keep(LiveEngine live, Wanted.KeptVersions kept)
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
    if (!unchanged.isEmpty()) {
      live.write("undelete/" + kept.secret(), Json.of("versions", unchanged));
    }
  }

  /** Chooses the newest versions of some secrets. */
  private record Newest(Set<String> names) implements KvSecrets.SecretFilter {
    @Override
    public boolean wants(String name) {
      return names.contains(name);
    }

    @Override
    public Optional<Long> version(KvMetadata secret, Instant takenAt) {
      return Optional.of(secret.currentVersion()).filter(_ -> wants(secret.name()));
    }
  }
}
