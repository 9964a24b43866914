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
import java.util.function.Predicate;
import java.util.regex.Pattern;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.storage.StoredJson;

/**
 * Adds the target cluster's root tokens to the source cluster's snapshot, so that they stay valid
 * after the restore. Tokens are stored under hashes that depend on the cluster's salt, so their
 * entries get new storage keys.
 *
 * <p>{@code source} is the snapshot to restore, and {@code target} a fresh one of the target.
 */
public final class RootTokens {
  static final String TOKEN_SALT_KEY = "sys/token/salt";
  private static final String TOKEN_ID_PREFIX = "sys/token/id/";
  private static final String PARENT_INDEX_PREFIX = "sys/token/parent/";

  /**
   * The storage prefixes of token leases, tokens, accessors and the parent index. Each key ends
   * with the salted hash of a token or accessor.
   */
  private static final List<String> TOKEN_PREFIXES =
      List.of("sys/expire/id/auth/token/", "sys/token/");

  /** Matches "h" and an HMAC-SHA256, or a SHA-1 hash, which accessors and legacy tokens have. */
  private static final Pattern SALTED_HASH = Pattern.compile("h[0-9a-f]{64}|[0-9a-f]{40}");

  private RootTokens() {}

  /**
   * The target's root tokens that stay valid after the restore. {@code sharesOperatorToken} is true
   * if the operator's token is kept although the source has it too.
   */
  public record KeptTokens(List<Token> tokens, boolean sharesOperatorToken) {}

  /** For a move: keeps all of the target's root tokens. */
  static KeptTokens keepAll(
      UnsealedSnapshot source, UnsealedSnapshot target, EntryEdits sourceEdits) throws IOException {
    List<Token> tokens =
        copyFromTarget(rootTokenRecordsIn(target).values(), source, target, sourceEdits);
    return new KeptTokens(tokens, /* sharesOperatorToken= */ false);
  }

  /**
   * For a test copy or new keys: keeps the root tokens that only the target has, and the one with
   * {@code operatorAccessor}. A token's record contains the token, so either cluster's snapshots
   * would reveal a token that works in both.
   */
  static KeptTokens keepNotInSource(
      UnsealedSnapshot source,
      UnsealedSnapshot target,
      Optional<String> operatorAccessor,
      EntryEdits sourceEdits,
      RewriteReport report)
      throws IOException {
    byte[] salt = source.readCoreEntry(TOKEN_SALT_KEY).orElseThrow();
    Map<String, JsonObject> recordsByNewKey = new HashMap<>();
    for (JsonObject record : rootTokenRecordsIn(target).values()) {
      recordsByNewKey.put(
          TOKEN_ID_PREFIX + SaltedTokenIds.hashOf(salt, requireField(record, "id")), record);
    }
    Set<String> sharedKeys = new HashSet<>();
    source.scan(recordsByNewKey.keySet(), (key, _) -> sharedKeys.add(key));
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
        report.addSkipped(
            "This cluster's root tokens that the source cluster has too, by accessor",
            token.accessor());
      }
    }
    return new KeptTokens(
        copyFromTarget(keptRecords, source, target, sourceEdits), sharesOperatorToken);
  }

  /** Copies the target's entries of these tokens, rehashed with the source's salt. */
  private static List<Token> copyFromTarget(
      Collection<JsonObject> tokens,
      UnsealedSnapshot source,
      UnsealedSnapshot target,
      EntryEdits sourceEdits)
      throws IOException {
    byte[] targetSalt = target.readCoreEntry(TOKEN_SALT_KEY).orElseThrow();
    byte[] sourceSalt = source.readCoreEntry(TOKEN_SALT_KEY).orElseThrow();
    Map<String, String> newHashes = newHashByOldHash(tokens, targetSalt, sourceSalt);
    Predicate<String> isKeptHash = newHashes::containsKey;

    target.scan(
        TOKEN_PREFIXES,
        (key, content) -> {
          if (!hasOnlyKeptHashes(key, isKeptHash)) {
            return;
          }
          String text = new String(content.read(), StandardCharsets.UTF_8);
          if (key.startsWith(TOKEN_ID_PREFIX)) {
            // A token's record contains its parent token, so orphan it unless the parent is kept.
            JsonObject token = StoredJson.parse(key, utf8(text));
            String parent = Json.text(token, "parent").orElse("");
            if (!isKeptHash.test(SaltedTokenIds.hashOf(targetSalt, parent))) {
              token.addProperty("parent", "");
              text = token.toString();
            }
          }
          // A lease's content repeats the token's hash, so replace it there too.
          sourceEdits.put(replaceHashes(key, newHashes), utf8(replaceHashes(text, newHashes)));
        });
    return tokens.stream().map(RootTokens::summarize).toList();
  }

  /** Each key ends with a hash. The parent index has two: {@code sys/token/parent/PARENT/CHILD}. */
  private static boolean hasOnlyKeptHashes(String key, Predicate<String> isKeptHash) {
    int lastSlash = key.lastIndexOf('/');
    if (!isKeptHash.test(key.substring(lastSlash + 1))) {
      return false;
    }
    return !key.startsWith(PARENT_INDEX_PREFIX)
        || isKeptHash.test(key.substring(PARENT_INDEX_PREFIX.length(), lastSlash));
  }

  /** A root token's accessor and creation time, without the token itself. */
  public record Token(String accessor, Instant createdAt) {}

  /** Returns the root tokens in a snapshot, by storage key. */
  public static Map<String, Token> findAll(UnsealedSnapshot snapshot) throws IOException {
    Map<String, Token> tokens = new HashMap<>();
    rootTokenRecordsIn(snapshot).forEach((key, record) -> tokens.put(key, summarize(record)));
    return tokens;
  }

  private static Map<String, JsonObject> rootTokenRecordsIn(UnsealedSnapshot snapshot)
      throws IOException {
    Map<String, JsonObject> records = new HashMap<>();
    snapshot.scan(
        List.of(TOKEN_ID_PREFIX),
        (key, content) -> {
          JsonObject token = StoredJson.parse(key, content.read());
          if (Json.textList(token, "policies").equals(List.of("root"))) {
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
        .replaceAll(hash -> newHashByOldHash.getOrDefault(hash.group(), hash.group()));
  }

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
