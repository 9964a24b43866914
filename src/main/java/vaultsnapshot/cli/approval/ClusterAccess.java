package vaultsnapshot.cli.approval;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.cli.advice.CommandRenderer;
import vaultsnapshot.cli.cluster.LiveSnapshots;
import vaultsnapshot.cli.options.ClusterLogin;
import vaultsnapshot.cli.plan.PlanReport;
import vaultsnapshot.cli.selection.DamageWarning;
import vaultsnapshot.cli.terminal.CommandContext;
import vaultsnapshot.cli.terminal.Deadlines;
import vaultsnapshot.cli.terminal.ScriptInput;
import vaultsnapshot.core.archive.UnpackedArchive;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.core.stream.StagedFile;
import vaultsnapshot.core.vault.DataApi;
import vaultsnapshot.core.vault.VaultClient;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.core.vault.discovery.SealStatus;
import vaultsnapshot.recovery.pause.ClusterConnection;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.SealedSnapshot;
import vaultsnapshot.recovery.snapshot.damage.DamagedRecord;
import vaultsnapshot.recovery.snapshot.unseal.SnapshotUnsealer;

/** Gives a command access to the cluster that it changes, and decrypts that cluster's snapshots. */
public record ClusterAccess(
    CommandContext context,
    ScriptInput input,
    VaultClient vault,
    SnapshotUnsealer unsealer,
    Optional<Path> spareKey)
    implements ClusterConnection {

  /** Returns a client for Vault's API in the user's namespace ({@code VAULT_NAMESPACE}). */
  public DataApi api() throws InvalidInputException {
    return vault.data(ClusterLogin.token(context), context.namespace());
  }

  public URI address() {
    return vault.addresses().getFirst();
  }

  PlanReport.Cluster describe() throws IOException, InterruptedException {
    SealStatus status = vault.system().sealStatus(address());
    if (status.sealed()) {
      // A sealed node doesn't report its cluster's ID, so ask the active node. Behind a load
      // balancer, other nodes may be unsealed.
      status = vault.system().clusterSealStatus(vault.findActiveNode().address());
    }
    return new PlanReport.Cluster(
        address().toString(),
        status.clusterId().orElse(""),
        status.clusterName(),
        context.namespace());
  }

  public CommandRenderer commands() {
    return CommandRenderer.of(context, vault.parallelism(), spareKey);
  }

  @Override
  public VaultSession logIn() throws IOException, InterruptedException {
    return ClusterLogin.logIn(context, vault.until(Deadlines.transfer()));
  }

  @Override
  public UnpackedArchive takeSnapshot(VaultSession session, StagedFile file)
      throws IOException, InterruptedException {
    return LiveSnapshots.unpack(context, session, file);
  }

  @Override
  public OpenSnapshot unseal(SealedSnapshot.Archive fresh)
      throws IOException, InterruptedException {
    return input.withKeysFirst(() -> LiveSnapshots.unseal(fresh, unsealer));
  }

  @Override
  public void foundDamage(List<DamagedRecord> records) {
    context.warn(DamageWarning.ofCluster(records));
  }

  @Override
  public Path temporaryFolder() {
    return context.temporaryFolder();
  }

  @Override
  public InstantSource clock() {
    return context.clock();
  }

  /**
   * Takes and decrypts a snapshot of the running cluster, only to get its current keyring. The
   * snapshot's file is already deleted on return, so its data can't be read. The caller closes the
   * result.
   */
  public OpenSnapshot currentKeys() throws IOException, InterruptedException {
    try (StagedFile file = StagedFile.createIn(context.temporaryFolder())) {
      return LiveSnapshots.open(context, logIn(), file, unsealer);
    }
  }
}
