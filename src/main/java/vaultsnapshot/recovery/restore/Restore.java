package vaultsnapshot.recovery.restore;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import vaultsnapshot.core.config.Secret;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.stream.ProgressInputStream;
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.core.vault.Polling;
import vaultsnapshot.core.vault.RaftApi;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.core.vault.discovery.ActiveNode;
import vaultsnapshot.core.vault.http.UnclearChangeException;
import vaultsnapshot.core.vault.http.VaultException;

/** Replaces all data of a cluster with a snapshot. It sends the snapshot once, without retries. */
public final class Restore {
  /** OpenBao 2.7 needs up to 23 s to apply a small snapshot. */
  private static final Duration COMPLETION_TIMEOUT = Duration.ofMinutes(10);

  /** A part of the error in the seal status if the restored data has another type of seal. */
  private static final String OTHER_SEAL = "barrier seal type";

  private static final Duration CHECK_TIMEOUT = Duration.ofSeconds(5);

  /** A node stops answering as soon as it has accepted a snapshot. */
  private static final Duration START_TIMEOUT = Duration.ofSeconds(20);

  /** An election takes up to 15 s. */
  private static final Duration ELECTION_TIMEOUT = Duration.ofMinutes(1);

  private final VaultSession cluster;
  private final TargetCluster target;
  private final Consumer<String> progress;

  /** Written to Vault before the restore. When it is gone, the snapshot was applied. */
  private final String mark = UUID.randomUUID().toString();

  /** Volatile, because the HTTP client reads the snapshot on another thread. */
  private volatile Effect effect = Effect.UNCHANGED;

  private boolean sealedItself;

  /** The nodes that have read all restored data again since they were sealed. */
  private final Set<URI> unsealed = new HashSet<>();

  /**
   * Prepares the restore and changes nothing.
   *
   * @param progress receives a message before each long step
   */
  public Restore(VaultSession cluster, TargetCluster target, Consumer<String> progress) {
    this.cluster = cluster;
    this.target = target;
    this.progress = progress;
  }

  /** What a restore did to the cluster's data. */
  public enum Effect {
    UNCHANGED("The cluster was not changed."),
    UNCLEAR(
        "It is unclear whether the cluster was changed. Look for 'applying snapshot' in the node's"
            + " log before you run the command again."),
    CHANGED(
        "The node accepted the snapshot and replaces the cluster's data. The node's log shows when"
            + " this is done.");

    private final String message;

    Effect(String message) {
      this.message = message;
    }

    /** Returns a message for the user. */
    public String message() {
      return message;
    }
  }

  /** Returns the effect so far. You can call this after a failure too. */
  public Effect effect() {
    return effect;
  }

  /** Returns whether the node sealed itself while it applied the snapshot. */
  public boolean sealedItself() {
    return sealedItself;
  }

  /**
   * Returns the nodes that need a restart, in the right order. Until then, OpenBao's standbys use
   * the previous policies and engines. The active node is the last one: the others then use the
   * restored keys for the traffic between nodes, and can't reach a node with the previous ones.
   */
  public List<URI> nodesToRestart() {
    return target.addresses().size() == 1
        ? List.of()
        : target.addresses().stream().filter(node -> !unsealed.contains(node)).toList();
  }

  /**
   * Sends the snapshot, and waits until the node has applied it or has sealed itself. Afterwards,
   * call {@link #unseal} or {@link #requireActiveNode}.
   *
   * @param force whether the node must also take a snapshot that its seal can't open
   * @throws UnclearChangeException if the node may have restored it without answering
   */
  public void apply(Task<InputStream> snapshot, long sizeBytes, boolean force)
      throws IOException, InterruptedException {
    // Without the right keys, a Shamir node can't say whether the mark exists.
    boolean marked = !(force && target.seal().isShamir());
    try (InputStream archive = snapshot.run()) {
      progress.accept("Restoring. Don't interrupt this.");
      // While the user read the plan, a load balancer may have closed the connection, and the
      // next one could lead to a standby.
      cluster.vault().refreshRaftIndex(cluster.node());
      if (marked) {
        cluster.raft().mark(mark);
      }
      send(archive, sizeBytes, force);
    }
    progress.accept("The node accepted the snapshot. Waiting until it has applied it.");
    Instant latestStart = Instant.now().plus(START_TIMEOUT);
    if (!Polling.until(COMPLETION_TIMEOUT, () -> hasFinished(marked, latestStart))) {
      effect = Effect.UNCLEAR;
      throw new ExplainedException(
          "The node accepted the snapshot but didn't apply it within %s minutes. Check the node's log."
              .formatted(COMPLETION_TIMEOUT.toMinutes()));
    }
  }

