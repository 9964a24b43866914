package vaultsnapshot.recovery.write.api;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.LongPredicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.merge.SecretState;
import vaultsnapshot.recovery.plan.FieldDiff;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.SideEffect;

/**
 * The settings that decide which versions of a KV secret survive a write, for both commands. The
 * secret's wanted settings are written before its value.
 *
 * @param current the secret's settings now
 * @param wanted the secret's settings after the write
 * @param engine the settings of its engine at the time of the write
 */
public record SecretLimits(JsonObject current, JsonObject wanted, JsonObject engine) {

  public static final List<String> NAMES = List.of("delete_version_after", "max_versions");
  private static final long DEFAULT_VERSIONS = 10;

  /** Returns whether these fields of a secret or mount decide which versions survive a write. */
  public static boolean areAmong(List<FieldDiff> fields) {
    return fields.stream().map(FieldDiff::name).anyMatch(NAMES::contains);
  }

  /** Fails if a mount's limits aren't those from which the plan has computed the lost versions. */
  public static void requireAsPlanned(LiveMount mount, JsonObject planned)
      throws IOException, InterruptedException {
    JsonObject live = mount.readConfig();
    if (!live.isEmpty() && !SecretState.FIELDS.differing(NAMES, live, planned).isEmpty()) {
      throw new ExplainedException(
          "The mount's max_versions or delete_version_after has changed since the plan was made. Create a new plan.");
    }
  }

  /** Returns a note if {@code delete_version_after} will delete the new version. */
  public Optional<Note> deletion() {
    return shorterLifetime(wanted, engine).map(SideEffect.DELETED_AFTER::note);
  }

  /** Returns after which time Vault deletes a new version of a secret with these settings. */
  public static Optional<Duration> lifetime(JsonObject own, JsonObject engine) {
    return shorterLifetime(own, engine).map(SecretLimits::parse);
  }

  private static Optional<String> shorterLifetime(JsonObject own, JsonObject engine) {
    return Stream.of(own, engine)
        .flatMap(settings -> Json.text(settings, "delete_version_after").stream())
        .filter(time -> time.matches("(\\d+h)?(\\d+m)?[\\d.]+s") && !time.equals("0s"))
        .min(Comparator.comparing(SecretLimits::parse));
  }

  private static Duration parse(String time) {
    return Duration.parse("PT" + time);
  }

  /** Returns whether a new version in KV v2 destroys the current one. */
  public boolean keepsOneVersion() {
    return limitWith(current) == 1 || limitWith(wanted) == 1;
  }

  /**
   * Returns a warning if the wanted {@code max_versions} is lower than the secret's number of
   * versions.
   */
  public Optional<Note> destruction(int versions) {
    return limitWith(wanted) != limitWith(current) && versions > limitWith(wanted)
        ? Optional.of(SideEffect.DESTROYS_VERSIONS.note())
        : Optional.empty();
  }

  /** Names the versions that a new one pushes out of the history, unless they are destroyed. */
  public List<Note> eviction(long currentVersion, int count, LongPredicate isDestroyed) {
    // If the token can't read the engine's limit, a truncated history reveals it.
    long limit =
        engine.isEmpty() && count < currentVersion
            ? Math.min(count, limitWith(wanted))
            : limitWith(wanted);
    return SideEffect.EVICTS_VERSIONS.ifAny(
        LongStream.rangeClosed(
                currentVersion - count + 1, Math.min(currentVersion, currentVersion + 1 - limit))
            .filter(isDestroyed.negate())
            .boxed()
            .toList());
  }

  /** Returns whether the limit comes from a mount's configuration that couldn't be read. */
  boolean mayBeLower() {
    return engine.isEmpty() && Json.wholeNumber(wanted, "max_versions").orElse(0L) == 0;
  }

  private long limitWith(JsonObject own) {
    return limit(own, engine);
  }

  /** Returns how many versions a secret keeps. Vault takes the higher one of both settings. */
  public static long limit(JsonObject own, JsonObject engine) {
    long limit =
        Stream.of(own, engine)
            .mapToLong(settings -> Json.wholeNumber(settings, "max_versions").orElse(0L))
            .max()
            .orElse(0);
    return limit == 0 ? DEFAULT_VERSIONS : limit;
  }

  /** Leaves out the cluster's data. */
  @Override
  public String toString() {
    return "limits of a secret";
  }
}
