package vaultsnapshot.recovery.recover.online;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.OffsetDateTime;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import vaultsnapshot.core.archive.Sha256;
import vaultsnapshot.core.tasks.Receiver;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.vault.DataApi;
import vaultsnapshot.recovery.products.ProductOptions;
import vaultsnapshot.recovery.products.TransitBackups;
import vaultsnapshot.recovery.snapshot.Mount;

/**
 * The keys of a transit engine, with all their versions. The API takes a missing key as it is
 * stored.
 *
 * @param engine the engine's path in the snapshot
 */
record TransitKeys(DataApi api, Products products, TransitBackups backups, String engine)
    implements ApiItems {
  private static final List<String> SETTINGS =
      List.of(
          "min_decryption_version",
          "min_encryption_version",
          "deletion_allowed",
          "exportable",
          "allow_plaintext_backup",
          "auto_rotate_period");

  @Override
  public void read(Receiver<Item> receiver) throws IOException, InterruptedException {
    backups.readFor(
        products.toOpenBao(),
        (name, backup) ->
            receiver.accept(
                new Item(
                        engine + "keys/" + name,
                        target -> compare(target, backup.read()),
                        target -> write(target, backup.read()))
                    .losing(() ->
                        products.lostOptions(
                            ProductOptions.TRANSIT, Json.objectOrEmpty(backup.read(), "policy")))));
  }

  @Override
  public Optional<Pattern> records() {
    return Optional.of(Pattern.compile("(?s)(policy|archive)/.+"));
  }

  @Override
  public String lostWithEngine() {
    return "the wrapping key for imports";
  }

  private Difference compare(String target, JsonObject backup)
      throws IOException, InterruptedException {
    Optional<JsonObject> live = api.read(target);
    if (live.isEmpty()) {
      return Difference.MISSING;
    }
    return hasVersionsOf(target, live.get(), Json.objectOrEmpty(backup, "policy"))
        ? Difference.ofSettings(EngineSettings.changes(settings(backup), live.get()))
            .losing(
                number(live.get(), "latest_version")
                        > number(Json.objectOrEmpty(backup, "policy"), "latest_version")
                    ? List.of(Difference.keptCredentials("latest_version"))
                    : List.of())
        : Difference.because(
            "Vault has another key with this name, and never replaces keys. To recover the old one under another name, add --to with a new path. To replace the present one for good, add --old-credentials.");
  }

  private boolean hasVersionsOf(String target, JsonObject live, JsonObject policy)
      throws IOException, InterruptedException {
    return number(live, "latest_version") >= number(policy, "latest_version")
        && number(live, "min_available_version") <= number(policy, "min_available_version")
        && (live.has("keys") ? hasSameTimes(live, policy) : acceptsHmac(target, policy));
  }

  /** Vault shows no versions of keys of the type hmac, so only their use identifies them. */
  private boolean acceptsHmac(String target, JsonObject policy)
      throws IOException, InterruptedException {
    String version = Long.toString(number(policy, "latest_version"));
    JsonObject newest = Json.objectOrEmpty(Json.objectOrEmpty(policy, "keys"), version);
    byte[] key = Base64.getDecoder().decode(Json.text(newest, "key").orElse(""));
    if (key.length == 0) {
      return false;
    }
    byte[] input = "vault-snapshot".getBytes(StandardCharsets.UTF_8);
    Base64.Encoder base64 = Base64.getEncoder();
    String hmac = "vault:v" + version + ":" + base64.encodeToString(Sha256.hmac(key, input));
    JsonObject body = Json.of("input", base64.encodeToString(input), "hmac", hmac);
    JsonObject answer = api.write(target.replaceFirst("keys/([^/]+)$", "verify/$1"), body, body);
    return Json.flag(answer, "valid").orElse(false);
  }

  private static boolean hasSameTimes(JsonObject live, JsonObject policy) {
    JsonObject versions = Json.objectOrEmpty(policy, "keys");
    return Json.objectOrEmpty(live, "keys").entrySet().stream()
        .filter(version -> versions.has(version.getKey()))
        .allMatch(version ->
            createdAt(version.getValue())
                == number(Json.objectOrEmpty(versions, version.getKey()), "creation_time"));
  }

  private static JsonObject settings(JsonObject backup) {
    JsonObject settings = new JsonObject();
    JsonObject policy = Json.objectOrEmpty(backup, "policy");
    SETTINGS.stream().filter(policy::has).forEach(name -> settings.add(name, policy.get(name)));
    settings.asMap().computeIfPresent("auto_rotate_period", (_, period) -> Mount.seconds(period));
    return settings;
  }

  private void write(String target, JsonObject backup) throws IOException, InterruptedException {
    if (api.read(target).isPresent()) {
      api.write(target + "/config", settings(backup));
      return;
    }
    byte[] json = backup.toString().getBytes(StandardCharsets.UTF_8);
    JsonObject body = Json.of("backup", Base64.getEncoder().encodeToString(json));
    api.write(target.replaceFirst("keys/([^/]+)$", "restore/$1"), body, body);
  }

  private static long number(JsonObject key, String name) {
    return Json.wholeNumber(key, name).orElse(0L);
  }

  /** Public keys have a text, others only the seconds since 1970. */
  private static long createdAt(JsonElement version) {
    return version instanceof JsonObject key
        ? OffsetDateTime.parse(key.get("creation_time").getAsString()).toEpochSecond()
        : version.getAsLong();
  }
}
