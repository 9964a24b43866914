package vaultsnapshot.core.vault.http;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.apache.hc.client5.http.config.RequestConfig;
import org.apache.hc.core5.http.HttpEntity;
import org.apache.hc.core5.http.HttpHeaders;
import vaultsnapshot.core.config.VaultSettings;
import vaultsnapshot.core.tasks.BoundedCall;
import vaultsnapshot.core.vault.http.VaultException.Outcome;

/**
 * Sends requests and follows redirects, but only to trusted hosts.
 *
 * <p>A Vault standby returns 307 with the leader's address if it can't serve a request.
 *
 * @param deadline the time at which any unfinished request is aborted
 * @param pin the restriction of all requests to one active node; empty if any node may receive them
 */
public record RequestSender(
    HttpTransport transport,
    TrustedHosts trustedHosts,
    Instant deadline,
    RateLimitWait rateLimitWait,
    Optional<ActiveNodePin> pin) {
  private static final int MAX_ADDRESSES = 4;

  /**
   * The number of requests after which a redirect back to the same address is no longer followed.
   * If api_addr is a load balancer, standbys redirect back to it, and it picks a node again.
   */
  private static final int MAX_REQUESTS_TO_BALANCER = 10;

  public VaultSettings settings() {
    return trustedHosts.settings();
  }

  /** Returns the same sender with another deadline. */
  public RequestSender withDeadline(Instant other) {
    return new RequestSender(transport, trustedHosts, other, rateLimitWait, pin);
  }

  public RequestSender withRateLimitWait(RateLimitWait other) {
    return new RequestSender(transport, trustedHosts, deadline, other, pin);
  }

  public RequestSender pinnedTo(Optional<ActiveNodePin> other) {
    return new RequestSender(transport, trustedHosts, deadline, rateLimitWait, other);
  }

  /**
   * Turns an open response into a value. It runs on the worker thread that sent the request, so the
   * deadline also applies to reading the body.
   */
  @FunctionalInterface
  public interface Reader<T> {
    T read(OpenResponse response) throws IOException;
  }

  /**
   * Sends a request and reads the response, whatever its status.
   *
   * @throws VaultException if there is no response, or if it redirects to an untrusted host
   */
  public VaultResponse send(URI address, VaultRequest request)
      throws VaultException, InterruptedException {
    return send(address, request, OpenResponse::read);
  }

  /**
   * Sends a request once, without following a redirect, and returns the status. Throws if the node
   * is sealed, uninitialized or removed.
   */
  public int sendForStatus(URI address, VaultRequest request)
      throws VaultException, InterruptedException {
    Result<VaultResponse> result =
        exchange(
            address,
            request,
            transport.prepare(address, request),
            open -> open.requireServingNode().read());
    return result.response().status();
  }

  /** Sends a request and throws if the response is an error or isn't JSON. */
  public JsonObject sendForJson(URI address, VaultRequest request)
      throws VaultException, InterruptedException {
    VaultResponse response = send(address, request).requireSuccess();
    return response.json().orElseThrow(() -> response.missingContentError("JSON object"));
  }

  /**
   * Sends a request that changes the cluster, and distinguishes a clear failure from an unknown
   * outcome, after which the request must not simply be repeated.
   *
   * @throws UnclearChangeException if the request failed, but the cluster may have been changed
   */
  public void sendChange(URI address, VaultRequest request)
      throws IOException, InterruptedException {
    try {
      send(address, request).requireSuccess();
    } catch (VaultException failure) {
      throw failure.outcome() == Outcome.UNKNOWN
          ? new UnclearChangeException(
              failure,
              "The change may have been made despite the error. Check the node's log and 'vault-snapshot raft peers' before you repeat it")
          : failure;
    }
  }

  /**
   * Sends a request and reads the response with {@code reader}.
   *
   * @param reader the function that reads the response. Unless it throws, it must close the
   *     response, or return an object through which the caller closes it
   */
  public <T> T send(URI first, VaultRequest request, Reader<T> reader)
      throws VaultException, InterruptedException {
    return waitingForQuota(
        each -> sendRetryingOtherNodes(first, request, each), reader, () -> true);
  }

  /** Sends a request once. */
  @FunctionalInterface
  private interface Attempt<T> {
    T send(Reader<T> reader) throws VaultException, InterruptedException;
  }

  private <T> T waitingForQuota(
      Attempt<Optional<T>> attempt, Reader<T> reader, BooleanSupplier isRepeatable)
      throws VaultException, InterruptedException {
    Instant firstTry = Instant.now();
    Reader<Optional<T>> unlessLimited =
        response ->
            response.isRateLimited()
                    && isRepeatable.getAsBoolean()
                    && rateLimitWait.shouldRetry(response.address(), firstTry, deadline)
                ? Optional.empty()
                : Optional.of(reader.read(response));
    while (true) {
      Optional<T> value = attempt.send(unlessLimited);
      if (value.isPresent()) {
        return value.get();
      }
      rateLimitWait.sleepBeforeRetry(firstTry);
    }
  }

  /**
   * Sends a request, and retries it on new connections until a load balancer picks a usable node.
   *
   * <p>Two outcomes are retried: a standby's redirect to an unreachable or untrusted address, and
   * an error from a sealed, uninitialized or removed node, since other nodes may be fine. In both
   * cases no node has processed the request, so a retry is safe. A gateway's own error gives no
   * such guarantee, so it is never retried.
   */
  private <T> T sendRetryingOtherNodes(URI first, VaultRequest request, Reader<T> reader)
      throws VaultException, InterruptedException {
    boolean anyNodeWillDo = pin.isEmpty() && !request.operation().isForOneNode();
    Reader<T> ofServingNode =
        anyNodeWillDo ? response -> reader.read(response.requireServingNode()) : reader;
    for (int attempt = 1; attempt < HttpTransport.TRIES_THROUGH_BALANCER; attempt++) {
      Instant start = Instant.now();
      try {
        return followRedirects(first, request, ofServingNode, transport::hasNeverResponded);
      } catch (VaultException.Redirected | VaultException.CannotServe unusable) {
        boolean mayRepeat = anyNodeWillDo || unusable instanceof VaultException.Redirected;
        if (!mayRepeat || !Instant.now().isBefore(deadline)) {
          throw unusable;
        }
        transport.prepareRetryOnOtherNode(start);
      }
    }
    return followRedirects(first, request, reader, _ -> false);
  }

  private <T> T followRedirects(
      URI first, VaultRequest request, Reader<T> reader, Predicate<URI> skipped)
      throws VaultException, InterruptedException {
    List<URI> visited = new ArrayList<>();
    URI address = first;
    while (true) {
      visited.add(address);
      Result<T> result;
      try {
        result = exchange(address, request, transport.prepare(address, request), reader);
      } catch (VaultException failure) {
        throw failure.outcome() == Outcome.NOT_SENT && !address.equals(first)
            ? deadEnd(failure.getMessage(), first)
            : failure;
      }
      if (result.value().isPresent()) {
        return result.value().get();
      }
      if (pin.isPresent() && result.response().status() == 307) {
        throw ActiveNodePin.noLongerActiveError(address).setOutcome(Outcome.REFUSED);
      }
      address =
          result.response().status() == 308
              ? movedTo(result.response(), visited)
              : redirectTarget(result.response(), visited);
      if (skipped.test(address)) {
        throw deadEnd(request.operation().errorPrefix(address) + "no connection", first);
      }
    }
  }

  private static VaultException deadEnd(String problem, URI first) {
    return new VaultException.Redirected(
            "%s. The request was redirected to that address by %s. %s"
                .formatted(problem, first, VaultErrorHints.BALANCER_ADVICE))
        .setMessageWithoutAdvice(
            first + " redirected the request to a leader that can't be reached");
  }

  /**
   * Sends a large body that can be read only once. The client waits for the node's 100 Continue, so
   * that the node can refuse the request before gigabytes are sent.
   *
   * @param isUnread the check whether nothing has been read from the body yet. Only then can a
   *     rate-limited request be retried
   */
  public VaultResponse upload(
      URI address,
      VaultRequest request,
      HttpEntity body,
      Reader<VaultResponse> reader,
      BooleanSupplier isUnread)
      throws VaultException, InterruptedException {
    return waitingForQuota(each -> uploadOnce(address, request, body, each), reader, isUnread);
  }

  private <T> T uploadOnce(URI address, VaultRequest request, HttpEntity body, Reader<T> reader)
      throws VaultException, InterruptedException {
    Exchange http = transport.prepare(address, request);
    http.setEntity(body);
    http.setConfig(RequestConfig.copy(http.getConfig()).setExpectContinueEnabled(true).build());
    if (rateLimitWait.hasWaited()) {
      // Send "Connection: close", because on a keep-alive connection Vault consumes part of the
      // body before it responds with 429, which prevents a retry. Do so only once a quota has been
      // hit, because behind a load balancer, a new connection may lead to another node.
      http.setHeader(HttpHeaders.CONNECTION, "close");
    }
    Result<T> result = exchange(address, request, http, reader);
    if (result.value().isEmpty() && result.response().status() != 307) {
      throw result.response().nonVaultRedirectError();
    } else if (result.value().isEmpty()) {
      // Only Vault's own redirect proves that no node has processed the upload.
      requireLeaderIn(result.response());
    }
    return result
        .value()
        .orElseThrow(() ->
            new VaultException.Redirected(
                "%sthe node redirected the request, so it is no longer the leader. Run the command again. %s"
                    .formatted(
                        request.operation().errorPrefix(address),
                        VaultErrorHints.BALANCER_ADVICE)));
  }

  private <T> Result<T> exchange(URI address, VaultRequest request, Exchange http, Reader<T> reader)
      throws VaultException, InterruptedException {
    try {
      return BoundedCall.run(
          () -> read(transport.send(address, request, http, pin), reader), deadline, http::abort);
    } catch (IOException failure) {
      VaultException explained =
          failure instanceof VaultException known
              ? known
              : new ConnectionErrorMapper(
                      settings(), address, request.operation(), transport.progressOf(address))
                  .explain(failure);
      throw http.mayHaveArrived() ? explained : explained.setOutcome(Outcome.NOT_SENT);
    }
  }

  private static <T> Result<T> read(OpenResponse response, Reader<T> reader) throws IOException {
    if (response.status() / 100 == 3) {
      response.close();
      return new Result<>(response, Optional.empty());
    }
    try {
      return new Result<>(response, Optional.of(reader.read(response)));
    } catch (IOException | RuntimeException failure) {
      response.close();
      throw failure;
    }
  }

  /**
   * Returns the target of a 308, if that is a new trusted address. Vault never sends this status,
   * so the advice about leaders and api_addr doesn't apply.
   */
  private URI movedTo(OpenResponse redirect, List<URI> visited) throws VaultException {
    URI target;
    try {
      target = redirectTarget(redirect, visited);
    } catch (VaultException unusable) {
      throw redirect.nonVaultRedirectError();
    }
    if (visited.contains(target)) {
      throw redirect.nonVaultRedirectError();
    }
    return target;
  }

  private URI redirectTarget(OpenResponse response, List<URI> visited) throws VaultException {
    String messagePrefix = response.request().operation().errorPrefix(response.address());
    String leader = requireLeaderIn(response);
    // A gateway can have one path prefix for each node, and the redirect doesn't say which is the
    // leader's. So pick a candidate that hasn't been tried yet.
    List<URI> targets = trustedLeaderAddresses(messagePrefix, response.address(), leader);
    URI target =
        targets.stream()
            .filter(one -> !visited.contains(one))
            .findFirst()
            .orElse(targets.getLast());
    Set<URI> addresses = new LinkedHashSet<>(visited);
    if (target.equals(response.address())) {
      if (visited.size() >= MAX_REQUESTS_TO_BALANCER) {
        throw VaultException.retryable(
                "%sonly standbys respond, and they redirect back to this address. %s"
                    .formatted(messagePrefix, VaultErrorHints.BALANCER_ADVICE))
            .setOutcome(Outcome.REFUSED);
      }
    } else if (addresses.contains(target)
        || (targets.size() == 1 && addresses.size() >= MAX_ADDRESSES)) {
      throw VaultException.retryable(
              "%sthe nodes redirect to each other in a loop (%s). If this persists, set api_addr of every node to the node's own address"
                  .formatted(messagePrefix, addresses))
          .setOutcome(Outcome.REFUSED);
    }
    return target;
  }

  /** Returns the leader's address in Vault's own redirect, and throws for any other redirect. */
  private static String requireLeaderIn(OpenResponse redirect) throws VaultException {
    String path = redirect.request().path();
    String location = redirect.header("Location").orElse("");
    String leader = location.substring(0, Math.max(0, location.length() - path.length()));
    // Vault's own redirect is a 307 to the leader's address plus the request's path. Also reject a
    // query, because a login page's URL can end with that path too, as a parameter.
    if (redirect.status() < 307 || !location.endsWith(path) || leader.contains("?")) {
      throw redirect.nonVaultRedirectError();
    }
    return leader;
  }

  /**
   * Returns the addresses that can lead to the leader that a redirect points to. If the leader's
   * address is invalid or untrusted, throws a retryable exception.
   *
   * <p>A retry can succeed, because requests with a token are only sent to the node that was found
   * to be active. A redirect therefore means that another node has become active, or that a load
   * balancer chose a standby.
   */
  private List<URI> trustedLeaderAddresses(String messagePrefix, URI node, String leader)
      throws VaultException {
    try {
      return trustedHosts.trustedLeaderAddresses(messagePrefix, node, leader);
    } catch (VaultException refused) {
      throw new VaultException.Redirected(refused.getMessage());
    }
  }

  /** A response and the value that was read from it. Redirects have no value. */
  private record Result<T>(OpenResponse response, Optional<T> value) {}
}
