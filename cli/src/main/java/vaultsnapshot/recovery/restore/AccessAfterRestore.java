package vaultsnapshot.recovery.restore;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.vault.login.TokenStatus;
import vaultsnapshot.recovery.restore.check.ClusterComparison;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.edit.RootTokens;

/**
 * How the operator can log in after a restore. If the snapshot is rewritten for the target's seal,
 * the target keeps its root tokens and keys, but a self-initialized cluster has neither.
 *
 * @param keepsRootTokens whether the target cluster has root tokens, and they stay valid
 * @param carriedOverRootTokens the target cluster's root tokens that stay valid although the
 *     snapshot doesn't have them, the oldest first
 * @param operatorAccessor the accessor of the CLI's token, if known
 * @param keepsUnsealOrRecoveryKeys whether the target cluster has such keys, and they stay valid
 * @param loginMethods descriptions of the snapshot's auth methods and root tokens; empty unless the
 *     restore invalidates the CLI's token and the snapshot is decrypted
 */
public record AccessAfterRestore(
    boolean keepsRootTokens,
    List<RootTokens.Token> carriedOverRootTokens,
    Optional<String> operatorAccessor,
    boolean keepsUnsealOrRecoveryKeys,
    boolean invalidatesOperatorToken,
    Optional<List<String>> loginMethods) {

  /** {@code token} is the CLI's token, or empty if its lookup was refused. */
  static AccessAfterRestore of(
      ClusterComparison comparison,
      RestorePayload payload,
      DecryptedSnapshots decrypted,
      Optional<TokenStatus> token,
      RestoredLogins restoredLogins)
      throws IOException {
    Optional<String> operatorAccessor = token.flatMap(TokenStatus::accessor);
    boolean losesToken =
        token.isPresent()
            && !isRootTokenInRewrite(token.get(), payload)
            && !restoredLogins.isValidAfterRestore(token.get());
    Optional<List<String>> loginMethods =
        losesToken ? restoredLogins.describeLoginMethods() : Optional.empty();

    if (!(payload instanceof RewrittenPayload rewritten)) {
      return new AccessAfterRestore(
          /* keepsRootTokens= */ false,
          /* carriedOverRootTokens= */ List.of(),
          operatorAccessor,
          /* keepsUnsealOrRecoveryKeys= */ false,
          losesToken,
          loginMethods);
    }
    Collection<RootTokens.Token> rootTokens = rewritten.keptTokens().tokens();
    List<RootTokens.Token> carriedOver =
        rootTokens.isEmpty()
            ? List.of()
            : tokensMissingFrom(decrypted.source().orElseThrow(), rootTokens);
    boolean keepsKeys =
        decrypted
            .target()
            .filter(current -> comparison.target().seal().isShamir() || hasRecoveryKeys(current))
            .isPresent();
    return new AccessAfterRestore(
        !rootTokens.isEmpty(), carriedOver, operatorAccessor, keepsKeys, losesToken, loginMethods);
  }

  private static boolean isRootTokenInRewrite(TokenStatus token, RestorePayload payload) {
    return payload instanceof RewrittenPayload rewritten
        && rewritten.keptTokens().tokens().stream()
            .anyMatch(kept -> token.accessor().equals(Optional.of(kept.accessor())));
  }

  private static List<RootTokens.Token> tokensMissingFrom(
      UnsealedSnapshot snapshot, Collection<RootTokens.Token> tokens) throws IOException {
    Set<RootTokens.Token> snapshotTokens = Set.copyOf(RootTokens.findAll(snapshot).values());
    return tokens.stream()
        .filter(token -> !snapshotTokens.contains(token))
        .sorted(Comparator.comparing(RootTokens.Token::createdAt))
        .toList();
  }

  public boolean isOperatorToken(RootTokens.Token token) {
    return operatorAccessor.equals(Optional.of(token.accessor()));
  }

  /** Reads {@code core/recovery-config}, which isn't encrypted. */
  private static boolean hasRecoveryKeys(UnsealedSnapshot cluster) {
    byte[] settings = cluster.rawCoreEntries().getOrDefault("core/recovery-config", new byte[0]);
    long shares =
        Json.parseObject(new String(settings, UTF_8))
            .flatMap(json -> Json.wholeNumber(json, "secret_shares"))
            .orElse(0L);
    return shares > 0;
  }
}
