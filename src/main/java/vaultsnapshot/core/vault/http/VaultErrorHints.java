package vaultsnapshot.core.vault.http;

import java.net.URI;
import java.util.List;
import vaultsnapshot.core.errors.ConnectionHelp;

/** Provides the advice that is appended to the error messages of failed Vault requests. */
public final class VaultErrorHints {
  public static final String BALANCER_ADVICE =
      "If VAULT_ADDR is a load balancer, configure it to route only to the active node: use /v1/sys/health without standbyok as the health check";

  public static final String TUNNEL_ADVICE =
      "VAULT_ADDR is a local port that forwards to a standby. Forward it to the active node instead. On Kubernetes, run: kubectl port-forward service/vault-active 8200";

  /** The response of Go's TLS listeners to a request without TLS. */
  static final String PLAIN_HTTP_ERROR = "Client sent an HTTP request to an HTTPS server";

  /** OpenBao's error for a request to a sealed namespace, or to one below it. It names neither. */
  public static final String SEALED_NAMESPACE_ERROR = "namespace is sealed";

  /** The error for a request that two quotas match equally well, which is how a pause works. */
  static final String PAUSE_ERROR = "conflicting quota definitions detected";

  private static final String BODY_LIMIT_ADVICE =
      "Increase the request body limit of any gateway or load balancer in front of Vault (client_max_body_size in nginx), or max_request_size in Vault's listener";

  /** Creates a periodic orphan token, which stays valid for as long as backups renew it. */
  public static final String CREATE_TOKEN_COMMAND =
      "vault token create -orphan -period=768h -policy=snapshot";

  private static final String INVALID_TOKEN_CAUSES =
      "The token has expired, was revoked, or belongs to another cluster";

  /** OpenBao's error message doesn't say that the token is the cause. */
  public static final String INVALID_TOKEN_ADVICE =
      INVALID_TOKEN_CAUSES
          + ". On the command line, run 'vault login' again, and update or unset VAULT_TOKEN if it is set";

  /** The advice for a 429 if the cluster is known not to be paused. */
  static final String ORDINARY_QUOTA_ADVICE =
      "A Vault rate limit quota rejected the request. Raise the quota, or exempt the path in sys/quotas/config. If the quota has a block_interval, wait until it has passed. Otherwise, a lower --parallelism may be enough";

  /** The advice to give if Vault's error message contains {@code errorPart}. */
  private record Hint(String errorPart, String text) {}

  private static final String NOT_RAFT_ADVICE =
      "The cluster's storage is not Raft, and only Raft storage has snapshots";

  private static final String READ_TIMEOUT_ADVICE =
      "Vault stopped reading the upload. Increase http_read_timeout in the listener's configuration, and http_write_timeout if it is set, for example to 30m, and restart the node";

  private static final String ALREADY_IN_CLUSTER_ADVICE =
      "The node already belongs to a Raft cluster and needs no bootstrap";

  /** The first match wins, so "namespace is sealed" must come before "is sealed". */
  private static final List<Hint> HINTS =
      List.of(
          new Hint("invalid token", INVALID_TOKEN_ADVICE),
          new Hint(
              PAUSE_ERROR,
              "Another run of 'vault-snapshot recover' or 'undo' is pausing this cluster. Wait for it to finish, or run 'vault-snapshot end-pause' if it was killed"),
          new Hint(
              "unavailable in namespaces",
              "A proxy adds an X-Vault-Namespace header. Remove the header in the proxy's configuration, because snapshots exist only in the root namespace"),
          new Hint(
              "refused JSON input due to high complexity",
              "The request exceeds one of OpenBao's JSON limits (by default, 1000 JSON keys and string values). Increase max_request_json_strings in each node's listener configuration, or max_request_json_memory if the values are large, then restart the nodes. If the error persists, set VAULT_ADDR to the active node"),
          new Hint(
              " exceeds allowed ",
              "The request exceeds one of Vault's JSON limits. Increase the matching listener setting, such as max_json_object_entry_count or max_json_string_value_length, on each node, and restart the nodes"),
          new Hint(SEALED_NAMESPACE_ERROR, "Unseal the request's namespace with its own keys"),
          new Hint("is sealed", "Unseal the node"),
          new Hint("i/o timeout", READ_TIMEOUT_ADVICE),
          new Hint("unexpected EOF", READ_TIMEOUT_ADVICE),
          new Hint("failed to read request body", READ_TIMEOUT_ADVICE),
          new Hint(
              "different autoseal key",
              "The cluster's seal couldn't decrypt the snapshot. Check that the cluster can use its seal key, including older versions of that key. If the key was replaced or lost, follow docs/outage/cluster-lost.md. With OpenBao's static seal, also check that you didn't reuse current_key_id for a new key"),
          new Hint(
              "snapshot-force",
              "The cluster rejected the snapshot because it was taken with different unseal keys. Follow docs/outage/cluster-lost.md to restore it into a new cluster. You will need the unseal keys that were valid when the snapshot was taken"),
          new Hint("already has state", ALREADY_IN_CLUSTER_ADVICE),
          new Hint("keyring already present", ALREADY_IN_CLUSTER_ADVICE),
          new Hint(
              "readonly storage",
              "With standby reads enabled, OpenBao can't write to its storage while it starts the Raft cluster. Set disable_standby_reads = true in the node's configuration, then restart and unseal the node"),
          new Hint(
              "raft backend not in use",
              "Only a node with ha_storage \"raft\" in its configuration can be bootstrapped"));

