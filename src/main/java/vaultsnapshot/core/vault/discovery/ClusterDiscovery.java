package vaultsnapshot.core.vault.discovery;

import java.io.InterruptedIOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import vaultsnapshot.core.errors.Failures;
import vaultsnapshot.core.errors.InputProblems;
import vaultsnapshot.core.vault.http.HttpTransport;
import vaultsnapshot.core.vault.http.RequestSender;
import vaultsnapshot.core.vault.http.TrustedHosts;
import vaultsnapshot.core.vault.http.VaultErrorHints;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.core.vault.http.VaultOperation;

/**
 * Finds the active node.
 *
 * <p>The search always asks every configured address. A node that lost contact with its cluster can
 * still report itself as the leader. Only the higher Raft indexes of the other nodes show that its
 * data is old.
 */
public final class ClusterDiscovery {
  private final List<URI> addresses;

  private final TrustedHosts trustedHosts;
  private final HttpTransport transport;
  private final NodeStatusReader statusReader;

  private final List<NodeStatus> nodes = new ArrayList<>();
  private final Map<URI, VaultException> failures = new LinkedHashMap<>();
  private final Set<URI> postponed = new LinkedHashSet<>();
  private final Set<URI> standbysWithoutLeader = new LinkedHashSet<>();

  /** The failed connections to other nodes behind an address at which one node has responded. */
  private final List<VaultException> failuresBehindBalancer = new ArrayList<>();

  /** Creates a search for the active node. Each instance can be used only once. */
  public ClusterDiscovery(List<URI> addresses, RequestSender sender) {
    this.addresses = addresses;
    this.trustedHosts = sender.trustedHosts();
    this.transport = sender.transport();
    this.statusReader = new NodeStatusReader(sender);
  }

  /**
   * Finds the active node by asking the configured addresses, and then the leaders that standbys
   * report.
   *
   * @return the active node, with the highest Raft index that any node has applied
   * @throws VaultException if no active node was found, or the addresses belong to several clusters
   */
  public ActiveNode find() throws VaultException, InterruptedException {
    readStatuses(postponeUnreachable(addresses));
    searchFurther();
    return activeNode();
  }

  /**
   * Finds the active node like {@link #find}. If that fails, also finds out whether the cluster has
   * a leader at all, which can take another timeout.
   *
   * @throws VaultException.NoLeader if it seems to have none
   */
  public ActiveNode findOrDiagnose() throws VaultException, InterruptedException {
    readStatuses(postponeUnreachable(addresses));
    searchFurther();
    requireSignOfLeader();
    // A standby reaches a leader, which may have been elected during the search.
    boolean mayBeNew =
        !hasLeader() && !nodes.isEmpty() && !hasFailure(VaultException.RateLimited.class);
    return mayBeNew ? new ClusterDiscovery(addresses, statusReader.sender()).find() : activeNode();
  }

  /**
   * Chooses a configured address for data requests: the active node, or else a standby that reaches
   * it. The leader's own address doesn't have to be reachable from here.
   *
   * @throws VaultException.NoLeader if the cluster seems to have no leader
   */
  public ServingAddress chooseAddress() throws VaultException, InterruptedException {
    readStatuses(addresses);
    addresses.stream().filter(this::hasTimedOut).forEach(transport::deprioritize);
    requireSingleCluster();
    for (URI address : nodes.isEmpty() ? addresses : addresses.subList(0, 1)) {
      Optional<ServingAddress> unsealed = findUnsealedFallback(address);
      if (unsealed.isPresent()) {
        return unsealed.get();
      }
    }
    Optional<NodeStatus> chosen = hasLeader() ? leader() : forwardingStandby();
    if (chosen.isEmpty()) {
      searchFurther();
      requireSignOfLeader();
      // A standby that can't forward a request still redirects it to the leader.
      chosen =
          Stream.concat(leader().stream(), nodes.stream())
              .filter(node -> addresses.contains(node.address()))
              .findFirst();
    }
    return chosen
        .map(node -> new ServingAddress(node.address(), node.seal()))
        .orElseThrow(this::noActiveNode);
  }

