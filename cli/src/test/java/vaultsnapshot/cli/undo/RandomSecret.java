package vaultsnapshot.cli.undo;

import com.google.gson.JsonObject;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.operator.OperatedCluster;
import vaultsnapshot.support.servers.vault.BaoAnswer;

/** A KV v2 secret that gets random writes, and remembers what the API showed after each phase. */
final class RandomSecret {
  /** Few values make the coincidences likely, such as a write that repeats an earlier one. */
  private static final List<String> VALUES = List.of("A", "B", "C", "D");

  enum Phase {
    BEFORE_FIRST_SNAPSHOT,
    BEFORE_START,
    WITHIN_RANGE,
    AFTER_END,
    AFTER_SECOND_SNAPSHOT
  }

  /** The secret at the end of a phase. It has no value if it is soft-deleted or doesn't exist. */
  record State(Optional<JsonObject> value, int version, int oldestVersion, int writesInPhase) {}

  private final OperatedCluster vault;
  private final String name;
  private final Random random;
  private final int maxVersions;
  private final List<String> story = new ArrayList<>();
  private final Map<Phase, State> states = new EnumMap<>(Phase.class);
  private final Set<JsonObject> valuesUpToStart = new HashSet<>();
  private int version;

  RandomSecret(OperatedCluster vault, String name, Random random) {
    this.vault = vault;
    this.name = name;
    this.random = random;
    this.maxVersions = random.nextInt(3) == 0 ? 1 + random.nextInt(3) : 10;
    if (maxVersions < 10) {
      vault.write("secret/metadata/" + name, "{'max_versions':%d}", maxVersions);
    }
  }

  void play(Phase phase) {
    boolean isFirst = phase == Phase.BEFORE_FIRST_SNAPSHOT;
    int percentWritten =
        switch (phase) {
          case BEFORE_FIRST_SNAPSHOT -> 90;
          case BEFORE_START -> 50;
          case WITHIN_RANGE -> 70;
          case AFTER_END -> 40;
          case AFTER_SECOND_SNAPSHOT -> 15;
        };
    int count = random.nextInt(100) < percentWritten ? 1 + random.nextInt(3) : 0;
    for (int i = 0; i < count; i++) {
      story.add(writeSomething());
      if (phase == Phase.BEFORE_START) {
        readValue().ifPresent(valuesUpToStart::add);
      }
    }
    story.add("/");

    Optional<JsonObject> value = readValue();
    value.filter(_ -> isFirst).ifPresent(valuesUpToStart::add);
    states.put(phase, new State(value, version, Math.max(1, version - maxVersions + 1), count));
  }

  private String writeSomething() {
    Optional<JsonObject> current = readValue();
    String letter = VALUES.get(random.nextInt(VALUES.size()));
    int choice = random.nextInt(10);
    if (choice == 0 && current.isPresent()) {
      vault.delete(dataPath());
      return "rm";
    }
    if (choice == 1 && current.isPresent()) {
      vault.admin().patch(dataPath(), Json.of("data", Json.of("patched", letter)));
      version++;
      return "patch:" + letter;
    }
    if (choice <= 3 && current.isPresent()) {
      put(current.get());
      return "same";
    }
    if (choice <= 5 && version > 1) {
      int target = 1 + random.nextInt(version - 1);
      Optional<JsonObject> older = read(dataPath() + "?version=" + target);
      if (older.isPresent()) {
        put(older.get());
        return "rollback:" + target;
      }
    }
    put(Json.of("value", letter));
    return letter;
  }

  private void put(JsonObject value) {
    vault.admin().post(dataPath(), Json.of("data", value));
    version++;
  }

  Optional<JsonObject> readValue() {
    return read(dataPath());
  }

  private Optional<JsonObject> read(String path) {
    BaoAnswer answer = vault.admin().call("GET", path, Optional.empty());
    return answer.status() == 404 ? Optional.empty() : Json.object(answer.data(), "data");
  }

  private String dataPath() {
    return "secret/data/" + name;
  }

  String path() {
    return "secret/" + name;
  }

  State after(Phase phase) {
    return Objects.requireNonNull(states.get(phase));
  }

  /** Returns whether the secret had this value between the first snapshot and the start. */
  boolean hadUpToStart(JsonObject value) {
    return valuesUpToStart.contains(value);
  }

  @Override
  public String toString() {
    return "%s (max_versions=%d): %s".formatted(path(), maxVersions, String.join(" ", story));
  }
}
