package vaultsnapshot.core.vault.login;

import com.google.gson.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.text.TerminalText;
import vaultsnapshot.core.vault.http.VaultErrorHints;

/**
 * What {@code auth/token/lookup-self} says about a token.
 *
 * @param remainingUses the number of remaining uses; 0 is unlimited
 * @param ttl the token's remaining lifetime; zero if it never expires, which is only possible for
 *     root tokens
 * @param isPeriodic whether renewals can keep the token valid forever
 * @param possiblyPeriodicRole the token's role, which may have a period that the lookup doesn't
 *     show. Empty if no period could help, because the token isn't renewable or has an explicit max
 *     TTL
 * @param namespace the path of the token's namespace, without a trailing slash
 * @param creationPath the endpoint that issued the token, relative to its namespace
 * @param entityId the ID of the token's entity; empty if it has none
 * @param identityPolicies the policies that the token has through its entity and groups
 */
public record TokenStatus(
    long remainingUses,
    Duration ttl,
    boolean isPeriodic,
    Optional<String> possiblyPeriodicRole,
    boolean isBatch,
    boolean isOrphan,
    Instant createdAt,
    Optional<String> accessor,
    Optional<String> displayName,
    String namespace,
    String creationPath,
    String entityId,
    List<String> policies,
    List<String> identityPolicies) {
  /** The placeholder if a token may not look itself up. All values are empty, zero or false. */
  public static final TokenStatus UNKNOWN = fromJson(Json.of());

  private static final String PERIODIC_TOKEN_ADVICE =
      "Store a periodic orphan token there instead. You can create one with: "
          + VaultErrorHints.CREATE_TOKEN_COMMAND;

  public static TokenStatus fromJson(JsonObject data) {
    return new TokenStatus(
        numberOrZero(data, "num_uses"),
        Duration.ofSeconds(numberOrZero(data, "ttl")),
        numberOrZero(data, "period") > 0 && numberOrZero(data, "explicit_max_ttl") == 0,
        Json.escapedText(data, "role")
            .filter(role ->
                !role.isEmpty()
                    && Json.bool(data, "renewable").orElse(false)
                    && numberOrZero(data, "explicit_max_ttl") == 0),
        Json.text(data, "type").orElse("").equals("batch"),
        Json.bool(data, "orphan").orElse(false),
        Instant.ofEpochSecond(numberOrZero(data, "creation_time")),
        Json.text(data, "accessor"),
        Json.escapedText(data, "display_name"),
        Json.text(data, "namespace_path").orElse("").replaceFirst("/$", ""),
        Json.text(data, "path").orElse(""),
        Json.text(data, "entity_id").orElse(""),
        Json.textList(data, "policies"),
        Json.textList(data, "identity_policies"));
  }

  public boolean expires() {
    return ttl.isPositive();
  }

  public boolean isRoot() {
    return policies.contains("root");
  }

  public Set<String> allPolicies() {
    Set<String> allPolicies = new TreeSet<>(policies);
    allPolicies.addAll(identityPolicies);
    return allPolicies;
  }

  private static long numberOrZero(JsonObject data, String name) {
    return Json.wholeNumber(data, name).orElse(0L);
  }

  public boolean hasUseLimit() {
    return remainingUses != 0;
  }

  /** Returns why backups that reuse this token will eventually stop, if so, and what to do. */
  public Optional<String> expiryWarning() {
    if (hasUseLimit()) {
      return Optional.of(
          "The Vault token in the Secrets Manager secret has a limited number of uses left. Backups will stop when it reaches that limit. "
              + PERIODIC_TOKEN_ADVICE);
    }
    boolean mayExpire = expires() && !isPeriodic;
    if (mayExpire && possiblyPeriodicRole.isEmpty()) {
      return Optional.of(
          "The Vault token in the Secrets Manager secret will expire, which will stop backups. "
              + PERIODIC_TOKEN_ADVICE);
    }
    if (mayExpire && isOrphan) {
      return possiblyPeriodicRole.map(role ->
          "The Vault token in the Secrets Manager secret expires, which stops backups, unless its token role has a period. Check token_period with: vault read "
              + TerminalText.shellQuote("auth/token/roles/" + role));
    }
    return isOrphan
        ? Optional.empty()
        : Optional.of(
            "The Vault token in the Secrets Manager secret has a parent, usually the login of whoever created it. When the parent expires or is revoked, Vault revokes this token too, which will stop backups. "
                + PERIODIC_TOKEN_ADVICE);
  }
}
