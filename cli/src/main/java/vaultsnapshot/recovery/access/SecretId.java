package vaultsnapshot.recovery.access;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.items.ItemRecord;
import vaultsnapshot.recovery.snapshot.items.ItemScan;
import vaultsnapshot.recovery.snapshot.items.RecordParser;
import vaultsnapshot.recovery.snapshot.items.RecordType;

/**
 * The details of an AppRole secret ID that are safe to print, because they can't be used to log in.
 *
 * @param role the Vault path of the secret ID's role
 * @param metadata the secret ID's metadata, such as {@code host=web1}; empty if it has none
 */
public record SecretId(String role, String accessor, String metadata, String createdAt) {
  /**
   * Reads the unexpired secret IDs of existing roles, the oldest first.
   *
   * @param prefixes the storage prefixes of the AppRole auth methods to search
   * @param isWanted selects secret IDs by their storage keys
   */
  public static List<SecretId> readAll(
      UnsealedSnapshot snapshot, List<String> prefixes, Predicate<String> isWanted, Instant now)
      throws IOException {
    Map<String, String> rolePathsByPrefix = new HashMap<>();
    List<ItemRecord> stored = new ArrayList<>();
    ItemScan.visit(
        snapshot,
        prefixes,
        (parsedKey, content) -> {
          if (parsedKey.type().format() == RecordType.RecordFormat.APP_ROLE) {
            ItemRecord role = RecordParser.parse(parsedKey, content.read(), now).getFirst();
            role.secretIdPrefix().ifPresent(prefix -> rolePathsByPrefix.put(prefix, role.path()));
          } else if (parsedKey.type().format() == RecordType.RecordFormat.SECRET_ID
              && isWanted.test(parsedKey.storageKey())) {
            stored.add(RecordParser.parse(parsedKey, content.read(), now).getFirst());
          }
        });
    return stored.stream()
        .filter(secretId -> !hasExpired(secretId, now))
        .flatMap(secretId ->
            Optional.ofNullable(rolePathsByPrefix.get(secretId.parsedKey().secretIdPrefix()))
                .map(role -> of(role, secretId.fields()))
                .stream())
        .sorted(Comparator.comparing(SecretId::createdAt))
        .toList();
  }

  private static SecretId of(String role, JsonObject stored) {
    JsonObject metadata = Json.objectOrEmpty(stored, "metadata");
    return new SecretId(
        role,
        Json.text(stored, "secret_id_accessor").orElse("unknown"),
        metadata.keySet().stream()
            .map(key -> key + "=" + Json.text(metadata, key).orElse(""))
            .collect(Collectors.joining(" ")),
        Json.text(stored, "creation_time")
            .map(time -> Instant.parse(time).truncatedTo(ChronoUnit.SECONDS).toString())
            .orElse("an unknown time"));
  }

  /** For a secret ID that never expires, Vault stores Go's zero time, which is in the year 1. */
  public static boolean hasExpired(ItemRecord secretId, Instant now) {
    return Json.text(secretId.fields(), "expiration_time")
        .map(Instant::parse)
        .filter(expiry -> expiry.isAfter(Instant.EPOCH) && expiry.isBefore(now))
        .isPresent();
  }
}
