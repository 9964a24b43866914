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
import vaultsnapshot.core.tasks.IoSupplier;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.merge.SecretState;
import vaultsnapshot.recovery.plan.FieldDiff;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.snapshot.ServerVersion;

/**
 * The {@code max_versions} and {@code delete_version_after} limits that decide which versions of a
 * KV secret survive a write by {@code recover} or {@code undo}. The secret's wanted settings are
 * written before its value, so they apply to the new version.
 *
 * @param currentSettings the secret's metadata settings in the running cluster
 * @param wantedSettings the secret's metadata settings after the write
 * @param engineConfig the KV engine's configuration at the time of the write, or an empty object if
 *     it is unknown
 */
public record KvVersionLimits(
    JsonObject currentSettings, JsonObject wantedSettings, JsonObject engineConfig) {

  public static final List<String> FIELD_NAMES = List.of("delete_version_after", "max_versions");
  private static final long DEFAULT_MAX_VERSIONS = 10;

  /**
   * The last OpenBao that is known to apply the higher of the secret's and the mount's {@code
   * max_versions}. Its pull request 3998 lets the secret's own limit win.
   */
  private static final ServerVersion LAST_WHERE_HIGHER_LIMIT_WINS =
      new ServerVersion(/* isOpenBao= */ true, /* number= */ Optional.empty()).withNumber("2.7.2");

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
    return lifetimeText(wantedSettings, engineConfig).map(SideEffect.DELETED_AFTER::note);
  }

  /** Returns the shorter of the two {@code delete_version_after}, or empty if none applies. */
  public static Optional<Duration> versionLifetime(JsonObject secret, JsonObject engineConfig) {
    return lifetimeText(secret, engineConfig).map(KvVersionLimits::parseDuration);
  }

  /** An engine stores any negative duration as -1s, which also turns off its secrets' expiry. */
  public static boolean disablesExpiry(JsonObject engineConfig) {
    return Json.text(engineConfig, "delete_version_after").equals(Optional.of("-1s"));
  }

  private static Optional<String> lifetimeText(JsonObject secret, JsonObject engineConfig) {
    if (disablesExpiry(engineConfig)) {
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
    return effectiveMaxVersions(currentSettings) == 1 || effectiveMaxVersions(wantedSettings) == 1;
  }

  /**
   * Returns whether writing a new version destroys the current one. A write that raises {@code
   * max_versions} from 1 normally keeps it, but that isn't assumed if the engine's configuration is
   * unknown.
   */
  public boolean likelyLosesCurrentVersion() {
    return engineConfig.isEmpty()
        ? isOldOrNewLimitOne()
        : effectiveMaxVersions(wantedSettings) == 1;
  }

  /** Returns false whenever the outcome is uncertain, so use it for promises to the user. */
  public boolean surelyKeepsCurrentVersion(IoSupplier<ServerVersion> readServerVersion)
      throws IOException, InterruptedException {
    if (isOldOrNewLimitOne() || isMaxVersionsUnknown()) {
      return false;
    }
    long secretLimit = ownMaxVersions(wantedSettings);
    if (secretLimit == 0 || secretLimit == effectiveMaxVersions(wantedSettings)) {
      return true;
    }
    // The secret's limit is below the engine's. This record assumes that the higher one applies.
    return appliesHigherLimit(readServerVersion.get());
  }

  private static boolean appliesHigherLimit(ServerVersion server) {
    if (!server.isOpenBao()) {
      return true;
    }
    return server.number().isPresent() && !LAST_WHERE_HIGHER_LIMIT_WINS.isOlderThan(server);
  }

  /** Warns if the write changes the limit to fewer versions than the secret has. */
  public Optional<Note> loweredLimitWarning(int versionCount) {
    long limit = effectiveMaxVersions(wantedSettings);
    boolean destroys = limit != effectiveMaxVersions(currentSettings) && versionCount > limit;
    return destroys ? Optional.of(SideEffect.DESTROYS_VERSIONS.note()) : Optional.empty();
  }

  /**
   * Returns whether the wanted {@code max_versions} is lower than the current one, and leaves no
   * room for another version. If the secret would fall back to its engine's limit, which the token
   * can't read, that limit could be 1.
   */
  boolean lowersLimitToAtMost(int versionCount) {
    long limit = isMaxVersionsUnknown() ? 1 : effectiveMaxVersions(wantedSettings);
    boolean changesOwnLimit = ownMaxVersions(wantedSettings) != ownMaxVersions(currentSettings);
    return changesOwnLimit
        && limit < effectiveMaxVersions(currentSettings)
        && limit <= versionCount;
  }

  /**
   * Returns whether a new version evicts the current one. An unreadable limit counts as 1 if the
   * secret has lost all its earlier versions.
   */
  boolean evictsCurrentVersion(long currentVersion, int versionCount) {
    return isMaxVersionsUnknown()
        ? versionCount == 1 && currentVersion > 1
        : effectiveMaxVersions(wantedSettings) == 1 && currentVersion > 0;
  }

  /** Lists the undestroyed versions that {@code max_versions} removes when a new one is written. */
  public List<Note> evictionNotes(
      long currentVersion, int versionCount, LongPredicate isDestroyed) {
    // If the token can't read the engine's max_versions, infer it: when older versions are already
    // missing, the number of remaining versions is taken as the limit.
    long limit =
        engineConfig.isEmpty() && versionCount < currentVersion
            ? Math.min(versionCount, effectiveMaxVersions(wantedSettings))
            : effectiveMaxVersions(wantedSettings);
    long oldest = currentVersion - versionCount + 1;
    long newVersion = currentVersion + 1;
    long lastEvicted = Math.min(currentVersion, newVersion - limit);
    return SideEffect.EVICTS_VERSIONS.noteIfAny(
        LongStream.rangeClosed(oldest, lastEvicted).filter(isDestroyed.negate()).boxed().toList());
  }

  /** If so, the real {@code max_versions} may be lower than the default that is assumed. */
  boolean isMaxVersionsUnknown() {
    return engineConfig.isEmpty() && ownMaxVersions(wantedSettings) == 0;
  }

  /** Returns the limit in these settings alone, or 0 if they have none. */
  static long ownMaxVersions(JsonObject settings) {
    return Json.wholeNumber(settings, "max_versions").orElse(0L);
  }

  private long effectiveMaxVersions(JsonObject secret) {
    return maxVersions(secret, engineConfig);
  }

  /** Returns the higher of the two {@code max_versions}, or Vault's default if neither is set. */
  public static long maxVersions(JsonObject secret, JsonObject engineConfig) {
    long limit = Math.max(ownMaxVersions(secret), ownMaxVersions(engineConfig));
    return limit == 0 ? DEFAULT_MAX_VERSIONS : limit;
  }

  /** Omits the settings, so that data from the cluster can't end up in logs or error messages. */
  @Override
  public String toString() {
    return "limits of a secret";
  }
}