  /**
   * Asks each configured address, and returns the failure of each that couldn't serve a backup even
   * if its node became the leader.
   */
  public Map<URI, VaultException> findUnusable() throws InterruptedException {
    readStatuses(addresses);
    return failures;
  }

  /**
   * Returns the address if its server is unsealed, but didn't reveal its role. Data requests still
   * work if the storage isn't Raft, or a gateway or rate limit rejects the status requests.
   */
  private Optional<ServingAddress> findUnsealedFallback(URI address) throws InterruptedException {
    VaultException failure = failures.get(address);
    if (failure == null
        || hasTimedOut(address)
        || failure instanceof VaultException.CannotServe
        || failure instanceof VaultException.NoTarget) {
      return Optional.empty();
    }
    try {
      return Optional.of(statusReader.readSealStatus(address))
          .filter(seal -> !seal.sealed())
          .map(seal -> new ServingAddress(address, seal));
    } catch (VaultException unusable) {
      return Optional.empty();
    }
  }

  /** Asks the leaders that standbys report, and the other nodes behind each configured address. */
  private void searchFurther() throws VaultException, InterruptedException {
    readStatuses(postponeUnreachable(collectReportedLeaders()));
    if (!hasLeader()) {
      searchBehindAddresses();
    }
    if (!hasLeader()) {
      readStatuses(postponed);
    }
    requireSingleCluster();
  }

  private ActiveNode activeNode() throws VaultException {
    NodeStatus active = leader().orElseThrow(this::noActiveNode);
    SealStatus seal = active.seal();
    return new ActiveNode(
        active.address(),
        active.clusterId(),
        seal.version(),
        nodes.stream().mapToLong(node -> node.leadership().appliedIndex()).max().orElseThrow(),
        seal.type(),
        seal.shares(),
        seal.threshold());
  }

  private Optional<NodeStatus> leader() {
    return nodes.stream()
        .filter(node -> node.leadership().isLeader())
        .max(Comparator.comparingLong(node -> node.leadership().appliedIndex()));
  }

  private boolean hasLeader() {
    return leader().isPresent();
  }

  /** Returns the first standby that seems to reach a leader. */
  private Optional<NodeStatus> forwardingStandby() throws InterruptedException {
    for (NodeStatus node : nodes) {
      if (!standbysWithoutLeader.contains(node.address())
          && !statusReader.isCutOffFromLeader(node.address())) {
        return Optional.of(node);
      }
      standbysWithoutLeader.add(node.address());
    }
    return Optional.empty();
  }

  /** Throws if unsealed nodes or a load balancer respond, but none of them reaches a leader. */
  private void requireSignOfLeader() throws VaultException, InterruptedException {
    boolean responds = !nodes.isEmpty() || hasFailure(VaultException.NoTarget.class);
    if (hasLeader()
        || !responds
        || hasFailure(VaultException.RateLimited.class)
        || forwardingStandby().isPresent()) {
      return;
    }
    List<String> observations =
        Stream.concat(
                standbysWithoutLeader.stream()
                    .map(address -> address + " is unsealed, but reaches no leader"),
                allFailures()
                    .map(failure -> failure.messageWithoutAdvice().orElse(failure.getMessage())))
            .toList();
    throw new VaultException.NoLeader(
        "No active node was found. %s. %sIf this lasts for more than a minute, quorum may be lost: follow docs/outage/quorum-lost.md"
            .formatted(
                InputProblems.joinFirstTen(observations, ". "),
                nodes.isEmpty()
                    ? "A load balancer or tunnel seems to have no healthy node. Check its targets. "
                    : ""));
  }

  private boolean hasTimedOut(URI address) {
    VaultException failure = failures.get(address);
    return failure != null
        && Failures.chain(failure).stream().anyMatch(InterruptedIOException.class::isInstance);
  }

  private boolean hasFailure(Class<? extends VaultException> type) {
    return failures.values().stream().anyMatch(type::isInstance);
  }

  private Stream<VaultException> allFailures() {
    return Stream.concat(failures.values().stream(), failuresBehindBalancer.stream());
  }

