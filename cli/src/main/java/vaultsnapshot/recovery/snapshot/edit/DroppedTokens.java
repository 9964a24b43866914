package vaultsnapshot.recovery.snapshot.edit;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import vaultsnapshot.core.archive.DamagedArchiveException;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.LazyContent;
import vaultsnapshot.recovery.snapshot.NamespaceReader;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.storage.StoredJson;

/**
 * The tokens that a restore must remove because it removes their leases. A token expires only
 * through its lease, and Vault 2.0 accepts a root token forever once its lease is gone.
 */
final class DroppedTokens {
  private static final String LEASE_PREFIX = "sys/expire/id/";
  private static final String TOKEN_ID_PREFIX = "sys/token/id/";
  private static final String PARENT_INDEX_PREFIX = "sys/token/parent/";
  private static final Pattern TOKEN_PREFIXES =
      Pattern.compile("(namespaces/[^/]+/)?sys/(token/(id|accessor|parent)|expire/id)/");

  /**
   * Matches the last segment of a storage key if it is the salted hash of a token or accessor,
   * optionally followed by a namespace ID. Group 1 is the first 64 bits of the hash.
   */
  private static final Pattern SALTED_HASH =
      Pattern.compile("h?([0-9a-f]{16})[0-9a-f]{24,}(\\..+)?");

  private final UnsealedSnapshot snapshot;
  private final List<String> namespacePrefixes;

  /**
   * The salted hashes of the dropped tokens and their accessors. Only the first 64 bits of each
   * hash are kept, because there can be millions.
   */
  private final Set<Long> hashes = new HashSet<>();

  private DroppedTokens(UnsealedSnapshot snapshot) throws IOException {
    this.snapshot = snapshot;
    this.namespacePrefixes = NamespaceReader.readableStoragePrefixes(snapshot);
  }

  static DroppedTokens losingLeases(UnsealedSnapshot snapshot, Predicate<String> isLeaseDropped)
      throws IOException {
    DroppedTokens droppedTokens = new DroppedTokens(snapshot);
    Set<Long> leaseHashes = new HashSet<>();
    droppedTokens.scanAllNamespaces(
        LEASE_PREFIX,
        (key, _) -> {
          if (isLeaseDropped.test(key)) {
            hashIn(key).ifPresent(leaseHashes::add);
          }
        });
    if (!leaseHashes.isEmpty()) {
      droppedTokens.addWithDescendants(leaseHashes::contains);
    }
    return droppedTokens;
  }

  /** Returns whether the key is that of a dropped token, or its accessor, parent index or lease. */
  boolean ownsKey(String key) {
    return !hashes.isEmpty()
        && TOKEN_PREFIXES.matcher(key).lookingAt()
        && hashIn(key).filter(hashes::contains).isPresent();
  }

  /** A token's lease ID ends with its salted hash, and any other with a random string. */
  static boolean isTokenLease(String key) {
    return hashIn(key).isPresent();
  }

  private void addWithDescendants(Predicate<Long> losesLease) throws IOException {
    // A token without a TTL never expires, so it doesn't rely on its lease.
    addWithAccessors(losesLease, token -> Json.wholeNumber(token, "ttl").orElse(0L) != 0);

    // A child's key can sort before its parent's, so repeat until a pass finds no more children.
    Set<Long> descendants = new HashSet<>();
    int previousCount;
    do {
      previousCount = hashes.size();
      scanAllNamespaces(PARENT_INDEX_PREFIX, (key, _) -> addIfParentDropped(key, descendants));
    } while (hashes.size() > previousCount);

    // The index has no accessors, so read those from the descendants' records.
    if (!descendants.isEmpty()) {
      addWithAccessors(descendants::contains, _ -> true);
    }
  }

  /** A key of the parent index is {@code sys/token/parent/PARENT/CHILD}. */
  private void addIfParentDropped(String key, Set<Long> descendants) {
    String parentKey = key.substring(0, key.lastIndexOf('/'));
    Optional<Long> child = ownsKey(parentKey) ? hashIn(key) : Optional.empty();
    if (child.isPresent() && !hashes.contains(child.get())) {
      hashes.add(child.get());
      descendants.add(child.get());
    }
  }

  private void addWithAccessors(Predicate<Long> hashFilter, Predicate<JsonObject> contentFilter)
      throws IOException {
    for (String namespace : namespacePrefixes) {
      String saltKey = namespace + RootTokens.TOKEN_SALT_KEY;
      byte[] salt = snapshot.readRecords(Set.of(saltKey)).get(saltKey);
      snapshot.scan(
          List.of(namespace + TOKEN_ID_PREFIX),
          (key, content) -> {
            Optional<Long> hash = hashIn(key).filter(hashFilter);
            Optional<JsonObject> token =
                hash.isPresent()
                    ? parseUnlessDamaged(key, content).filter(contentFilter)
                    : Optional.empty();
            if (token.isPresent()) {
              hashes.add(hash.orElseThrow());
              if (salt != null) {
                String accessor = Json.text(token.get(), "accessor").orElse("");
                hashIn(SaltedTokenIds.hashOf(salt, accessor)).ifPresent(hashes::add);
              }
            }
          });
    }
  }

  private static Optional<JsonObject> parseUnlessDamaged(String key, LazyContent<byte[]> token)
      throws IOException {
    try {
      return Optional.of(StoredJson.parse(key, token.read()));
    } catch (DamagedArchiveException damagedToken) {
      // Skip the damaged token, which no server would accept anyway.
      return Optional.empty();
    }
  }

  private void scanAllNamespaces(String prefix, UnsealedSnapshot.Visitor visitor)
      throws IOException {
    snapshot.scan(
        namespacePrefixes.stream().map(namespace -> namespace + prefix).toList(), visitor);
  }

  /** Returns the first 64 bits of the salted hash that ends a key, or that is the whole text. */
  private static Optional<Long> hashIn(String key) {
    Matcher hash = SALTED_HASH.matcher(key).region(key.lastIndexOf('/') + 1, key.length());
    return hash.matches()
        ? Optional.of(HexFormat.fromHexDigitsToLong(hash.group(1)))
        : Optional.empty();
  }
}
