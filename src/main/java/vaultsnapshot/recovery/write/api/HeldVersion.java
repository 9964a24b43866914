package vaultsnapshot.recovery.write.api;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.vault.Polling;
import vaultsnapshot.recovery.plan.FieldDiffs;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.Notice;
import vaultsnapshot.recovery.plan.Problem;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.write.compare.Difference;
import vaultsnapshot.recovery.write.compare.Difference.State;
import vaultsnapshot.recovery.write.compare.LiveComparison;

/**
 * A version of a KV v2 secret that Vault still holds, chosen by its date without decrypting a
 * snapshot. After a restore, the snapshot may contain a different version.
 */
public final class HeldVersion {
  private final LiveEngine engine;
  private final String name;
  private final LiveSecret secret;
  private final long number;

  private HeldVersion(LiveEngine engine, String name, LiveSecret secret, long number) {
    this.engine = engine;
    this.name = name;
    this.secret = secret;
    this.number = number;
  }

  /**
   * Finds the version that was the newest at {@code time}, unless its value is the current one.
   *
   * @param version the version that the user wants instead
   */
  public static Optional<HeldVersion> find(
      LiveEngine engine, String name, Instant time, Optional<Long> version)
      throws IOException, InterruptedException {
    LiveSecret secret = new LiveSecret(engine, name, engine.readConfig());
    SecretVersions versions = secret.versions();
    Optional<HeldVersion> held =
        version
            .or(() -> versions.newestAt(time))
            .filter(number -> versions.existedAt(number, time) && !versions.isDestroyed(number))
            // Vault would delete the version again.
            .filter(_ -> secret.currentLimits().deletion().isEmpty())
            .map(number -> new HeldVersion(engine, name, secret, number));
    return held.isEmpty() || Task.unlessRefused(held.get()::isCurrentValue).orElse(false)
        ? Optional.empty()
        : held;
  }

  /** Returns which {@code vault kv} commands make it current. */
  public Note advice() {
    return Problem.VERSION_STILL_HELD.note(
        number, secret.versions().isDeleted(number), number != secret.versions().current());
  }

  public Note caveat() {
    return Notice.VERSION_CHOSEN_BY_DATE.note(
        number, secret.versions().createdTime(number).truncatedTo(ChronoUnit.SECONDS));
  }

  /** Returns the write that makes it current, or nothing if that needs the snapshot's data. */
  public Optional<LiveComparison> plan() throws IOException, InterruptedException {
    long current = secret.versions().current();
    if (number == current) {
      return secret.canUndelete()
          ? Optional.of(new LiveComparison(secret.undeletion(), this::undelete))
          : Optional.empty();
    }
    Optional<JsonObject> value = read(number);
    if (value.isEmpty() || mayBeRounded(value.get()) || secret.currentLimits().keepsOneVersion()) {
      return Optional.empty();
    }
    Difference difference =
        Difference.of(State.DIFFERENT, secret.versions().evictionBy(secret.currentLimits()))
            .plus(State.DIFFERENT, List.of(SideEffect.KEEPS_VERSION.note(current)))
            .changing(
                State.DIFFERENT,
                FieldDiffs.ofSecret(
                    read(current).orElseGet(JsonObject::new).asMap(),
                    value.get().asMap(),
                    JsonElement::equals));
    return Optional.of(new LiveComparison(difference, () -> rollBack(value.get())));
  }

  /** KV v2 rounds long numbers in its responses, so copying them would change the value. */
  private static boolean mayBeRounded(JsonElement value) {
    return switch (value) {
      case JsonObject object ->
          object.asMap().values().stream().anyMatch(HeldVersion::mayBeRounded);
      case JsonArray array -> array.asList().stream().anyMatch(HeldVersion::mayBeRounded);
      case JsonPrimitive single ->
          single.isNumber() && !single.getAsString().matches("-?\\d{1,15}");
      default -> false;
    };
  }

  private void undelete() throws IOException, InterruptedException {
    requireUnchanged();
    secret.undelete();
    awaitReadable(number);
  }

  private void rollBack(JsonObject value) throws IOException, InterruptedException {
    requireUnchanged();
    long current = secret.versions().current();
    engine
        .api()
        .write(
            engine.path() + "data/" + name,
            Json.of("options", Json.of("cas", current), "data", value),
            value);
    awaitReadable(current + 1);
  }

  private void requireUnchanged() throws IOException, InterruptedException {
    ChangedSincePlan.throwUnless(
        engine.isUnchanged() && engine.read("metadata/" + name).equals(secret.metadata()));
  }

  private void awaitReadable(long version) throws IOException, InterruptedException {
    boolean isCurrent =
        Polling.REAL_TIME.until(
            IdentityWrites.STANDBY_DELAY,
            () -> {
              SecretVersions now = new SecretVersions(engine.read("metadata/" + name));
              return now.current() == version && now.isReadable(version);
            });
    if (!isCurrent) {
      throw new ExplainedException(
          "Vault accepted the write, but version %d is deleted or no longer current. Run the command again."
              .formatted(version));
    }
  }

  private boolean isCurrentValue() throws IOException, InterruptedException {
    Optional<JsonObject> value = read(number);
    return value.isPresent() && value.equals(read(secret.versions().current()));
  }

  private Optional<JsonObject> read(long version) throws IOException, InterruptedException {
    return engine
        .api()
        .read(engine.path() + "data/" + name, Long.toString(version))
        .flatMap(response -> Json.object(response, "data"));
  }
}
