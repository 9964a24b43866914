package vaultsnapshot.core.vault.http;

import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import vaultsnapshot.core.config.VaultSettings;
import vaultsnapshot.core.errors.ConnectionHelp;

/**
 * A kind of request to Vault. The constants are all that the function sends, and the CLI declares
 * its other requests itself.
 *
 * @param endpoint the path without {@code /v1/}, as in a policy
 * @param capabilities what the token needs on that path, which also determines the HTTP method
 * @param failureAdvice advice for status 400 or 500, if Vault's error doesn't name the cause
 */
public record VaultOperation(
    String label,
    String endpoint,
    List<String> capabilities,
    Set<Trait> traits,
    Optional<String> failureAdvice) {

  /** What sets a request apart from those that any node can serve within the idle timeout. */
  public enum Trait {
    /** It concerns the node that receives it, so it must not be retried on another. */
    NODE_SPECIFIC,
    /** It has a short timeout, because the search for the active node waits for every node. */
    DISCOVERY,
    /** A joining node waits for the leader's challenge before it responds. */
    AWAITS_LEADER,
    TRANSFERS_SNAPSHOT,
    /** A recovery can send thousands of these requests. */
    DATA
  }

  public static final VaultOperation HEALTH =
      of("health", "sys/health", "read").with(Trait.NODE_SPECIFIC, Trait.DISCOVERY);
  public static final VaultOperation SEAL_STATUS =
      of("seal status", "sys/seal-status", "read").with(Trait.NODE_SPECIFIC, Trait.DISCOVERY);
  public static final VaultOperation LEADER =
      of("leader status", "sys/leader", "read").with(Trait.NODE_SPECIFIC, Trait.DISCOVERY);

  /** Tests whether a standby reaches the leader. */
  public static final VaultOperation FORWARDING =
      of("forwarding to the leader", "sys/storage/raft/configuration", "read")
          .with(Trait.DISCOVERY);

  public static final VaultOperation LOGIN = of("login", "auth", "update");
  public static final VaultOperation CAPABILITIES =
      of("capabilities", "sys/capabilities-self", "update").with(Trait.DATA);
  public static final VaultOperation SNAPSHOT =
      of("snapshot", "sys/storage/raft/snapshot", "read").with(Trait.TRANSFERS_SNAPSHOT);
  public static final VaultOperation LOOK_UP_WRAPPING =
      of("token check", "sys/wrapping/lookup", "update");
  public static final VaultOperation LOOK_UP_TOKEN =
      of("token status", "auth/token/lookup-self", "read");
  public static final VaultOperation RENEW = of("token renewal", "auth/token/renew-self", "update");
  public static final VaultOperation REVOKE =
      of("token revocation", "auth/token/revoke-self", "update");

  /** The response doesn't have to be JSON. */
  public static final VaultOperation WEB_PAGE = of("web page", "", "read");

  public static VaultOperation of(String label, String endpoint, String... capabilities) {
    return new VaultOperation(label, endpoint, List.of(capabilities), Set.of(), Optional.empty());
  }

  public VaultOperation with(Trait... newTraits) {
    return new VaultOperation(label, endpoint, capabilities, Set.of(newTraits), failureAdvice);
  }

  public VaultOperation withFailureAdvice(String advice) {
    return new VaultOperation(label, endpoint, capabilities, traits, Optional.of(advice));
  }

  String path() {
    return "/v1/" + endpoint;
  }

  String method() {
    if (capabilities.contains("delete")) {
      return "DELETE";
    }
    return capabilities.contains("update") ? "POST" : "GET";
  }

  boolean transfersSnapshot() {
    return traits.contains(Trait.TRANSFERS_SNAPSHOT);
  }

  boolean isNodeSpecific() {
    return traits.contains(Trait.NODE_SPECIFIC);
  }

  /** Returns the maximum wait for the response headers. */
  Duration timeout(VaultSettings settings) {
    if (traits.contains(Trait.DISCOVERY)) {
      return Duration.ofSeconds(10);
    } else if (traits.contains(Trait.AWAITS_LEADER)) {
      return Duration.ofMinutes(2);
    }
    return transfersSnapshot() ? settings.timeouts().firstByte() : settings.timeouts().idle();
  }

  /** Returns a text such as "https://vault:8200 (login): ". */
  public String errorPrefix(URI address) {
    return address + " (" + label + "): ";
  }

  /** Returns the Vault policy rule, in HCL, that allows this operation. */
  String requiredRule() {
    return "path \"%s\" { capabilities = [\"%s\"] }"
        .formatted(endpoint, String.join("\", \"", capabilities));
  }

  VaultException notFromVaultError(URI address, String description, boolean sawVaultBefore) {
    return new VaultException(
        "%sthe response (%s) doesn't come from Vault%s. %s"
            .formatted(
                errorPrefix(address),
                description,
                sawVaultBefore ? ", although earlier responses at this address did" : "",
                ConnectionHelp.SEE_TROUBLESHOOTING));
  }

  /** Takes a noun for the missing content, such as "seal status". */
  public VaultException missingContentError(URI address, String contentName) {
    return new VaultException(
        "%sthe response has no %s. %s"
            .formatted(errorPrefix(address), contentName, ConnectionHelp.SEE_TROUBLESHOOTING));
  }
}
