package vaultsnapshot.core.vault.discovery;

import java.io.InterruptedIOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import vaultsnapshot.core.errors.Failures;
import vaultsnapshot.core.errors.InputProblems;
import vaultsnapshot.core.vault.http.VaultErrorHints;
import vaultsnapshot.core.vault.http.VaultException;

/** What one search of {@link ClusterDiscovery} has learned so far. It sends no requests. */
final class NodeSurvey {
  /** The unsealed Raft nodes that have reported their status. */
  private final List<NodeStatus> nodes = new ArrayList<>();

  /** Why an address gave no status, or why the leader that it reported isn't trusted. */
  private final Map<URI, VaultException> failures = new LinkedHashMap<>();

  /** The failed connections to other nodes behind an address at which one node has responded. */
  private final List<VaultException> failuresBehindBalancer = new ArrayList<>();

  private final Set<URI> standbysWithoutLeader = new LinkedHashSet<>();

  void addNode(NodeStatus node) {
    nodes.add(node);
  }

  void addFailure(URI address, VaultException failure) {
    failures.put(address, failure);
  }

  void addFailureBehindBalancer(VaultException failure) {
    failuresBehindBalancer.add(failure);
  }

  void addStandbyWithoutLeader(URI address) {
    standbysWithoutLeader.add(address);
  }

  List<NodeStatus> nodes() {
    return List.copyOf(nodes);
  }

  Map<URI, VaultException> failures() {
    return Collections.unmodifiableMap(failures);
  }

  boolean isStandbyWithoutLeader(URI address) {
    return standbysWithoutLeader.contains(address);
  }

  /** {@code NoTarget} comes from a load balancer that has no healthy node. */
  boolean reachedNodeOrEmptyBalancer() {
    return !nodes.isEmpty() || hasFailure(VaultException.NoTarget.class);
  }

  boolean wasRateLimited() {
    return hasFailure(VaultException.RateLimited.class);
  }

  boolean hasTimedOut(URI address) {
    VaultException failure = failures.get(address);
    return failure != null
        && Failures.causeChain(failure).stream().anyMatch(InterruptedIOException.class::isInstance);
  }

  private boolean hasFailure(Class<? extends VaultException> type) {
    return failures.values().stream().anyMatch(type::isInstance);
  }

  private Stream<VaultException> allFailures() {
    return Stream.concat(failures.values().stream(), failuresBehindBalancer.stream());
  }

  ActiveNode requireActiveNode() throws VaultException {
    NodeStatus leaderNode = leader().orElseThrow(this::searchFailedError);
    SealStatus seal = leaderNode.seal();
    return new ActiveNode(
        leaderNode.address(),
        leaderNode.clusterId(),
        seal.version(),
        nodes.stream().mapToLong(node -> node.leadership().appliedIndex()).max().orElseThrow(),
        seal.type(),
        seal.shares(),
        seal.threshold());
  }

  /** A node that lost contact can still claim to be the leader, but has a lower index. */
  Optional<NodeStatus> leader() {
    return nodes.stream()
        .filter(node -> node.leadership().isLeader())
        .max(Comparator.comparingLong(node -> node.leadership().appliedIndex()));
  }

  boolean hasLeader() {
    return leader().isPresent();
  }

  /** Says that the cluster responds, but has no leader, as in an election. */
  VaultException.NoLeader noLeaderError() {
    List<String> observations =
        Stream.concat(
                standbysWithoutLeader.stream()
                    .map(address -> address + " is unsealed, but reaches no leader"),
                allFailures()
                    .map(failure -> failure.messageWithoutAdvice().orElse(failure.getMessage())))
            .toList();
    return new VaultException.NoLeader(
        "No active node was found. %s. %sIf this lasts for more than a minute, quorum may be lost: follow docs/outage/quorum-lost.md"
            .formatted(
                InputProblems.joinFirstTen(observations, ". "),
                nodes.isEmpty()
                    ? "A load balancer or tunnel seems to have no healthy node. Check its targets. "
                    : ""));
  }

  void requireSingleCluster() throws VaultException {
    if (nodes.stream().map(NodeStatus::clusterId).distinct().count() > 1) {
      List<String> memberships =
          nodes.stream().map(node -> node.address() + " belongs to " + node.clusterId()).toList();
      throw new VaultException(
          "VAULT_ADDR contains addresses of several clusters: %s. List only one cluster's nodes in VAULT_ADDR. Use one function and one Secrets Manager secret for each cluster"
              .formatted(InputProblems.joinFirstTen(memberships, ", ")));
    }
  }

  /** Says that no usable node was found. Unlike {@link #noLeaderError}, a leader may exist. */
  VaultException searchFailedError() {
    List<String> reasons =
        Stream.concat(
                nodes.stream().map(NodeStatus::describe),
                allFailures().map(VaultException::getMessage))
            .toList();
    Optional<String> hint =
        nodes.stream()
            .filter(node -> node.leadership().leaderAddress().isPresent())
            .findFirst()
            .map(node ->
                node.isStandbyBehindTunnel()
                    ? VaultErrorHints.TUNNEL_ADVICE
                    : VaultErrorHints.BALANCER_ADVICE);
    // After a 429, don't claim that there is no active node: the node that rejected the request may
    // be the active node of a healthy cluster.
    String message =
        (wasRateLimited()
                ? "A rate limit blocked the search for the active node. "
                : "No active node was found. ")
            + InputProblems.joinFirstTen(reasons, ". ")
            + hint.map(text -> ". " + text).orElse("");
    // An address counts by its main failure. Those in failuresBehindBalancer only add detail.
    boolean isPermanent =
        nodes.isEmpty() && failures.values().stream().noneMatch(VaultException::canRetry);
    return isPermanent ? new VaultException(message) : VaultException.retryable(message);
  }
}
