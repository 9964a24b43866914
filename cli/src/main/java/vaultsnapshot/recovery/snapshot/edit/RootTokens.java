package vaultsnapshot.recovery.snapshot.edit;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.storage.StoredJson;

/**
 * Copies one cluster's root tokens into another cluster's snapshot. Tokens are stored under hashes
 * that depend on the cluster's salt, so their entries get new storage keys.
 */
public final class RootTokens {
  static final String SALT_ENTRY = "sys/token/salt";
  private static final String TOKEN_ID_PREFIX = "sys/token/id/";
  private static final String PARENT_INDEX_PREFIX = "sys/token/parent/";

  /**
   * The storage prefixes of token leases, tokens, accessors and the parent index. Each key ends
   * with the salted hash of a token or accessor.
   */
  private static final List<String> TOKEN_PREFIXES =
      List.of("sys/expire/id/auth/token/", "sys/token/");

  private static final Pattern SALTED_HASH = Pattern.compile("h[0-9a-f]{64}|[0-9a-f]{40}");

  private RootTokens() {}

  /**
   * The target cluster's root tokens that stay valid.
   *
   * @param sharesOperatorToken whether a copy keeps the caller's token although the source cluster
   *     has it too
   */
  public record KeptTokens(List<Token> tokens, boolean sharesOperatorToken) {}

  static KeptTokens keepAll(OpenSnapshot target, OpenSnapshot snapshot, ChangedEntries changes)
      throws IOException {
    return new KeptTokens(
        transferTokens(rootTokenRecordsIn(target).values(), target, snapshot, changes), false);
  }

  /**
   * Keeps the root tokens that only the target has, and the caller's. A token's record contains the
   * token, so a copy would reveal those that it shares with its source.
   */
  static KeptTokens keepUnshared(
      OpenSnapshot target,
      OpenSnapshot snapshot,
      Optional<String> operatorAccessor,
      ChangedEntries changes,
      RewriteReport report)
      throws IOException {
    byte[] salt = snapshot.coreContent(SALT_ENTRY).orElseThrow();
    Map<String, JsonObject> recordsByNewKey = new HashMap<>();
    for (JsonObject record : rootTokenRecordsIn(target).values()) {
      recordsByNewKey.put(
          TOKEN_ID_PREFIX + SaltedTokenIds.hashOf(salt, requireField(record, "id")), record);
    }
    Set<String> sharedKeys = new HashSet<>();
    snapshot.scan(recordsByNewKey.keySet(), (key, _) -> sharedKeys.add(key));
    List<JsonObject> keptRecords = new ArrayList<>();
    boolean sharesOperatorToken = false;
    for (Map.Entry<String, JsonObject> record : recordsByNewKey.entrySet()) {
      Token token = summarize(record.getValue());
      if (!sharedKeys.contains(record.getKey())) {
        keptRecords.add(record.getValue());
      } else if (operatorAccessor.equals(Optional.of(token.accessor()))) {
        keptRecords.add(record.getValue());
        sharesOperatorToken = true;
      } else {
        report.addLeftOut(
            "This cluster's root tokens that the source cluster has too, by accessor",
            token.accessor());
      }
    }
    return new KeptTokens(
        transferTokens(keptRecords, target, snapshot, changes), sharesOperatorToken);
  }

  private static List<Token> transferTokens(
      Collection<JsonObject> tokens,
      OpenSnapshot tokenSource,
      OpenSnapshot destination,
      ChangedEntries changes)
      throws IOException {
    byte[] salt = tokenSource.coreContent(SALT_ENTRY).orElseThrow();
    Map<String, String> newHashByOldHash =
        newHashByOldHash(tokens, salt, destination.coreContent(SALT_ENTRY).orElseThrow());
    tokenSource.scan(
        TOKEN_PREFIXES,
        (key, content) -> {
          int name = key.lastIndexOf('/') + 1;
          if (!newHashByOldHash.containsKey(key.substring(name))
              || (key.startsWith(PARENT_INDEX_PREFIX)
                  && !newHashByOldHash.containsKey(
                      key.substring(PARENT_INDEX_PREFIX.length(), name - 1)))) {
            return;
          }
          String text = new String(content.read(), StandardCharsets.UTF_8);
          if (key.startsWith(TOKEN_ID_PREFIX)) {
            // A token's record also contains its parent token. If that is dropped, make it an
            // orphan.
            JsonObject token = StoredJson.parse(key, utf8(text));
            if (!newHashByOldHash.containsKey(
                SaltedTokenIds.hashOf(salt, Json.text(token, "parent").orElse("")))) {
              token.addProperty("parent", "");
              text = token.toString();
            }
          }
          // A lease's content repeats the token's hash, so replace it there too.
          changes.put(
              replaceHashes(key, newHashByOldHash), utf8(replaceHashes(text, newHashByOldHash)));
        });
    return tokens.stream().map(RootTokens::summarize).toList();
  }

  /** A root token's accessor and creation time, without the token itself. */
  public record Token(String accessor, Instant createdAt) {}

  /** Returns the root tokens in a snapshot, by storage key. */
  public static Map<String, Token> findAll(OpenSnapshot snapshot) throws IOException {
    Map<String, Token> tokens = new HashMap<>();
    rootTokenRecordsIn(snapshot).forEach((key, record) -> tokens.put(key, summarize(record)));
    return tokens;
  }

  private static Map<String, JsonObject> rootTokenRecordsIn(OpenSnapshot snapshot)
      throws IOException {
    Map<String, JsonObject> records = new HashMap<>();
    snapshot.scan(
        List.of(TOKEN_ID_PREFIX),
        (key, content) -> {
          JsonObject token = StoredJson.parse(key, content.read());
          if (Json.texts(token, "policies").equals(List.of("root"))) {
            records.put(key, token);
          }
        });
    return records;
  }

  private static Token summarize(JsonObject record) {
    return new Token(
        Json.text(record, "accessor").orElse(""),
        Instant.ofEpochSecond(Json.wholeNumber(record, "creation_time").orElse(0L)));
  }

  /** Maps the hash of each token, and of its accessor, to its hash with {@code newSalt}. */
  private static Map<String, String> newHashByOldHash(
      Collection<JsonObject> tokens, byte[] salt, byte[] newSalt) throws IOException {
    Map<String, String> newHashes = new HashMap<>();
    for (JsonObject token : tokens) {
      for (String value : List.of(requireField(token, "id"), requireField(token, "accessor"))) {
        newHashes.put(SaltedTokenIds.hashOf(salt, value), SaltedTokenIds.hashOf(newSalt, value));
      }
    }
    return newHashes;
  }

  private static String requireField(JsonObject token, String name) throws IOException {
    return Json.text(token, name).orElseThrow(() -> StoredJson.unknownFormatError("A root token"));
  }

  private static String replaceHashes(String text, Map<String, String> newHashByOldHash) {
    return SALTED_HASH
        .matcher(text)
        .replaceAll(name -> newHashByOldHash.getOrDefault(name.group(), name.group()));
  }

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
