package vaultsnapshot.recovery.restore;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import vaultsnapshot.core.text.Amounts;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.vault.login.TokenStatus;
import vaultsnapshot.recovery.restore.check.ClusterComparison;
import vaultsnapshot.recovery.restore.check.OldCluster;
import vaultsnapshot.recovery.restore.consequences.LeaseChanges;
import vaultsnapshot.recovery.snapshot.Lease;
import vaultsnapshot.recovery.snapshot.Mount;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.edit.RootTokens;

/**
 * How the operator can log in after a restore. A self-initialized cluster has neither a root token
 * nor recovery keys to keep.
 *
 * @param keepsRootTokens whether the target cluster has root tokens, and they stay valid
 * @param carriedOver the target cluster's root tokens that stay valid although the snapshot doesn't
 *     have them, the oldest first
 * @param ownAccessor the accessor of the CLI's own token, if known
 * @param keepsKeys whether the target cluster has unseal or recovery keys, and they stay valid
 * @param tokenEnds whether the restore invalidates the CLI's own token
 * @param logins descriptions of the snapshot's auth methods and root tokens; empty unless the
 *     restore invalidates the CLI's token and the snapshot is decrypted
 */
public record Access(
    boolean keepsRootTokens,
    List<RootTokens.Token> carriedOver,
    Optional<String> ownAccessor,
    boolean keepsKeys,
    boolean tokenEnds,
    Optional<List<String>> logins) {

  /**
   * Works out which tokens and unseal or recovery keys will work after the restore.
   *
   * @param token the result of looking up the CLI's own token; empty if the lookup was refused
   * @param takenAt when the snapshot was taken, if known
   * @param expiring the snapshot's tokens and leases that expire as soon as they are restored
   */
  static Access of(
      ClusterComparison comparison,
      Replacement replacement,
      OldCluster oldCluster,
      Decrypted data,
      Optional<TokenStatus> token,
      Optional<Instant> takenAt,
      List<Lease> expiring)
      throws IOException {
    // The target cluster keeps its unseal or recovery keys and its root tokens only if the snapshot
    // is rewritten for it.
    boolean rewritten = replacement instanceof RewrittenRestore;
    boolean isCopy = oldCluster == OldCluster.RUNS;
    Optional<OpenSnapshot> kept = rewritten ? data.current() : Optional.empty();
    boolean isKeptRootToken =
        rewritten && token.filter(own -> own.policies().equals(List.of("root"))).isPresent();
    boolean tokenEnds =
        token.isPresent()
            && !isKeptRootToken
            && (isCopy || isInvalidInSnapshot(token.get(), comparison, data, takenAt, expiring));
    Collection<RootTokens.Token> rootTokens =
        replacement instanceof RewrittenRestore restore ? restore.rootTokens().tokens() : List.of();
    boolean keepsRootTokens = !rootTokens.isEmpty();
    List<RootTokens.Token> carriedOver =
        keepsRootTokens ? missingIn(data.snapshot().orElseThrow(), rootTokens) : List.of();
    boolean keepsKeys =
        kept.isPresent() && (comparison.target().seal().isShamir() || hasRecoveryKeys(kept.get()));
    Optional<List<String>> logins =
        tokenEnds && data.snapshot().isPresent()
            ? Optional.of(logins(data.snapshot().get(), isCopy))
            : Optional.empty();
    return new Access(
        keepsRootTokens,
        carriedOver,
        token.flatMap(TokenStatus::accessor),
        keepsKeys,
        tokenEnds,
        logins);
  }

  private static boolean isInvalidInSnapshot(
      TokenStatus token,
      ClusterComparison comparison,
      Decrypted data,
      Optional<Instant> takenAt,
      List<Lease> expiring)
      throws IOException {
    boolean isOtherCluster = comparison.source() == ClusterComparison.Source.OTHER_CLUSTER;
    boolean isNewerThanSnapshot = takenAt.filter(time -> isStoredSince(token, time)).isPresent();
    return isOtherCluster || isNewerThanSnapshot || isAmong(token, expiring, data);
  }

  private static List<RootTokens.Token> missingIn(
      OpenSnapshot snapshot, Collection<RootTokens.Token> tokens) throws IOException {
    Set<RootTokens.Token> known = Set.copyOf(RootTokens.in(snapshot).values());
    return tokens.stream()
        .filter(token -> !known.contains(token))
        .sorted(Comparator.comparing(RootTokens.Token::createdAt))
        .toList();
  }

  public boolean isOwn(RootTokens.Token token) {
    return ownAccessor.equals(Optional.of(token.accessor()));
  }

  private static boolean isStoredSince(TokenStatus token, Instant time) {
    return !token.isBatch() && token.createdAt().isAfter(time);
  }

  /**
   * Returns whether one of these leases belongs to the token. A lease has only its token's hash, so
   * this compares the accessor in the token's record.
   */
  private static boolean isAmong(TokenStatus token, List<Lease> leases, Decrypted data)
      throws IOException {
    Set<String> keys =
        leases.stream()
            .filter(lease -> lease.isToken() && token.path().equals(lease.path()))
            .map(lease -> "sys/token/id/" + LeaseChanges.storedName(lease.id()))
            .collect(Collectors.toSet());
    return !keys.isEmpty()
        && data.snapshot().orElseThrow().getAll(keys).values().stream()
            .flatMap(record -> Json.object(new String(record, UTF_8)).stream())
            .anyMatch(stored -> Json.text(stored, "accessor").equals(token.accessor()));
  }

  /**
   * Returns whether the cluster has recovery keys, according to {@code core/recovery-config}, which
   * isn't encrypted.
   */
  private static boolean hasRecoveryKeys(OpenSnapshot cluster) {
    byte[] settings = cluster.entries().getOrDefault("core/recovery-config", new byte[0]);
    long shares =
        Json.object(new String(settings, UTF_8))
            .flatMap(json -> Json.wholeNumber(json, "secret_shares"))
            .orElse(0L);
    return shares > 0;
  }

  /**
   * Lists the ways to log in after the restore. Only auth methods in the root namespace count,
   * because only they can issue an administrator's token.
   */
  private static List<String> logins(OpenSnapshot snapshot, boolean isCopy) throws IOException {
    List<String> logins = new ArrayList<>();
    for (Mount mount : snapshot.namespace("").mounts()) {
      if (mount.isAuthMethod() && !mount.isBuiltIn()) {
        logins.add("%s (%s)".formatted(mount.path(), mount.type()));
      }
    }
    logins.sort(null);
    int rootTokens = isCopy ? 0 : RootTokens.in(snapshot).size();
    if (rootTokens > 0) {
      logins.add(Amounts.count(rootTokens, "root token"));
    }
    return logins;
  }
}
