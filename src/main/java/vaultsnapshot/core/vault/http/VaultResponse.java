package vaultsnapshot.core.vault.http;

import com.google.gson.JsonObject;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.vault.http.VaultException.Outcome;

/**
 * A response whose body has been read completely. The body can contain a token, so {@link
 * #toString} omits it.
 *
 * @param address the node that responded, after redirects
 * @param retryAfter the delay in the Retry-After header; zero if there is no such header
 * @param sentBySuffix a text such as ", sent by nginx" if the Server header names a gateway, or
 *     else empty
 */
public record VaultResponse(
    VaultRequest request,
    URI address,
    int status,
    Duration retryAfter,
    String sentBySuffix,
    String body) {
  private static final int MAX_ERROR_LENGTH = 1_000;

  /** Includes the statuses with which Cloudflare reports that it can't reach its origin. */
  private static final Set<Integer> TRANSIENT_STATUSES =
      Set.of(500, 502, 503, 504, 520, 521, 522, 523, 524, 530);

  /** The statuses with which a gateway asks for a login, or rejects an unknown path. */
  private static final Set<Integer> GATEWAY_STATUSES = Set.of(401, 403, 404, 405, 407);

  /**
   * Throws if a gateway responded instead of Vault. Without this check, a gateway's login page
   * could look like a successful write, and its 403 like a missing Vault policy. The exception's
   * message leaves out the body, which can quote the request's headers.
   */
  VaultResponse requireFromVault(boolean sawVaultBefore) throws VaultException {
    boolean isWebPage =
        status / 100 == 2 && !body.isBlank() && !body.stripLeading().startsWith("{");
    boolean isRejection = GATEWAY_STATUSES.contains(status) && !hasVaultErrors() && !isNotFound();
    VaultOperation operation = request.operation();
    if ((isWebPage || isRejection) && !operation.equals(VaultOperation.WEB_PAGE)) {
      String description = (isWebPage ? "a web page" : "status " + status) + sentBySuffix;
      throw operation.notFromVaultError(address, description, sawVaultBefore).setStatus(status);
    }
    return this;
  }

  /** Such a response shows that the address leads to Vault. */
  boolean looksLikeVault() {
    return hasVaultErrors() || (status == 200 && json().isPresent());
  }

  /** Throws if this is an error, or if the request awaits approval by a control group. */
  public VaultResponse requireSuccess() throws VaultException {
    if (status != 200 && status != 204) {
      throw toException();
    }
    if (isWrapped()) {
      throw new VaultException.AwaitsApproval(
          request.operation().errorPrefix(address)
              + "the request awaits approval by a control group: the server returned a wrapping token instead of a result. Don't approve it, because it would then run without this command's checks. Use a token whose policies have no control group on this path.");
    }
    return this;
  }

  /**
   * This client never requests response wrapping, so a wrapped response means that a control group
   * holds the request. The text search comes first, to avoid parsing every response twice.
   */
  private boolean isWrapped() {
    return body.contains("\"wrap_info\":{")
        && json().flatMap(json -> Json.object(json, "wrap_info")).isPresent();
  }

  public VaultException toException() {
    if (isNonVaultError()) {
      return toException(VaultErrorHints.nonApiAdvice(request.operation(), address, status, body));
    }
    if (status == 429 && !request.mayMeetPause()) {
      return toException(VaultErrorHints.ORDINARY_QUOTA_ADVICE);
    }
    // Select the hint from the unredacted errors too, because redacting a short secret, such as
    // "of", can remove the words that a hint is matched on.
    String rawErrors = String.join("; ", Json.textList(json().orElse(Json.of()), "errors"));
    String advice =
        VaultErrorHints.adviceFor(request.operation(), status, describeErrors() + rawErrors);
    return toException(
        status == 403 ? VaultErrorHints.adaptToOrigin(advice, request.tokenOrigin()) : advice);
  }

  /** Returns whether this is an error, but neither one of Vault's nor a node's health status. */
  private boolean isNonVaultError() {
    return status >= 400
        && !hasVaultErrors()
        && !isNotFound()
        && json().filter(json -> json.has("initialized")).isEmpty();
  }

  public VaultException toException(String advice) {
    String messageWithoutAdvice =
        "%sreturned %s: %s"
            .formatted(request.operation().errorPrefix(address), status, describeErrors());
    String description =
        status == 403
            ? messageWithoutAdvice + ". " + DeniedRequest.describe(request)
            : messageWithoutAdvice;
    return exceptionForStatus(advice.isEmpty() ? description : description + ". " + advice)
        .setStatus(status)
        .setMessageWithoutAdvice(messageWithoutAdvice)
        .setOutcome(provesNotApplied() ? Outcome.REFUSED : Outcome.UNKNOWN);
  }

  /**
   * Returns whether Vault itself says that it hasn't done what was asked. A gateway's error doesn't
   * show that. Nor does "internal error", which Vault also returns if it has processed a request,
   * but can't write the response to the audit log.
   */
  private boolean provesNotApplied() {
    return (hasVaultErrors() || isNotFound())
        && !(status == 500 && body.contains("internal error"));
  }

  private VaultException exceptionForStatus(String message) {
    if (status == 403) {
      return new VaultException.PermissionDenied(message);
    }
    if (isOutOfService()) {
      return new VaultException.CannotServe(message, /* canRetry= */ true);
    }
    if (status == 429 || isRefusedByPause()) {
      return new VaultException.RateLimited(message, retryAfter);
    }
    return TRANSIENT_STATUSES.contains(status) && !VaultErrorHints.isUnsupported(describeErrors())
        ? VaultException.retryable(message, retryAfter)
        : new VaultException(message);
  }

  public VaultException missingContentError(String contentName) {
    return request.operation().missingContentError(address, contentName);
  }

  public Optional<JsonObject> json() {
    return Json.parseObject(body);
  }

  /** Returns the {@code data} object. Throws if the response is an error, or has none. */
  public JsonObject requireData() throws VaultException {
    requireSuccess();
    return json()
        .flatMap(json -> Json.object(json, "data"))
        .orElseThrow(() -> missingContentError("readable JSON object 'data'"));
  }

  /**
   * Returns whether Vault itself, not a load balancer, reports that the path has no data. Vault's
   * 404 has a list of errors or, for a deleted version of a KV v2 secret, the version's metadata.
   */
  public boolean isNotFound() {
    return status == 404
        && (hasVaultErrors() || json().filter(json -> json.has("data")).isPresent());
  }

  /**
   * Returns whether Vault itself reports that the node is sealed or removed. An uninitialized node
   * reports that it is sealed, as does a removed one that the active node has rejected.
   */
  boolean isOutOfService() {
    return ((status == 503 && body.contains("Vault is sealed"))
            || (status == 500 && body.contains("node is not in HA cluster membership")))
        && hasVaultErrors();
  }

  /** Returns whether the two global quotas of a pause have rejected the request. */
  public boolean isRefusedByPause() {
    return status == 500 && body.contains(VaultErrorHints.PAUSE_ERROR) && hasVaultErrors();
  }

  /** Vault's {@code errors} list, even if empty, shows that an error isn't a load balancer's. */
  public boolean hasVaultErrors() {
    // Some gateways send an "errors" field too, but with objects in it instead of strings.
    return json()
        .filter(json -> json.has("errors") && Json.objects(json, "errors").isEmpty())
        .isPresent();
  }

  /** Returns Vault's error messages in quotes and in one line, without the request's secrets. */
  private String describeErrors() {
    String errors =
        Json.textList(json().orElseGet(JsonObject::new), "errors").stream()
            // Redact both before and after toOneLine, because it rewrites characters, and a secret
            // may match only the original text or only the rewritten text.
            .map(error -> request.redact(toOneLine(request.redact(error))))
            .filter(error -> !error.isEmpty())
            .collect(Collectors.joining("; "));
    if (errors.isEmpty() && body.contains(VaultErrorHints.PLAIN_HTTP_ERROR)) {
      return "'" + VaultErrorHints.PLAIN_HTTP_ERROR + "'";
    }
    if (errors.isEmpty()) {
      return isNonVaultError()
          ? "an error that doesn't come from Vault" + sentBySuffix
          : "no error message from Vault";
    }
    boolean isTooLong = errors.length() > MAX_ERROR_LENGTH;
    return "'%s'".formatted(isTooLong ? errors.substring(0, MAX_ERROR_LENGTH) + "..." : errors);
  }

  /**
   * Turns Vault's "*" bullet list into a list with commas, and removes control characters, which
   * could manipulate a terminal.
   */
  private static String toOneLine(String error) {
    return error
        // Remove the heading, such as "2 errors occurred:". Its number may have been redacted, if a
        // secret is a digit such as "1".
        .replaceFirst("^(\\d|\\(redacted\\))+ errors? occurred:", "")
        .replaceAll("\\*|[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]", " ")
        .replaceAll(" {2,}", ", ")
        .replaceAll("^[, ]+|[, ]+$", "");
  }

  @Override
  public String toString() {
    return "response " + status + " from " + address;
  }
}
