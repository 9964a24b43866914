package vaultsnapshot.core.vault.http;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.apache.hc.client5.http.config.RequestConfig;
import org.apache.hc.core5.http.HttpEntity;
import org.apache.hc.core5.http.HttpHeaders;
import vaultsnapshot.core.config.VaultSettings;
import vaultsnapshot.core.tasks.DeadlineCall;
import vaultsnapshot.core.tasks.IoSupplier;
import vaultsnapshot.core.vault.http.VaultException.Outcome;

/**
 * Sends requests and follows redirects, but only to trusted hosts. A Vault standby returns 307 with
 * the leader's address if it can't serve a request.
 *
 * <p>A request is sent again only if no node has processed it. There are three such cases, each
 * with a loop that calls the next: {@code send} waits for a rate limit, {@code
 * sendRetryingOtherNodes} reconnects through a load balancer, and {@code followRedirects} goes to
 * the leader.
 *
 * @param deadline the time at which any unfinished request is aborted
 * @param pin the restriction of all requests to one active node; empty if any node may receive them
 */
public record RequestSender(
    HttpTransport transport,
    TrustedHosts trustedHosts,
    Instant deadline,
    RateLimitWait rateLimitWait,
    RequestThrottle throttle,
    Optional<ActiveNodePin> pin) {
  public VaultSettings settings() {
    return trustedHosts.settings();
  }

  public RequestSender withDeadline(Instant replacement) {
    return new RequestSender(transport, trustedHosts, replacement, rateLimitWait, throttle, pin);
  }

  public RequestSender withRateLimitWait(RateLimitWait replacement) {
    return new RequestSender(transport, trustedHosts, deadline, replacement, throttle, pin);
  }

  public RequestSender withPin(Optional<ActiveNodePin> replacement) {
    return new RequestSender(
        transport, trustedHosts, deadline, rateLimitWait, throttle, replacement);
  }

  public RequestSender withThrottle(RequestThrottle replacement) {
    return new RequestSender(transport, trustedHosts, deadline, rateLimitWait, replacement, pin);
  }

  /**
   * Turns an open response into a value. It runs on the worker thread that sent the request, so the
   * deadline also applies to reading the body.
   */
  @FunctionalInterface
  public interface Reader<T> {
    T read(OpenResponse response) throws IOException;
  }

  /** Returns the response, whatever its status. Throws if a redirect is untrusted. */
  public VaultResponse send(URI address, VaultRequest request)
      throws VaultException, InterruptedException {
    return send(address, request, OpenResponse::readAndClose);
  }

  /** Sends once, without redirects. Throws if the node is sealed, uninitialized or removed. */
  public VaultResponse sendOnceToNodeInService(URI address, VaultRequest request)
      throws VaultException, InterruptedException {
    Exchange exchange = transport.newExchange(address, request);
    Reader<VaultResponse> reader = response -> response.requireInService().readAndClose();
    Reply<VaultResponse> reply = sendOnce(address, request, exchange, reader);
    int status = reply.response().status();
    // A redirect has no body that was read.
    return reply.value().orElse(new VaultResponse(request, address, status, Duration.ZERO, "", ""));
  }

  /** Sends a request and throws if the response is an error or isn't JSON. */
  public JsonObject sendForJson(URI address, VaultRequest request)
      throws VaultException, InterruptedException {
    VaultResponse response = send(address, request).requireSuccess();
    return response.json().orElseThrow(() -> response.missingContentError("JSON object"));
  }

  /**
   * Sends a request. Unless {@code reader} throws, it must close the response, or return an object
   * through which the caller closes it.
   */
  public <T> T send(URI firstAddress, VaultRequest request, Reader<T> reader)
      throws VaultException, InterruptedException {
    Instant firstTryStart = Instant.now();
    Reader<Optional<T>> optionalReader = emptyIfRateLimited(reader, firstTryStart, () -> true);
    for (boolean isRetry = false; true; isRetry = true) {
      Optional<T> value = sendRetryingOtherNodes(firstAddress, request, optionalReader);
      if (value.isPresent()) {
        if (isRetry) {
          rateLimitWait.recordAdmission();
        }
        return value.get();
      }
      rateLimitWait.sleepBeforeRetry(firstTryStart);
    }
  }

  /** Returns a reader that returns nothing for a quota's rejection that is worth waiting for. */
  private <T> Reader<Optional<T>> emptyIfRateLimited(
      Reader<T> reader, Instant firstTryStart, BooleanSupplier isRepeatable) {
    return response -> {
      boolean willRetry =
          response.isRateLimited()
              && isRepeatable.getAsBoolean()
              && rateLimitWait.decideOnRetry(response.address(), firstTryStart, deadline);
      if (willRetry) {
        return Optional.empty();
      }
      return Optional.of(
          reader.read(rateLimitWait.isPauseRuledOut() ? response.outsidePause() : response));
    };
  }

  /**
   * Retries a request on new connections until a load balancer picks a usable node: after a
   * standby's redirect to an unreachable or untrusted address, and after an error from a sealed,
   * uninitialized or removed node. A gateway's own error doesn't prove that no node has processed
   * the request, so it is never retried. A request for one particular node is retried only after a
   * redirect.
   */
  private <T> T sendRetryingOtherNodes(URI firstAddress, VaultRequest request, Reader<T> reader)
      throws VaultException, InterruptedException {
    boolean mayUseAnyNode = pin.isEmpty() && !request.operation().isNodeSpecific();
    Reader<T> checkingReader =
        mayUseAnyNode ? response -> reader.read(response.requireInService()) : reader;
    for (int attempt = 1; attempt < HttpTransport.MAX_BALANCER_TRIES; attempt++) {
      Instant start = Instant.now();
      try {
        return followRedirects(firstAddress, request, checkingReader, transport::seemsUnreachable);
      } catch (VaultException.Redirected | VaultException.CannotServe nodeFailure) {
        boolean mayRepeat = mayUseAnyNode || nodeFailure instanceof VaultException.Redirected;
        if (!mayRepeat || !Instant.now().isBefore(deadline)) {
          throw nodeFailure;
        }
        transport.waitAndDropConnections(start);
      }
    }
    // No retry follows the last attempt, so it takes what it gets: the reader sees even a sealed
    // node's response, and a redirect is followed even to an address that has never responded.
    return followRedirects(firstAddress, request, reader, _ -> false);
  }

  /** Fails at once, without trying to connect, if a redirect's target {@code isUnreachable}. */
  private <T> T followRedirects(
      URI firstAddress, VaultRequest request, Reader<T> reader, Predicate<URI> isUnreachable)
      throws VaultException, InterruptedException {
    RedirectChain redirects = new RedirectChain(trustedHosts, firstAddress);
    URI address = firstAddress;
    while (true) {
      Reply<T> reply;
      try {
        reply = sendOnce(address, request, transport.newExchange(address, request), reader);
      } catch (VaultException failure) {
        boolean isTargetUnreachable =
            failure.outcome() == Outcome.NOT_SENT && !address.equals(firstAddress);
        throw isTargetUnreachable
            ? unreachableLeaderError(failure.getMessage(), firstAddress)
            : failure;
      }
      if (reply.value().isPresent()) {
        return reply.value().get();
      }

      OpenResponse redirect = reply.response();
      if (pin.isPresent() && redirect.status() == 307) {
        throw ActiveNodePin.noLongerActiveError(address).setOutcome(Outcome.REFUSED);
      }
      address = redirects.nextAddress(redirect);
      if (isUnreachable.test(address)) {
        throw unreachableLeaderError(
            request.operation().errorPrefix(address) + "no connection", firstAddress);
      }
    }
  }

  private static VaultException unreachableLeaderError(String problem, URI firstAddress) {
    return new VaultException.Redirected(
            "%s. The request was redirected to that address by %s. %s"
                .formatted(problem, firstAddress, VaultErrorHints.BALANCER_ADVICE))
        .setMessageWithoutAdvice(
            firstAddress + " redirected the request to a leader that can't be reached");
  }

  /**
   * Sends a large body that can be read only once. The client waits for the node's 100 Continue, so
   * that the node can refuse the request before gigabytes are sent.
   *
   * @param isBodyUnread the check whether nothing has been read from the body yet. Only then can a
   *     rate-limited request be retried
   */
  public VaultResponse upload(
      URI address,
      VaultRequest request,
      HttpEntity body,
      Reader<VaultResponse> reader,
      BooleanSupplier isBodyUnread)
      throws VaultException, InterruptedException {
    Instant firstTryStart = Instant.now();
    Reader<Optional<VaultResponse>> optionalReader =
        emptyIfRateLimited(reader, firstTryStart, isBodyUnread);
    while (true) {
      Optional<VaultResponse> response = uploadOnce(address, request, body, optionalReader);
      if (response.isPresent()) {
        return response.get();
      }
      rateLimitWait.sleepBeforeRetry(firstTryStart);
    }
  }

  private <T> T uploadOnce(URI address, VaultRequest request, HttpEntity body, Reader<T> reader)
      throws VaultException, InterruptedException {
    Exchange exchange = transport.newExchange(address, request);
    exchange.setEntity(body);
    exchange.setConfig(
        RequestConfig.copy(exchange.getConfig()).setExpectContinueEnabled(true).build());
    if (rateLimitWait.hasEverWaited()) {
      // Send "Connection: close", because on a keep-alive connection Vault consumes part of the
      // body before it responds with 429, which prevents a retry. Do so only once a quota has been
      // hit, because behind a load balancer, a new connection may lead to another node.
      exchange.setHeader(HttpHeaders.CONNECTION, "close");
    }
    Reply<T> reply = sendOnce(address, request, exchange, reader);
    if (reply.value().isPresent()) {
      return reply.value().get();
    }

    // Only Vault's own redirect proves that no node has processed the upload.
    OpenResponse redirect = reply.response();
    if (redirect.status() != 307) {
      throw redirect.nonVaultRedirectError();
    }
    RedirectChain.requireReportedAddress(redirect); // Throws unless the redirect is Vault's.
    throw new VaultException.Redirected(
        "%sthe node redirected the request, so it is no longer the leader. Run the command again. %s"
            .formatted(request.operation().errorPrefix(address), VaultErrorHints.BALANCER_ADVICE));
  }

  private <T> Reply<T> sendOnce(
      URI address, VaultRequest request, Exchange exchange, Reader<T> reader)
      throws VaultException, InterruptedException {
    IoSupplier<OpenResponse> attempt = () -> transport.send(request, exchange, pin);
    try {
      return DeadlineCall.run(
          () -> toReply(throttle.sendInTurn(request, attempt), reader), deadline, exchange::abort);
    } catch (IOException failure) {
      VaultException explained =
          failure instanceof VaultException vaultFailure
              ? vaultFailure
              : new ConnectionErrorMapper(
                      settings(), address, request.operation(), transport.progressOf(address))
                  .toException(failure);
      throw exchange.mayHaveBeenSent() ? explained : explained.setOutcome(Outcome.NOT_SENT);
    }
  }

  private static <T> Reply<T> toReply(OpenResponse response, Reader<T> reader) throws IOException {
    if (response.status() / 100 == 3) {
      response.close();
      return new Reply<>(response, Optional.empty());
    }
    try {
      return new Reply<>(response, Optional.of(reader.read(response)));
    } catch (IOException | RuntimeException failure) {
      response.close();
      throw failure;
    }
  }

  /** The value is empty for a 3xx response, which is already closed. */
  private record Reply<T>(OpenResponse response, Optional<T> value) {}
}
