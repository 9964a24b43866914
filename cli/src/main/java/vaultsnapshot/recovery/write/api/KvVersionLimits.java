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
 * The {@code max_versions} and {@code delete_version_after} limits that decide which versions of a
 * KV secret survive a write by {@code recover} or {@code undo}. The secret's wanted settings are
 * written before its value, so they apply to the new version.
 *
 * @param currentSettings the secret's metadata settings in the running cluster
 * @param wantedSettings the secret's metadata settings after the write
 * @param engine the limits of the KV engine at the time of the write
 */
public record KvVersionLimits(
    JsonObject currentSettings, JsonObject wantedSettings, KvEngineLimits engine) {

  public static final List<String> FIELD_NAMES = List.of("delete_version_after", "max_versions");

  public static boolean changesLimits(List<FieldDiff> fields) {
    return fields.stream().map(FieldDiff::name).anyMatch(FIELD_NAMES::contains);
  }

  /**
   * Fails if a KV engine's version limits have changed since planning, because the plan's warnings
   * about lost versions are based on them. Passes if the token may not read the limits.
   */
  public static void requireAsPlanned(MountClient mount, JsonObject plannedConfig)
      throws IOException, InterruptedException {
    JsonObject liveConfig = mount.readKvConfig();
    if (!liveConfig.isEmpty()
        && !SecretState.FIELD_RULES
            .differingFields(FIELD_NAMES, liveConfig, plannedConfig)
            .isEmpty()) {
      throw new ExplainedException(
          "The mount's max_versions or delete_version_after has changed since the plan was made. Create a new plan.");
    }
  }

  public Optional<Note> autoDeleteNote() {
    return lifetimeText(wantedSettings, engine.config()).map(SideEffect.DELETED_AFTER::note);
  }

  /** Returns the shorter of the two {@code delete_version_after}, or empty if none applies. */
  public static Optional<Duration> versionLifetime(JsonObject secret, JsonObject engineConfig) {
    return lifetimeText(secret, engineConfig).map(KvVersionLimits::parseDuration);
  }

  /** Returns whether a secret's own {@code delete_version_after} gets shorter, or is turned on. */
  boolean shortensLifetime() {
    Optional<Duration> current = versionLifetime(currentSettings, /* engineConfig= */ Json.of());
    return versionLifetime(wantedSettings, /* engineConfig= */ Json.of())
        .filter(wanted -> current.isEmpty() || wanted.compareTo(current.get()) < 0)
        .isPresent();
  }

  private static Optional<String> lifetimeText(JsonObject secret, JsonObject engineConfig) {
    // An engine stores any negative duration as -1s, which also turns off its secrets' expiry.
    if (Json.text(engineConfig, "delete_version_after").equals(Optional.of("-1s"))) {
      return Optional.empty();
    }
    return Stream.of(secret, engineConfig)
        .flatMap(settings -> Json.text(settings, "delete_version_after").stream())
        .filter(text -> text.matches("(\\d+h)?(\\d+m)?[\\d.]+s") && !text.equals("0s"))
        .min(Comparator.comparing(KvVersionLimits::parseDuration));
  }

  private static Duration parseDuration(String text) {
    return Duration.parse("PT" + text);
  }

  boolean isOldOrNewLimitOne() {
    return engine.maxVersionsOf(currentSettings) == 1 || engine.maxVersionsOf(wantedSettings) == 1;
  }

  /**
   * Returns whether writing a new version destroys the current one. A write that raises {@code
   * max_versions} from 1 normally keeps it, but that isn't assumed if the engine's configuration is
   * unknown.
   */
  public boolean likelyLosesCurrentVersion() {
    return engine.isUnknown() ? isOldOrNewLimitOne() : engine.maxVersionsOf(wantedSettings) == 1;
  }

  /** Returns false whenever the outcome is uncertain, so use it for promises to the user. */
  public boolean surelyKeepsCurrentVersion() {
    return !isOldOrNewLimitOne() && !isMaxVersionsUnknown();
  }

  /** Warns if the write changes the limit to fewer versions than the secret has. */
  public Optional<Note> loweredLimitWarning(int versionCount) {
    long limit = engine.maxVersionsOf(wantedSettings);
    boolean destroys = limit != engine.maxVersionsOf(currentSettings) && versionCount > limit;
    return destroys ? Optional.of(SideEffect.DESTROYS_VERSIONS.note()) : Optional.empty();
  }

  /**
   * Returns whether the wanted {@code max_versions} is lower than the current one, and leaves no
   * room for another version. If the secret would fall back to its engine's limit, which the token
   * can't read, that limit could be 1.
   */
  boolean lowersLimitToAtMost(int versionCount) {
    long limit = isMaxVersionsUnknown() ? 1 : engine.maxVersionsOf(wantedSettings);
    boolean changesOwnLimit =
        KvEngineLimits.ownMaxVersions(wantedSettings)
            != KvEngineLimits.ownMaxVersions(currentSettings);
    return changesOwnLimit
        && limit < engine.maxVersionsOf(currentSettings)
        && limit <= versionCount;
  }

  /**
   * Returns whether a new version evicts the current one. An unreadable limit counts as 1 if the
   * secret has a single version, and has either lost its earlier ones, or had that limit in the
   * snapshot. A recreated secret has no earlier versions to lose.
   */
  boolean evictsCurrentVersion(long currentVersion, int versionCount) {
    return isMaxVersionsUnknown()
        ? versionCount == 1 && (currentVersion > 1 || engine.hadLimitOfOne())
        : engine.maxVersionsOf(wantedSettings) == 1 && currentVersion > 0;
  }

  /** Lists the undestroyed versions that {@code max_versions} removes when a new one is written. */
  public List<Note> evictionNotes(
      long currentVersion, int versionCount, LongPredicate isDestroyed) {
    // If the token can't read the engine's max_versions, infer it: when older versions are already
    // missing, the number of remaining versions is taken as the limit.
    long limit =
        engine.isUnknown() && versionCount < currentVersion
            ? Math.min(versionCount, engine.maxVersionsOf(wantedSettings))
            : engine.maxVersionsOf(wantedSettings);
    long oldest = currentVersion - versionCount + 1;
    long newVersion = currentVersion + 1;
    long lastEvicted = Math.min(currentVersion, newVersion - limit);
    return SideEffect.EVICTS_VERSIONS.noteIfAny(
        LongStream.rangeClosed(oldest, lastEvicted).filter(isDestroyed.negate()).boxed().toList());
  }

  /** If so, the real {@code max_versions} may be lower than the default that is assumed. */
  boolean isMaxVersionsUnknown() {
    return engine.isUnknown() && KvEngineLimits.ownMaxVersions(wantedSettings) == 0;
  }

  /** Omits the settings, so that data from the cluster can't end up in logs or error messages. */
  @Override
  public String toString() {
    return "limits of a secret";
  }
}
