package vaultsnapshot.recovery.write.api;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.Optional;
import vaultsnapshot.core.tasks.IoSupplier;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.ServerVersion;

/**
 * What a KV v2 engine and its server contribute to the version limits of the engine's secrets.
 *
 * @param config the engine's configuration, or an empty object if it is unknown
 * @param secretLimitWins whether a secret's own {@code max_versions} applies even if the engine's
 *     is higher. Otherwise, the higher of the two applies
 * @param hadLimitOfOne whether the snapshot shows the engine with {@code max_versions=1}. If the
 *     configuration is unknown, that is a reason for caution, but it doesn't tell the current limit
 */
public record KvEngineLimits(JsonObject config, boolean secretLimitWins, boolean hadLimitOfOne) {
  public static final KvEngineLimits UNKNOWN =
      new KvEngineLimits(Json.of(), /* secretLimitWins= */ true, /* hadLimitOfOne= */ false);

  private static final long DEFAULT_MAX_VERSIONS = 10;

  /** Later versions of OpenBao let the secret's own limit win. Vault applies the higher one. */
  private static final ServerVersion LAST_WHERE_HIGHER_LIMIT_WINS =
      new ServerVersion(/* isOpenBao= */ true, /* number= */ Optional.empty()).withNumber("2.7.2");

  /** An OpenBao that hides its version gets the secret's limit, because that destroys more. */
  public static KvEngineLimits of(JsonObject config, ServerVersion server) {
    boolean secretLimitWins =
        server.isOpenBao()
            && (server.number().isEmpty() || LAST_WHERE_HIGHER_LIMIT_WINS.isOlderThan(server));
    return new KvEngineLimits(config, secretLimitWins, /* hadLimitOfOne= */ false);
  }

  public static KvEngineLimits read(MountClient engine) throws IOException, InterruptedException {
    return onServerOf(engine, engine.readKvConfig());
  }

  /** Reads the server's version only if the engine has a limit, as servers agree otherwise. */
  public static KvEngineLimits onServerOf(MountClient engine, JsonObject config)
      throws IOException, InterruptedException {
    KvEngineLimits onUnknownServer =
        new KvEngineLimits(config, /* secretLimitWins= */ true, /* hadLimitOfOne= */ false);
    if (ownMaxVersions(config) == 0) {
      return onUnknownServer;
    }
    return IoSupplier.emptyOnPermanentFailure(() ->
            new ServerVersion(engine.api().isOpenBao(), Optional.empty())
                .withNumber(engine.api().readServerVersion()))
        .map(server -> of(config, server))
        .orElse(onUnknownServer);
  }

  public KvEngineLimits withConfigInSnapshot(JsonObject snapshotConfig) {
    return new KvEngineLimits(config, secretLimitWins, ownMaxVersions(snapshotConfig) == 1);
  }

  boolean isUnknown() {
    return config.isEmpty();
  }

  /** Returns the {@code max_versions} that applies to a secret with these settings. */
  public long maxVersionsOf(JsonObject secretSettings) {
    long secretLimit = ownMaxVersions(secretSettings);
    if (secretLimit > 0 && secretLimitWins) {
      return secretLimit;
    }
    long limit = Math.max(secretLimit, ownMaxVersions(config));
    return limit == 0 ? DEFAULT_MAX_VERSIONS : limit;
  }

  /** Returns the limit in a secret's or an engine's settings alone, or 0 if they have none. */
  static long ownMaxVersions(JsonObject settings) {
    return Json.wholeNumber(settings, "max_versions").orElse(0L);
  }

  /** Omits the settings, so that data from the cluster can't end up in logs or error messages. */
  @Override
  public String toString() {
    return "limits of an engine";
  }
}