  /**
   * Returns the targets to query now. Addresses that a node advertised, and that were tried before
   * but never responded, are added to {@code postponed} instead. Waiting for their timeouts would
   * prolong the downtime of a pause.
   */
  private List<URI> postponeUnreachable(Collection<URI> targets) {
    targets.stream().filter(transport::hasNeverResponded).forEach(postponed::add);
    return targets.stream().filter(address -> !postponed.contains(address)).toList();
  }

  /** Asks all nodes at the same time, because each unreachable address takes a full timeout. */
  private void readStatuses(Collection<URI> targets) throws InterruptedException {
    List<Callable<NodeStatus>> requests =
        targets.stream()
            .map(address -> (Callable<NodeStatus>) () -> statusReader.readStatus(address))
            .toList();
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      Iterator<URI> address = targets.iterator();
      for (Future<NodeStatus> future : threads.invokeAll(requests)) {
        URI asked = address.next();
        if (future.state() == Future.State.SUCCESS) {
          nodes.add(future.resultNow());
        } else if (future.exceptionNow() instanceof VaultException failure) {
          failures.put(asked, failure);
        } else {
          throw new IllegalStateException(future.exceptionNow());
        }
      }
    }
  }

  /**
   * Looks for the active node by connecting to each configured address repeatedly. A load balancer
   * or a DNS name can lead to another node each time.
   */
  private void searchBehindAddresses() throws InterruptedException {
    for (URI address : addresses) {
      VaultException failure = failures.get(address);
      boolean isSilent =
          failure != null && failure.canRetry() && !(failure instanceof VaultException.CannotServe);
      if (transport.hasNeverResponded(address) || isSilent) {
        // Skip an address that didn't respond or failed with a transient error, because each
        // attempt could take a full timeout.
        continue;
      }
      try {
        NodeStatus found = statusReader.readStatusThroughBalancer(address);
        if (found.leadership().isLeader()) {
          nodes.add(found);
          return;
        }
        if (failure instanceof VaultException.CannotServe) {
          // The first attempt reached a sealed, uninitialized or removed node, but this search
          // found a standby. Record the standby, so that the error is retryable: the cluster is
          // unsealed, and an election may be running.
          nodes.add(found);
        }
      } catch (VaultException unusable) {
        boolean firstConnected = failure == null || failure.getCause() == null;
        if (firstConnected && unusable.getCause() != null) {
          failuresBehindBalancer.add(unusable);
        }
      }
    }
  }

  private Set<URI> collectReportedLeaders() {
    Set<URI> leaders = new LinkedHashSet<>();
    for (NodeStatus node : nodes) {
      if (!node.leadership().isLeader() && node.leadership().leaderAddress().isPresent()) {
        String leader = node.leadership().leaderAddress().get();
        try {
          leaders.addAll(
              trustedHosts.trustedLeaderAddresses(
                  VaultOperation.LEADER.errorPrefix(node.address()), node.address(), leader));
        } catch (VaultException refused) {
          if (!node.isStandbyBehindTunnel()) {
            failures.put(node.address(), refused);
          }
        }
      }
    }
    addresses.forEach(leaders::remove);
    return leaders;
  }

  private void requireSingleCluster() throws VaultException {
    if (nodes.stream().map(NodeStatus::clusterId).distinct().count() > 1) {
      throw new VaultException(
          "VAULT_ADDR contains addresses of several clusters: %s. List only one cluster's nodes in VAULT_ADDR. Use one function and one Secrets Manager secret for each cluster"
              .formatted(
                  InputProblems.joinFirstTen(
                      nodes.stream()
                          .map(node -> node.address() + " belongs to " + node.clusterId())
                          .toList(),
                      ", ")));
    }
  }

  private VaultException noActiveNode() {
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
    boolean isLimited = hasFailure(VaultException.RateLimited.class);
    String message =
        (isLimited
                ? "A rate limit blocked the search for the active node. "
                : "No active node was found. ")
            + InputProblems.joinFirstTen(reasons, ". ")
            + hint.map(text -> ". " + text).orElse("");
    boolean permanent =
        nodes.isEmpty() && failures.values().stream().noneMatch(VaultException::canRetry);
    return permanent ? new VaultException(message) : VaultException.retryable(message);
  }
}
