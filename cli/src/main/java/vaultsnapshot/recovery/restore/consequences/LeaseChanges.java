package vaultsnapshot.recovery.restore.consequences;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.edit.RootTokens;
import vaultsnapshot.recovery.snapshot.leases.Lease;
import vaultsnapshot.recovery.snapshot.leases.Leases;

/**
 * What a restore does to tokens and leases.
 *
 * @param expiring the snapshot's tokens and leases that expire right after the restore, because
 *     their stored expiry time has passed or they belong to an expired token
 * @param orphaned the running cluster's tokens and leases that the snapshot doesn't have
 * @param revived the tokens that were revoked or used up since the snapshot, and become valid again
 * @param revivedRootTokens the root tokens without a lease that become valid again
 */
public record LeaseChanges(
    List<Lease> expiring,
    List<Lease> orphaned,
    List<Lease> revived,
    List<RootTokens.Token> revivedRootTokens) {

  /** Returns the changes that are known from the snapshot alone, without the current data. */
  static LeaseChanges fromSnapshotAlone(OpenSnapshot snapshot, Instant now) throws IOException {
    Collection<Lease> all = read(snapshot).values();
    Set<Lease> ending = endingAtOnce(snapshot, all, now);
    return new LeaseChanges(
        all.stream().filter(ending::contains).toList(), List.of(), List.of(), List.of());
  }

  static LeaseChanges between(OpenSnapshot snapshot, OpenSnapshot current, Instant now)
      throws IOException {
    Map<String, Lease> unmatched = read(snapshot);
    Set<Lease> ending = endingAtOnce(snapshot, unmatched.values(), now);
    List<RootTokens.Token> rootTokens = revivedRootTokens(snapshot, current, unmatched.values());
    List<Lease> expiring = new ArrayList<>();
    List<Lease> forgotten = new ArrayList<>();
    Leases.forEach(
        current,
        lease -> {
          Lease old = unmatched.remove(lease.namespace() + lease.id());
          if (old == null) {
            forgotten.add(lease);
          } else if (ending.contains(old) && !lease.expiresBy(now)) {
            expiring.add(old);
          }
        });
    // Only tokens become valid again. A dynamic secret's lease is restored too, but its database or
    // cloud user isn't.
    List<Lease> revived =
        unmatched.values().stream().filter(old -> old.isToken() && !ending.contains(old)).toList();
    return new LeaseChanges(expiring, forgotten, revived, rootTokens);
  }

  private static Map<String, Lease> read(OpenSnapshot snapshot) throws IOException {
    Map<String, Lease> leases = new LinkedHashMap<>();
    Leases.forEach(snapshot, lease -> leases.put(lease.namespace() + lease.id(), lease));
    return leases;
  }

  /**
   * Returns the leases that expire right after the restore. When a token expires, Vault also
   * revokes its child tokens and all their leases.
   */
  private static Set<Lease> endingAtOnce(OpenSnapshot snapshot, Collection<Lease> all, Instant now)
      throws IOException {
    Deque<String> pending = new ArrayDeque<>();
    all.stream()
        .filter(lease -> lease.isToken() && lease.expiresBy(now))
        .forEach(token -> pending.add(lastIdSegment(token.id())));
    Map<String, List<String>> owned = pending.isEmpty() ? Map.of() : ownedByTokens(snapshot);
    Set<String> ended = new HashSet<>();
    while (!pending.isEmpty()) {
      String name = pending.remove();
      if (ended.add(name)) {
        pending.addAll(owned.getOrDefault(name, List.of()));
      }
    }
    Set<Lease> ending = new HashSet<>();
    all.stream()
        .filter(lease -> lease.expiresBy(now) || ended.contains(lastIdSegment(lease.id())))
        .forEach(ending::add);
    return ending;
  }

  /**
   * Maps each token to its child tokens and leases. All are identified by the last segment of their
   * storage keys.
   */
  private static Map<String, List<String>> ownedByTokens(OpenSnapshot snapshot) throws IOException {
    List<String> indexes = new ArrayList<>();
    for (String path : snapshot.readableNamespaces()) {
      String prefix = snapshot.namespace(path).storagePrefix();
      indexes.addAll(List.of(prefix + "sys/token/parent/", prefix + "sys/expire/token/"));
    }
    Map<String, List<String>> owned = new HashMap<>();
    snapshot.scan(
        indexes,
        (key, content) -> {
          String owner = lastIdSegment(key.substring(0, key.lastIndexOf('/')));
          // In the index of a token's leases, the storage key has only a hash of the lease ID, so
          // read the ID from the record's content.
          String member = key.contains("sys/expire/") ? new String(content.read(), UTF_8) : key;
          owned.computeIfAbsent(owner, _ -> new ArrayList<>()).add(lastIdSegment(member));
        });
    return owned;
  }

  /**
   * Returns the last segment of a lease ID or storage key, without the namespace ID that can follow
   * it after a dot.
   */
  public static String lastIdSegment(String id) {
    String name = id.substring(id.lastIndexOf('/') + 1);
    return name.contains(".") ? name.substring(0, name.indexOf('.')) : name;
  }

  /**
   * Returns the root tokens that were revoked since the snapshot and have no lease. Root tokens
   * from {@code operator init} and {@code generate-root} have none, so comparing leases doesn't
   * find them.
   */
  private static List<RootTokens.Token> revivedRootTokens(
      OpenSnapshot snapshot, OpenSnapshot current, Collection<Lease> leases) throws IOException {
    Map<String, RootTokens.Token> tokens = new HashMap<>(RootTokens.findAll(snapshot));
    leases.forEach(lease -> tokens.remove("sys/token/id/" + lastIdSegment(lease.id())));
    tokens.keySet().removeAll(current.readAll(tokens.keySet()).keySet());
    return tokens.values().stream()
        .sorted(Comparator.comparing(RootTokens.Token::createdAt))
        .toList();
  }
}
