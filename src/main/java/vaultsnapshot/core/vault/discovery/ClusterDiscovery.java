package vaultsnapshot.core.vault.discovery;

import java.net.URI;
import java.util.Collection;
import java.util.Iterator;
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
import org.jspecify.annotations.Nullable;
import vaultsnapshot.core.vault.http.HttpTransport;
import vaultsnapshot.core.vault.http.RequestSender;
import vaultsnapshot.core.vault.http.TrustedHosts;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.core.vault.http.VaultOperation;

/**
 * Finds the active node.
 *
 * <p>The search always asks every configured address. A node that lost contact with its cluster can
 * still report itself as the leader. Only the higher Raft indexes of the other nodes show that its
 * data is old.
 *
 * <p>Each search has one {@link NodeSurvey}, to which its steps add what they learn. Later steps
 * ask only what is still open, so their order matters.
 */
public final class ClusterDiscovery {
  private final List<URI> addresses;
  private final TrustedHosts trustedHosts;
  private final HttpTransport transport;
  private final NodeStatusReader statusReader;

  public ClusterDiscovery(List<URI> addresses, RequestSender sender) {
    this.addresses = addresses;
    this.trustedHosts = sender.trustedHosts();
    this.transport = sender.transport();
    this.statusReader = new NodeStatusReader(sender);
  }

  /** Throws if there is no active node, or if the addresses belong to several clusters. */
  public ActiveNode findActiveNode() throws VaultException, InterruptedException {
    return searchForLeader().requireActiveNode();
  }

  /**
   * Like {@link #findActiveNode}, but throws {@link VaultException.NoLeader} if the cluster seems
   * to have no leader at all. Finding that out can take another timeout.
   */
  public ActiveNode findActiveNodeOrDiagnose() throws VaultException, InterruptedException {
    NodeSurvey survey = searchForLeader();
    if (!mayLackLeader(survey)) {
      return survey.requireActiveNode();
    }
    if (probeStandbys(survey).isEmpty()) {
      throw survey.noLeaderError();
    }
    // A standby reaches a leader, which may have been elected during the search.
    return findActiveNode();
  }

  /**
   * Chooses a configured address for data requests: the first one if it is usable but hides its
   * role, or else the active node, or else a standby that reaches it. The leader's address needn't
   * be reachable from here. Throws {@link VaultException.NoLeader} if the cluster seems to have no
   * leader.
   */
  public DataAddress chooseDataAddress() throws VaultException, InterruptedException {
    NodeSurvey survey = new NodeSurvey();
    askNodes(addresses, survey);
    addresses.stream().filter(survey::hasTimedOut).forEach(transport::deprioritize);
    survey.requireSingleCluster();

    Optional<DataAddress> unknownRoleAddress = findUnknownRoleAddress(survey);
    if (unknownRoleAddress.isPresent()) {
      return unknownRoleAddress.get();
    }
    NodeStatus node = chooseNode(survey);
    return new DataAddress(node.address(), node.seal());
  }

  /** Returns the failure of each address that would be unusable even if its node were active. */
  public Map<URI, VaultException> findUnusableAddresses() throws InterruptedException {
    NodeSurvey survey = new NodeSurvey();
    askNodes(addresses, survey);
    return survey.failures();
  }

  /**
   * Returns an address whose server is unsealed, but didn't reveal its role. Data requests still
   * work if the storage isn't Raft, or a gateway or rate limit rejects the status requests.
   *
   * <p>If another node has revealed its role, only the first configured address is considered.
   */
  private Optional<DataAddress> findUnknownRoleAddress(NodeSurvey survey)
      throws InterruptedException {
    List<URI> candidates = survey.nodes().isEmpty() ? addresses : List.of(addresses.getFirst());
    for (URI address : candidates) {
      if (!mayServeDespiteFailure(address, survey)) {
        continue;
      }
      try {
        SealStatus seal = statusReader.readSealStatus(address);
        if (!seal.sealed()) {
          return Optional.of(new DataAddress(address, seal));
        }
      } catch (VaultException requestFailure) {
        // The survey already has this address's first failure, for the error message.
      }
    }
    return Optional.empty();
  }