  private VaultErrorHints() {}

  /** Returns how to fix an error, or an empty string if Vault's message is clear enough. */
  public static String adviceFor(VaultOperation operation, int status, String errorText) {
    if (operation.path().contains("/raft/") && isUnsupported(errorText)) {
      return NOT_RAFT_ADVICE;
    }
    for (Hint hint : HINTS) {
      if (errorText.contains(hint.errorPart())) {
        return hint.text();
      }
    }
    if (operation.failureAdvice().isPresent() && (status == 400 || status == 500)) {
      return operation.failureAdvice().get();
    }
    // A 403 or 404 from sys/health means that the request reached Vault at a wrong path, because
    // that endpoint exists on every server and needs no token.
    if (operation.equals(VaultOperation.HEALTH) && (status == 403 || status == 404)) {
      return "Vault received the request at the wrong path. Check that the path in VAULT_ADDR doesn't end with /v1. If a gateway serves Vault under a path prefix, such as /vault, the gateway must strip that prefix";
    }
    return switch (status) {
      case 403 ->
          "The token's policy in the root namespace needs: %s. If the policy is correct, check whether the token has expired, has reached its use limit, belongs to a child namespace, or isn't valid for this IP address (token_bound_cidrs)"
              .formatted(operation.requiredRule());
      case 404 ->
          "The server doesn't have this API endpoint. Check VAULT_ADDR and the server's version"
              + (operation.path().contains("/raft/")
                  ? ". This endpoint requires Raft storage on OpenBao or Vault 1.4.2 or later (Vault Enterprise isn't required)"
                  : "");
      case 413 -> BODY_LIMIT_ADVICE;
      case 429 ->
          "A Vault rate limit quota rejected the request. If an earlier 'vault-snapshot recover' or 'undo' didn't finish, run 'vault-snapshot end-pause' to remove any rate limit that it left behind. Otherwise, raise the quota, or exempt the path in sys/quotas/config. With 'recover' and 'undo', a lower --parallelism may be enough";
      case 500 -> "Check the node's log";
      case 502, 504 -> ConnectionHelp.SEE_TROUBLESHOOTING;
      case 503 ->
          "The cluster has no leader, or this node can't reach the leader or is overloaded. Check sys/health of every node";
      default -> "";
    };
  }

  /** Returns advice on an error that doesn't come from Vault's API. */
  static String nonApiAdvice(VaultOperation operation, URI address, int status, String body) {
    if (body.contains(PLAIN_HTTP_ERROR)) {
      return address.getScheme().equals("http")
          ? "Use https:// in VAULT_ADDR"
          : "The request left here with TLS, so a proxy forwards it without TLS. Configure that proxy to use https:// for Vault";
    }
    return switch (status) {
      case 413 -> BODY_LIMIT_ADVICE;
      case 429 ->
          "Raise the gateway's rate limit. With 'recover' and 'undo', a lower --parallelism may be enough";
      case 504, 524 ->
          operation.transfersSnapshot()
              ? "A load balancer or proxy in front of Vault timed out. Vault can take minutes to respond when it takes or restores a snapshot. Increase the timeout of the load balancer or proxy, for example to 10 minutes, or connect to the nodes directly"
              : ConnectionHelp.SEE_TROUBLESHOOTING;
      default -> ConnectionHelp.SEE_TROUBLESHOOTING;
    };
  }

  /** Adapts the advice for a 403, because 'vault login' only helps with a CLI user's token. */
  static String adaptToOrigin(String hint, VaultRequest.TokenOrigin origin) {
    String cause = hint.equals(INVALID_TOKEN_ADVICE) ? INVALID_TOKEN_CAUSES : hint;
    return switch (origin) {
      case USER -> hint;
      case LOGIN -> cause;
      case STORED ->
          cause
              + ". Vault also revokes a token when its parent expires. To replace the token, store a new one as 'token' in the Secrets Manager secret. You can create one with: "
              + CREATE_TOKEN_COMMAND;
    };
  }

  /** Returns whether the server doesn't support the request, so that a retry can't help. */
  static boolean isUnsupported(String errorText) {
    return errorText.contains("raft storage is not in use") || errorText.contains("not supported");
  }
}
