package vaultsnapshot.core.vault.http;

import java.net.URI;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import vaultsnapshot.core.vault.http.VaultException.Outcome;

/** Chooses where the redirects of one request lead, and stops at untrusted hosts and loops. */
final class RedirectChain {
  /** The number of different addresses after which the redirects count as a loop. */
  private static final int MAX_ADDRESSES = 4;

  /**
   * The number of requests after which a redirect back to the same address is no longer followed.
   * If api_addr is a load balancer, standbys redirect back to it, and it picks a node again.
   */
  private static final int MAX_REQUESTS = 10;

  private final TrustedHosts trustedHosts;

  /** The address of each request so far, including repetitions. */
  private final List<URI> visitedAddresses = new ArrayList<>();

  RedirectChain(TrustedHosts trustedHosts, URI firstAddress) {
    this.trustedHosts = trustedHosts;
    visitedAddresses.add(firstAddress);
  }

  /** Returns the address for the next request, or throws if the redirect must not be followed. */
  URI nextAddress(OpenResponse redirect) throws VaultException {
    URI target =
        redirect.status() == 308 ? permanentRedirectTarget(redirect) : chooseTarget(redirect);
    visitedAddresses.add(target);
    return target;
  }

  /** A 308 comes from a gateway, so this replaces the errors that give advice about api_addr. */
  private URI permanentRedirectTarget(OpenResponse redirect) throws VaultException {
    URI target;
    try {
      target = chooseTarget(redirect);
    } catch (VaultException unusableTarget) {
      throw redirect.nonVaultRedirectError();
    }
    if (visitedAddresses.contains(target)) {
      throw redirect.nonVaultRedirectError();
    }
    return target;
  }

  private URI chooseTarget(OpenResponse redirect) throws VaultException {
    String errorPrefix = redirect.request().operation().errorPrefix(redirect.address());
    String reportedAddress = requireReportedAddress(redirect);
    // A gateway can have one path prefix for each node, and the redirect doesn't say which is the
    // leader's. So pick a candidate that hasn't been tried yet.
    List<URI> candidates = requireTrustedRoutes(errorPrefix, redirect.address(), reportedAddress);
    URI target =
        candidates.stream()
            .filter(candidate -> !visitedAddresses.contains(candidate))
            .findFirst()
            .orElse(candidates.getLast());

    if (target.equals(redirect.address())) {
      requireTriesLeftAtBalancer(errorPrefix);
    } else {
      requireNoLoop(errorPrefix, target, candidates);
    }
    return target;
  }

  private void requireTriesLeftAtBalancer(String errorPrefix) throws VaultException {
    if (visitedAddresses.size() >= MAX_REQUESTS) {
      throw VaultException.retryable(
              "%sonly standbys respond, and they redirect back to this address. %s"
                  .formatted(errorPrefix, VaultErrorHints.BALANCER_ADVICE))
          .setOutcome(Outcome.REFUSED);
    }
  }

  private void requireNoLoop(String errorPrefix, URI target, List<URI> candidates)
      throws VaultException {
    Set<URI> addresses = new LinkedHashSet<>(visitedAddresses);
    // The limit doesn't apply to a gateway's path prefixes, because each of them must be tried.
    boolean isTooLong = candidates.size() == 1 && addresses.size() >= MAX_ADDRESSES;
    if (addresses.contains(target) || isTooLong) {
      throw VaultException.retryable(
              "%sthe nodes redirect to each other in a loop (%s). If this persists, set api_addr of every node to the node's own address"
                  .formatted(errorPrefix, addresses))
          .setOutcome(Outcome.REFUSED);
    }
  }

  /** Returns the address to which Vault's 307 or a gateway's 308 leads. Throws for the rest. */
  static String requireReportedAddress(OpenResponse redirect) throws VaultException {
    String path = redirect.request().path();
    String location = redirect.header("Location").orElse("");
    String reportedAddress = location.substring(0, Math.max(0, location.length() - path.length()));
    // Both keep the method and the body, and append the request's path to the address. Reject a
    // query, because a login page's URL can end with that path too, as a parameter.
    if (redirect.status() < 307 || !location.endsWith(path) || reportedAddress.contains("?")) {
      throw redirect.nonVaultRedirectError();
    }
    return reportedAddress;
  }

  /**
   * An invalid or untrusted leader is a retryable failure. Requests with a token are only sent to
   * the node that was found to be active, so a redirect means that another node has become active,
   * or that a load balancer chose a standby.
   */
  private List<URI> requireTrustedRoutes(String errorPrefix, URI node, String reportedAddress)
      throws VaultException {
    try {
      return trustedHosts.requireTrustedRoutes(errorPrefix, node, reportedAddress);
    } catch (VaultException untrustedLeader) {
      throw new VaultException.Redirected(untrustedLeader.getMessage());
    }
  }
}