  /** False after a timeout, a sealed, uninitialized or removed node, or an empty load balancer. */
  private static boolean mayServeDespiteFailure(URI address, NodeSurvey survey) {
    VaultException failure = survey.failures().get(address);
    return failure != null
        && !survey.hasTimedOut(address)
        && !(failure instanceof VaultException.CannotServe)
        && !(failure instanceof VaultException.NoTarget);
  }

  /** Chooses the leader, or else a standby that forwards to it, or else one that redirects. */
  private NodeStatus chooseNode(NodeSurvey survey) throws VaultException, InterruptedException {
    Optional<NodeStatus> serving = survey.hasLeader() ? survey.leader() : probeStandbys(survey);
    if (serving.isPresent()) {
      return serving.get();
    }

    // The wider search can add a leader, and standbys that haven't been probed yet.
    widenSearch(survey, /* skippedAddresses= */ Set.of());
    if (mayLackLeader(survey) && probeStandbys(survey).isEmpty()) {
      throw survey.noLeaderError();
    }
    // A standby that can't forward a request still redirects it to the leader.
    return Stream.concat(survey.leader().stream(), survey.nodes().stream())
        .filter(node -> addresses.contains(node.address()))
        .findFirst()
        .orElseThrow(survey::searchFailedError);
  }

  /** A rate limit can hide the leader, by rejecting its status requests. */
  private static boolean mayLackLeader(NodeSurvey survey) {
    return survey.reachedNodeOrEmptyBalancer() && !survey.hasLeader() && !survey.wasRateLimited();
  }

  /**
   * Probes the standbys, and returns the first that seems to reach a leader. Records the others in
   * the survey, so that none is asked twice, and the error can list them.
   */
  private Optional<NodeStatus> probeStandbys(NodeSurvey survey) throws InterruptedException {
    for (NodeStatus node : survey.nodes()) {
      if (!survey.isStandbyWithoutLeader(node.address())
          && !statusReader.isCutOffFromLeader(node.address())) {
        return Optional.of(node);
      }
      survey.addStandbyWithoutLeader(node.address());
    }
    return Optional.empty();
  }

  private NodeSurvey searchForLeader() throws VaultException, InterruptedException {
    NodeSurvey survey = new NodeSurvey();
    Set<URI> skipped = askUnlessUnreachable(addresses, survey);
    widenSearch(survey, skipped);
    return survey;
  }

  /**
   * Asks the leaders that standbys report. While there is no leader, it goes on to the other nodes
   * behind each configured address, and finally to the addresses that seemed unreachable.
   *
   * @param skippedAddresses the configured addresses that the survey hasn't asked yet
   */
  private void widenSearch(NodeSurvey survey, Set<URI> skippedAddresses)
      throws VaultException, InterruptedException {
    Set<URI> reportedLeaders = collectTrustedLeaders(survey);
    Set<URI> skippedLeaders = askUnlessUnreachable(reportedLeaders, survey);
    if (!survey.hasLeader()) {
      searchBehindBalancers(survey);
    }
    if (!survey.hasLeader()) {
      // That search may have found the first standby that names a leader.
      Set<URI> newLeaders = collectTrustedLeaders(survey);
      newLeaders.removeAll(reportedLeaders);
      skippedLeaders.addAll(askUnlessUnreachable(newLeaders, survey));
    }
    if (!survey.hasLeader()) {
      Set<URI> unasked = new LinkedHashSet<>(skippedAddresses);
      unasked.addAll(skippedLeaders);
      askNodes(unasked, survey);
    }
    survey.requireSingleCluster();
  }

  /**
   * Asks the targets, and returns those that it skipped because they seem unreachable. Waiting for
   * their timeouts would prolong the downtime of a pause.
   */
  private Set<URI> askUnlessUnreachable(Collection<URI> targets, NodeSurvey survey)
      throws InterruptedException {
    Set<URI> unasked = new LinkedHashSet<>();
    targets.stream().filter(transport::seemsUnreachable).forEach(unasked::add);
    askNodes(targets.stream().filter(address -> !unasked.contains(address)).toList(), survey);
    return unasked;
  }

