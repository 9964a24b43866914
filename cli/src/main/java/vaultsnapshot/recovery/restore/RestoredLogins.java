package vaultsnapshot.recovery.restore;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import vaultsnapshot.core.text.Amounts;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.vault.login.TokenStatus;
import vaultsnapshot.recovery.restore.check.ClusterComparison.SourceRelation;
import vaultsnapshot.recovery.restore.check.RestorePurpose;
import vaultsnapshot.recovery.restore.consequences.LeaseChanges;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.edit.RootTokens;
import vaultsnapshot.recovery.snapshot.leases.Lease;
import vaultsnapshot.recovery.snapshot.mounts.Mount;

/**
 * The tokens and auth methods of a snapshot that work once it is restored.
 *
 * @param snapshot the snapshot, if it is decrypted
 * @param expiringLeases the snapshot's tokens and leases that expire as soon as they are restored
 */
record RestoredLogins(
    Optional<UnsealedSnapshot> snapshot,
    SourceRelation sourceRelation,
    RestorePurpose purpose,
    Optional<Instant> takenAt,
    List<Lease> expiringLeases) {

  /** Takes a token of the target cluster. The result is a best guess. */
  boolean isValidAfterRestore(TokenStatus token) throws IOException {
    if (purpose.dropsKeysAndTokens() || sourceRelation == SourceRelation.OTHER_CLUSTER) {
      return false;
    }
    // Vault doesn't store batch tokens, so they can be newer than the snapshot.
    boolean isTooNew = !token.isBatch() && takenAt.filter(token.createdAt()::isAfter).isPresent();
    return !isTooNew && !expiresOnRestore(token);
  }

  /** A lease has only its token's hash, so this compares the accessor in the token's record. */
  private boolean expiresOnRestore(TokenStatus token) throws IOException {
    Set<String> keys =
        expiringLeases.stream()
            .filter(lease -> lease.isToken() && token.creationPath().equals(lease.issuingPath()))
            .map(lease -> "sys/token/id/" + LeaseChanges.lastIdSegment(lease.id()))
            .collect(Collectors.toSet());
    return !keys.isEmpty()
        && snapshot.orElseThrow().readRecords(keys).values().stream()
            .flatMap(record -> Json.parseObject(new String(record, UTF_8)).stream())
            .anyMatch(stored -> Json.text(stored, "accessor").equals(token.accessor()));
  }

  /** Lists only the root namespace's auth methods: no others can issue an administrator's token. */
  Optional<List<String>> describeLoginMethods() throws IOException {
    if (snapshot.isEmpty()) {
      return Optional.empty();
    }
    List<String> logins = new ArrayList<>();
    for (Mount mount : snapshot.get().namespace("").mounts()) {
      // Skip the token method, which is the only auth method that needs no plugin catalog entry.
      if (mount.isAuthMethod() && !mount.needsNoCatalogEntry()) {
        logins.add("%s (%s)".formatted(mount.path(), mount.type()));
      }
    }
    logins.sort(null);
    int rootTokenCount =
        purpose.dropsKeysAndTokens() ? 0 : RootTokens.findAll(snapshot.get()).size();
    if (rootTokenCount > 0) {
      logins.add(Amounts.pluralize(rootTokenCount, "root token"));
    }
    return Optional.of(logins);
  }
}