  private void send(InputStream snapshot, long sizeBytes, boolean force)
      throws IOException, InterruptedException {
    InputStream tracked =
        new ProgressInputStream(
            snapshot,
            sentBytes -> {
              if (sentBytes > sizeBytes - RaftApi.END_BYTES) {
                effect = Effect.UNCLEAR;
              }
            });
    try {
      cluster.raft().restore(tracked, sizeBytes, force);
      effect = Effect.CHANGED;
    } catch (VaultException refused) {
      effect = Effect.UNCHANGED;
      throw refused;
    }
  }

  private boolean hasFinished(boolean marked, Instant latestStart)
      throws IOException, InterruptedException {
    boolean late = Instant.now().isAfter(latestStart);
    boolean replaced =
        marked && !isSealed(cluster.node().address()) && !check().raft().isMarked(mark);
    // The node can seal itself while the request for the mark waits.
    sealedItself = isSealed(cluster.node().address());
    if (late && marked && !sealedItself && !replaced) {
      requireMarkGone();
    }
    return sealedItself || replaced;
  }

  /** With auto-unseal, a node that fails can be active again before any check sees it sealed. */
  private void requireMarkGone() throws IOException, InterruptedException {
    // Behind a load balancer, the last answer can be that of a standby.
    if (check().at(check().vault().findActiveNode()).raft().isMarked(mark)) {
      effect = Effect.UNCLEAR;
      throw new ExplainedException(
          "%s accepted the snapshot, but the cluster still answers with its old data. The node's log says why, for example a full disk."
              .formatted(target.address()));
    }
  }

  private boolean isSealed(URI node) throws VaultException, InterruptedException {
    try {
      return check().vault().system().sealStatus(node).sealed();
    } catch (VaultException failure) {
      if (failure.getMessage().contains(OTHER_SEAL)) {
        return true;
      }
      throw failure;
    }
  }

  /** Returns the session for one check. Nodes don't answer while they apply the snapshot. */
  private VaultSession check() {
    return cluster.until(Instant.now().plus(CHECK_TIMEOUT));
  }

  /**
   * If the nodes have sealed themselves, unseals them with the cluster's own keys, and checks that
   * they have the restored data.
   */
  void unseal(List<byte[]> keys) throws IOException, InterruptedException {
    if (!sealedItself || !target.seal().isShamir()) {
      requireActiveNode();
      return;
    }
    for (URI address : target.addresses()) {
      URI node = address.equals(target.address()) ? cluster.node().address() : address;
      if (cluster.vault().isTrusted(node)
          && Polling.until(CHECK_TIMEOUT.multipliedBy(4), () -> unseal(node, keys))) {
        unsealed.add(address);
      }
    }
    if (!hasNewData(
        "%s couldn't apply the snapshot, and the cluster still has its old data. The node's log says why, for example 'no space left on device'.")) {
      throw new ExplainedException(
          "%s took the snapshot, but no node is active yet. Restart the nodes, and unseal them with the cluster's own keys. If that doesn't help, their logs say why, for example an audit device that can't write its file."
              .formatted(target.address()));
    }
  }

  /** Returns false if the node hasn't sealed itself yet. */
  private boolean unseal(URI node, List<byte[]> keys) throws IOException, InterruptedException {
    if (!isSealed(node)) {
      return false;
    }
    for (byte[] key : keys) {
      cluster.vault().system().unseal(node, new Secret(Base64.getEncoder().encodeToString(key)));
    }
    return true;
  }

  /**
   * Checks the data if the node has sealed itself unexpectedly. It does so if its disk is full, and
   * also if it has the restored data but can't open an audit device.
   */
  public void requireActiveNode() throws IOException, InterruptedException {
    if (!sealedItself) {
      return;
    }
    effect = Effect.UNCLEAR;
    if (target.addresses().size() > 1
        && hasNewData(
            "%s couldn't apply the snapshot and sealed itself. Its log says why, for example 'no space left on device'. The cluster still has its old data, and %s is active now. Fix the cause, restart and unseal the sealed node, and run the command again.")) {
      return;
    }
    throw new ExplainedException(
        "%s sealed itself while it applied the snapshot, and no other node is active. Its log says why, for example a full disk, a lost leadership, or an audit device that can't write its file. Fix the cause, restart and unseal all nodes, and check the data."
            .formatted(target.address()));
  }

  /**
   * Waits for an active node, and returns whether there is one.
   *
   * @param oldData the error if the cluster still has its old data. It gets the addresses of the
   *     node that took the snapshot and of the active one
   */
  private boolean hasNewData(String oldData) throws IOException, InterruptedException {
    return Polling.until(
        ELECTION_TIMEOUT,
        () -> {
          ActiveNode active = check().vault().findActiveNode(target.addresses());
          if (check().at(active).raft().isMarked(mark)) {
            effect = Effect.UNCHANGED;
            throw new ExplainedException(oldData.formatted(target.address(), active.address()));
          }
          effect = Effect.CHANGED;
          return true;
        });
  }
}