  /** Asks all nodes at the same time, because each unreachable address takes a full timeout. */
  private void askNodes(Collection<URI> targets, NodeSurvey survey) throws InterruptedException {
    List<Callable<NodeStatus>> requests =
        targets.stream()
            .map(address -> (Callable<NodeStatus>) () -> statusReader.readStatus(address))
            .toList();
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      Iterator<URI> address = targets.iterator();
      for (Future<NodeStatus> future : threads.invokeAll(requests)) {
        URI askedAddress = address.next();
        if (future.state() == Future.State.SUCCESS) {
          survey.addNode(future.resultNow());
        } else if (future.exceptionNow() instanceof VaultException failure) {
          survey.addFailure(askedAddress, failure);
        } else {
          throw new IllegalStateException(future.exceptionNow());
        }
      }
    }
  }

  /** Reconnects repeatedly, because a load balancer or a DNS name can lead to several nodes. */
  private void searchBehindBalancers(NodeSurvey survey) throws InterruptedException {
    if (addresses.stream().anyMatch(transport::isMarkedWithoutTarget)) {
      transport.preferNextIpAddress();
    }
    for (URI address : addresses) {
      VaultException firstFailure = survey.failures().get(address);
      boolean hasNoTarget = firstFailure instanceof VaultException.NoTarget;
      if (hasNoTarget && transport.isMarkedWithoutTarget(address)) {
        // Callers repeat the search every second, which would flood a gateway that is failing.
        continue;
      }
      boolean couldNotServe =
          firstFailure != null && NodeStatusReader.mayWorkOnNewConnection(firstFailure);
      boolean failedTransiently = firstFailure != null && firstFailure.canRetry();
      if (survey.hasTimedOut(address)) {
        // Asking again could take another timeout, but a later search needn't ask the same server.
        transport.preferNextIpAddress();
      }
      if (transport.seemsUnreachable(address) || (failedTransiently && !couldNotServe)) {
        continue;
      }
      try {
        NodeStatus status = statusReader.reconnectToLeader(address);
        if (status.leadership().isLeader()) {
          survey.addNode(status);
          return;
        }
        if (couldNotServe) {
          // Record the standby, so that the error is retryable: the cluster is unsealed after all,
          // and an election may be running.
          survey.addNode(status);
        }
      } catch (VaultException requestFailure) {
        if (hasNoTarget) {
          transport.markWithoutTarget(address);
        }
        // If only this try couldn't connect, the address also leads to an unreachable node.
        if (isConnectionFailure(requestFailure) && !isConnectionFailure(firstFailure)) {
          survey.addFailureBehindBalancer(requestFailure);
        }
      }
    }
  }

  /** An error from a server's response has no cause, unlike one from the network or TLS. */
  private static boolean isConnectionFailure(@Nullable VaultException failure) {
    return failure != null && failure.getCause() != null;
  }

  /** Returns the reported leaders that aren't configured. Records a failure for untrusted ones. */
  private Set<URI> collectTrustedLeaders(NodeSurvey survey) {
    Set<URI> leaders = new LinkedHashSet<>();
    for (NodeStatus node : survey.nodes()) {
      if (!node.leadership().isLeader() && node.leadership().leaderAddress().isPresent()) {
        String leader = node.leadership().leaderAddress().get();
        String errorPrefix = VaultOperation.LEADER.errorPrefix(node.address());
        try {
          leaders.addAll(trustedHosts.requireTrustedRoutes(errorPrefix, node.address(), leader));
        } catch (VaultException untrustedLeader) {
          // Behind a port forward, the fix is to forward to the leader, not to trust its address.
          if (!node.isStandbyBehindTunnel()) {
            survey.addFailure(node.address(), untrustedLeader);
          }
        }
      }
    }
    addresses.forEach(leaders::remove);
    return leaders;
  }
}
