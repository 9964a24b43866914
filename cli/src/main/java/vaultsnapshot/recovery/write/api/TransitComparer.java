package vaultsnapshot.recovery.write.api;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.recovery.compare.Difference;
import vaultsnapshot.recovery.compare.Difference.State;
import vaultsnapshot.recovery.compare.DifferenceAndWrite;
import vaultsnapshot.recovery.compare.IrreversibleSettings;
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.recovery.plan.MergeSkipReason;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.OmissionReason;
import vaultsnapshot.recovery.snapshot.items.FieldRules;
import vaultsnapshot.recovery.snapshot.mounts.Mount;
import vaultsnapshot.recovery.snapshot.storage.Hmac;

/**
 * Compares and writes a transit key with all its versions. The API restores a missing key exactly
 * as stored, but changes only the settings of an existing key.
 */
public final class TransitComparer {
  private static final String SOFT_DELETED = "soft_deleted";

  private static final List<String> SETTING_NAMES =
      List.of(
          "min_decryption_version",
          "min_encryption_version",
          "deletion_allowed",
          "exportable",
          "allow_plaintext_backup",
          "auto_rotate_period",
          SOFT_DELETED);

  public static final Difference KEY_MISSING_DIFFERENCE =
      Difference.MISSING.plusOmissions(List.of(OmissionReason.NEWER_KEY_VERSIONS.note()));

  private TransitComparer() {}

  /** Returns the key without its archive of older versions. Transit calls this part a policy. */
  public static JsonObject storedKeyOf(JsonObject backup) {
    return Json.objectOrEmpty(backup, "policy");
  }

  public static DifferenceAndWrite compare(MountClient engine, String keyPath, JsonObject backup)
      throws IOException, InterruptedException {
    Optional<JsonObject> liveKey = engine.read(keyPath);
    if (liveKey.isEmpty()) {
      return new DifferenceAndWrite(KEY_MISSING_DIFFERENCE, () -> restore(engine, keyPath, backup));
    }
    JsonObject storedKey = storedKeyOf(backup);
    if (!isSameKeyWithAllVersions(engine, keyPath, liveKey.get(), storedKey)) {
      return DifferenceAndWrite.withNoOpWrite(
          Difference.wontWrite(ItemProblem.DIFFERENT_KEY.note()));
    }
    JsonObject liveSettings = settingsOf(liveKey.get());
    JsonObject wanted = settingsOf(storedKey);
    wanted
        .asMap()
        .computeIfPresent("auto_rotate_period", (_, period) -> Mount.nanosToSeconds(period));
    List<Note> problems = new ArrayList<>();
    for (String flag : IrreversibleSettings.newlyEnabledFlags(storedKey, liveSettings)) {
      wanted.addProperty(flag, true); // The API can't turn it off again.
      problems.add(ItemProblem.NEEDS_EXACT.note(flag));
    }
    // Compare only the settings that the running server has. Settings that exist in only one of
    // Vault and OpenBao are reported separately, by ServerProducts.
    wanted.keySet().retainAll(liveSettings.keySet());
    JsonComparer comparer = new JsonComparer(wanted, FieldRules.forApiJson());
    Difference difference =
        comparer.differenceFromLive(liveSettings, State.DIFFERENT).plusProblems(problems);
    if (numberOrZero(liveKey.get(), "latest_version") > numberOrZero(storedKey, "latest_version")) {
      difference =
          difference.plusOmissions(
              List.of(MergeSkipReason.KEPT_CREDENTIALS.note("latest_version")));
    }
    return new DifferenceAndWrite(
        difference, () -> configure(engine, keyPath, comparer.patchBodyFor(liveSettings)));
  }

  private static JsonObject settingsOf(JsonObject key) {
    JsonObject settings = new JsonObject();
    SETTING_NAMES.stream().filter(key::has).forEach(name -> settings.add(name, key.get(name)));
    return settings;
  }

  private static boolean isSameKeyWithAllVersions(
      MountClient engine, String keyPath, JsonObject liveKey, JsonObject storedKey)
      throws IOException, InterruptedException {
    if (numberOrZero(liveKey, "latest_version") < numberOrZero(storedKey, "latest_version")
        || numberOrZero(liveKey, "min_available_version")
            > numberOrZero(storedKey, "min_available_version")) {
      return false;
    }
    if (!liveKey.has("keys") && !isExternal(liveKey)) {
      // Vault lists no versions for keys of type hmac, so identify the key by having Vault verify
      // an HMAC computed with the snapshot's key material.
      byte[] hmacKey = newestKeyMaterial(storedKey, "key");
      return hmacKey.length > 0 && acceptsHmac(engine, keyPath, storedKey, hmacKey);
    }
    return hasSameVersions(liveKey, storedKey) && !rejectsHmac(engine, keyPath, storedKey);
  }

