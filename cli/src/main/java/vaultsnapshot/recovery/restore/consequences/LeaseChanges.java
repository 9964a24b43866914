package vaultsnapshot.recovery.restore.consequences;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import vaultsnapshot.recovery.access.Hierarchy;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.edit.RootTokens;
import vaultsnapshot.recovery.snapshot.leases.Lease;
import vaultsnapshot.recovery.snapshot.leases.Leases;

/**
 * What a restore does to tokens and leases.
 *
 * @param expiringLeases the snapshot's tokens and leases that expire right after the restore,
 *     because their stored expiry time has passed or they belong to an expired token
 * @param forgottenLeases the running cluster's tokens and leases that the snapshot doesn't have
 * @param revivedTokens the tokens, revoked or used up since the snapshot, that become valid again
 * @param revivedRootTokens the root tokens without a lease that become valid again
 */
public record LeaseChanges(
    List<Lease> expiringLeases,
    List<Lease> forgottenLeases,
    List<Lease> revivedTokens,
    List<RootTokens.Token> revivedRootTokens) {

  static LeaseChanges fromSnapshotAlone(UnsealedSnapshot snapshot, Instant now) throws IOException {
    Collection<Lease> allLeases = readLeasesById(snapshot).values();
    Set<Lease> expiringOnRestore = findExpiringOnRestore(snapshot, allLeases, now);
    return new LeaseChanges(
        allLeases.stream().filter(expiringOnRestore::contains).toList(),
        List.of(),
        List.of(),
        List.of());
  }

  /** Counts a lease as expiring only if it is still valid in the running cluster. */
  static LeaseChanges between(UnsealedSnapshot snapshot, UnsealedSnapshot current, Instant now)
      throws IOException {
    Map<String, Lease> unmatchedLeases = readLeasesById(snapshot);
    Set<Lease> expiringOnRestore = findExpiringOnRestore(snapshot, unmatchedLeases.values(), now);
    List<RootTokens.Token> rootTokens =
        revivedRootTokens(snapshot, current, unmatchedLeases.values());
    List<Lease> expiringLeases = new ArrayList<>();
    List<Lease> forgottenLeases = new ArrayList<>();
    Leases.forEach(
        current,
        lease -> {
          Lease oldLease = unmatchedLeases.remove(lease.namespace() + lease.id());
          if (oldLease == null) {
            forgottenLeases.add(lease);
          } else if (expiringOnRestore.contains(oldLease) && !lease.expiresBy(now)) {
            expiringLeases.add(oldLease);
          }
        });
    // Only tokens become valid again. A dynamic secret's lease is restored too, but its database or
    // cloud user isn't.
    List<Lease> revivedTokens =
        unmatchedLeases.values().stream()
            .filter(oldLease -> oldLease.isToken() && !expiringOnRestore.contains(oldLease))
            .toList();
    return new LeaseChanges(expiringLeases, forgottenLeases, revivedTokens, rootTokens);
  }

  private static Map<String, Lease> readLeasesById(UnsealedSnapshot snapshot) throws IOException {
    Map<String, Lease> leases = new LinkedHashMap<>();
    Leases.forEach(snapshot, lease -> leases.put(lease.namespace() + lease.id(), lease));
    return leases;
  }

  /** When a token expires, Vault also revokes its child tokens and all their leases. */
  private static Set<Lease> findExpiringOnRestore(
      UnsealedSnapshot snapshot, Collection<Lease> allLeases, Instant now) throws IOException {
    List<String> expiredIds =
        allLeases.stream()
            .filter(lease -> lease.isToken() && lease.expiresBy(now))
            .map(token -> lastIdSegment(token.id()))
            .toList();
    Map<String, List<String>> children =
        expiredIds.isEmpty() ? Map.of() : readChildIdsByToken(snapshot);
    Set<String> revokedIds =
        Hierarchy.reachableFrom(expiredIds, id -> children.getOrDefault(id, List.of()));
    return allLeases.stream()
        .filter(lease -> lease.expiresBy(now) || revokedIds.contains(lastIdSegment(lease.id())))
        .collect(Collectors.toSet());
  }

  /** Maps each token to its child tokens and leases, all by their {@link #lastIdSegment}. */
  private static Map<String, List<String>> readChildIdsByToken(UnsealedSnapshot snapshot)
      throws IOException {
    List<String> indexPrefixes = new ArrayList<>();
    for (String path : snapshot.readableNamespacePaths()) {
      String prefix = snapshot.namespace(path).storagePrefix();
      indexPrefixes.addAll(List.of(prefix + "sys/token/parent/", prefix + "sys/expire/token/"));
    }
    Map<String, List<String>> children = new HashMap<>();
    snapshot.scan(
        indexPrefixes,
        (key, content) -> {
          String owner = lastIdSegment(key.substring(0, key.lastIndexOf('/')));
          // In the index of a token's leases, the storage key has only a hash of the lease ID, so
          // read the ID from the record's content.
          String childId = key.contains("sys/expire/") ? new String(content.read(), UTF_8) : key;
          children.computeIfAbsent(owner, _ -> new ArrayList<>()).add(lastIdSegment(childId));
        });
    return children;
  }

  /** Takes a lease ID or storage key, and drops the namespace ID that can follow after a dot. */
  public static String lastIdSegment(String id) {
    String name = id.substring(id.lastIndexOf('/') + 1);
    return name.contains(".") ? name.substring(0, name.indexOf('.')) : name;
  }

  /** Finds the root tokens that have no lease, as from operator init, and no longer exist. */
  private static List<RootTokens.Token> revivedRootTokens(
      UnsealedSnapshot snapshot, UnsealedSnapshot current, Collection<Lease> leases)
      throws IOException {
    Map<String, RootTokens.Token> tokens = new HashMap<>(RootTokens.findAll(snapshot));
    leases.forEach(lease -> tokens.remove("sys/token/id/" + lastIdSegment(lease.id())));
    tokens.keySet().removeAll(current.readRecords(tokens.keySet()).keySet());
    return tokens.values().stream()
        .sorted(Comparator.comparing(RootTokens.Token::createdAt))
        .toList();
  }
}
