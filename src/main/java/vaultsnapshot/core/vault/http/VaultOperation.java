package vaultsnapshot.core.vault.http;

import java.net.URI;
import java.time.Duration;
import vaultsnapshot.core.config.VaultSettings;
import vaultsnapshot.core.errors.ConnectionHelp;

/** The requests to Vault, each with its path and the capabilities that the token needs. */
public enum VaultOperation {
  HEALTH("health", "sys/health", "read"),
  READ_VERSION("product", "sys/health", "read"),
  SEAL_STATUS("seal status", "sys/seal-status", "read"),
  INITIALIZE("initialization", "sys/init", "update"),
  LEADER("leader status", "sys/leader", "read"),
  /** Tests whether a standby reaches the leader. */
  FORWARDING("forwarding to the leader", "sys/storage/raft/configuration", "read"),
  LOGIN("login", "auth", "update"),
  CAPABILITIES("capabilities", "sys/capabilities-self", "update"),
  SNAPSHOT("snapshot", "sys/storage/raft/snapshot", "read"),
  LOOK_UP_WRAPPING("token check", "sys/wrapping/lookup", "update"),
  LOOK_UP_TOKEN("token status", "auth/token/lookup-self", "read"),
  RENEW("token renewal", "auth/token/renew-self", "update"),
  REVOKE("token revocation", "auth/token/revoke-self", "update"),
  RAFT_CONFIGURATION("raft configuration", "sys/storage/raft/configuration", "read"),
  JOIN("raft join", "sys/storage/raft/join", "update"),
  REMOVE_PEER("remove peer", "sys/storage/raft/remove-peer", "update"),
  RESTORE("restore", "sys/storage/raft/snapshot", "update"),
  FORCE_RESTORE("force restore", "sys/storage/raft/snapshot-force", "update"),
  BOOTSTRAP("raft bootstrap", "sys/storage/raft/bootstrap", "update"),
  READ_SECRET("reading data", "", "read"), // These three take any path, not only a secret's.
  WRITE_SECRET("writing data", "", "update"),
  DELETE("deleting", "", "delete"),
  WRITE_MARKER("marking the current data", "cubbyhole/vault-snapshot", "create", "update"),
  READ_MARKER("checking for restored data", "cubbyhole/vault-snapshot", "read"),
  WEB_PAGE("web page", "", "read"), // The response doesn't have to be JSON.
  MOUNTS("secrets engines and auth methods", "sys/internal/ui/mounts", "read"),
  POLICIES("policies", "sys/policy", "read"),
  NAMESPACES("namespaces", "sys/namespaces?list=true", "list"),
  NODES("nodes", "sys/ha-status", "read"),
  PLUGINS("plugins", "sys/plugins/catalog", "read"),
  RUNNING_REQUESTS("in-flight requests", "sys/in-flight-req", "read"),
  METRICS("metrics", "sys/metrics", "read"),
  TRANSIT_SEAL("transit seal", "", "update"),
  UNSEAL("unseal", "sys/unseal", "update");

  private final String label;
  private final String path;
  private final String joinedCapabilities;

  VaultOperation(String label, String path, String... capabilities) {
    this.label = label;
    this.path = path;
    this.joinedCapabilities = String.join("\", \"", capabilities);
  }

  String path() {
    return "/v1/" + path;
  }

  String method() {
    if (this == DELETE) {
      return "DELETE";
    }
    return joinedCapabilities.contains("update") ? "POST" : "GET";
  }

  boolean transfersSnapshot() {
    return this == SNAPSHOT || this == RESTORE || this == FORCE_RESTORE;
  }

  /** Such a request concerns the node that receives it, so it must not be retried on another. */
  boolean isNodeSpecific() {
    return switch (this) {
      case HEALTH, SEAL_STATUS, LEADER, RUNNING_REQUESTS, METRICS -> true;
      case INITIALIZE, UNSEAL, JOIN, BOOTSTRAP -> true;
      default -> false;
    };
  }

  /** A recovery can send thousands of these requests. */
  boolean isDataRequest() {
    return this == READ_SECRET || this == WRITE_SECRET || this == DELETE;
  }

  /** Returns the maximum wait for the response headers. */
  Duration timeout(VaultSettings settings) {
    return switch (this) {
      // Use a short timeout, because the search for the active node waits for every node.
      case HEALTH, SEAL_STATUS, LEADER, FORWARDING -> Duration.ofSeconds(10);
      // A joining node waits for the leader's challenge before it responds.
      case JOIN, BOOTSTRAP -> Duration.ofMinutes(2);
      default -> transfersSnapshot() ? settings.timeouts().firstByte() : settings.timeouts().idle();
    };
  }

  /** Returns a text such as "https://vault:8200 (login): ". */
  public String errorPrefix(URI address) {
    return address + " (" + label + "): ";
  }

  /** Returns the Vault policy rule, in HCL, that allows this operation. */
  String requiredRule() {
    return "path \"" + path + "\" { capabilities = [\"" + joinedCapabilities + "\"] }";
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