  /** An external key has no material in the snapshot, and OpenBao shows no creation times. */
  private static boolean isExternal(JsonObject key) {
    return Json.text(key, "type").equals(Optional.of("external-key"));
  }

  /**
   * Returns whether the live transit key rejects an HMAC computed with the snapshot's HMAC key,
   * which proves that it is a different key. Creation times can't prove that, because two keys can
   * be created in the same second, but each key version has a random HMAC key.
   */
  private static boolean rejectsHmac(MountClient engine, String keyPath, JsonObject storedKey)
      throws IOException, InterruptedException {
    byte[] hmacKey = newestKeyMaterial(storedKey, "hmac_key");
    try {
      return hmacKey.length > 0 && !acceptsHmac(engine, keyPath, storedKey, hmacKey);
    } catch (VaultException ignored) {
      // An error doesn't prove that the key differs: the token may lack permission to verify, or
      // the key version may be disabled.
      return false;
    }
  }

  private static byte[] newestKeyMaterial(JsonObject storedKey, String field) {
    String version = Long.toString(numberOrZero(storedKey, "latest_version"));
    JsonObject newest = Json.objectOrEmpty(Json.objectOrEmpty(storedKey, "keys"), version);
    return Base64.getDecoder().decode(Json.text(newest, field).orElse(""));
  }

  private static boolean acceptsHmac(
      MountClient engine, String keyPath, JsonObject storedKey, byte[] hmacKey)
      throws IOException, InterruptedException {
    long version = numberOrZero(storedKey, "latest_version");
    byte[] input = "vault-snapshot".getBytes(UTF_8);
    Base64.Encoder base64 = Base64.getEncoder();
    String hmac = "vault:v" + version + ":" + base64.encodeToString(Hmac.sha256(hmacKey, input));
    // The whole body is sensitive, so it is passed again as the part to redact from errors.
    JsonObject body = Json.of("input", base64.encodeToString(input), "hmac", hmac);
    JsonObject response =
        engine.api().writeRedacting(operationPath(engine, "verify/", keyPath), body, body);
    return Json.bool(response, "valid").orElse(false);
  }

  private static boolean hasSameVersions(JsonObject liveKey, JsonObject storedKey) {
    JsonObject versions = Json.objectOrEmpty(storedKey, "keys");
    return Json.objectOrEmpty(liveKey, "keys").entrySet().stream()
        .filter(version -> versions.has(version.getKey()))
        .allMatch(version -> {
          JsonObject stored = Json.objectOrEmpty(versions, version.getKey());
          return isExternal(liveKey)
              ? version.getValue().equals(stored.get("external_key_ref"))
              : creationSecond(version.getValue()) == numberOrZero(stored, "creation_time");
        });
  }

  private static void restore(MountClient engine, String keyPath, JsonObject backup)
      throws IOException, InterruptedException {
    byte[] json = backup.toString().getBytes(UTF_8);
    JsonObject body = Json.of("backup", Base64.getEncoder().encodeToString(json));
    engine.api().writeRedacting(operationPath(engine, "restore/", keyPath), body, body);
  }

  /** OpenBao's {@code soft_deleted} flag isn't part of the config, and has its own endpoints. */
  private static void configure(MountClient engine, String keyPath, JsonObject changes)
      throws IOException, InterruptedException {
    Optional<Boolean> softDeleted = Json.bool(changes, SOFT_DELETED);
    changes.remove(SOFT_DELETED);
    if (softDeleted.equals(Optional.of(false))) {
      engine.write(keyPath + "/soft-delete-restore", Json.of());
    }
    if (!changes.isEmpty()) {
      engine.write(keyPath + "/config", changes);
    }
    if (softDeleted.equals(Optional.of(true))) {
      engine.api().delete(engine.path() + keyPath + "/soft-delete");
    }
  }

  private static String operationPath(MountClient engine, String operation, String keyPath) {
    return engine.path() + keyPath.replaceFirst("^keys/", operation);
  }

  private static long numberOrZero(JsonObject json, String name) {
    return Json.wholeNumber(json, name).orElse(0L);
  }

  /** The API shows an asymmetric key's version as an object, and others as just epoch seconds. */
  private static long creationSecond(JsonElement version) {
    return version instanceof JsonObject details
        ? OffsetDateTime.parse(details.get("creation_time").getAsString()).toEpochSecond()
        : version.getAsLong();
  }
}
