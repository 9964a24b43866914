package vaultsnapshot.cli.approval;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.cli.options.ClusterLogin;
import vaultsnapshot.cli.plan.CommandRenderer;
import vaultsnapshot.cli.plan.PlanReport;
import vaultsnapshot.cli.restore.CurrentData;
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

/** The cluster that a command changes, and the keys that open its snapshots. */
public record ClusterAccess(
    CommandContext context,
    ScriptInput input,
    VaultClient vault,
    SnapshotUnsealer unsealer,
    Optional<Path> spareKey)
    implements ClusterConnection {

  /** Returns the API in the namespace in which the user types paths. */
  public DataApi api() throws InvalidInputException {
    return vault.data(ClusterLogin.token(context), context.namespace());
  }

  public URI address() {
    return vault.addresses().getFirst();
  }

  PlanReport.Cluster describe() throws IOException, InterruptedException {
    SealStatus status = vault.system().sealStatus(address());
    if (status.sealed()) {
      // A sealed node doesn't know its cluster. Behind a load balancer, the others can be fine.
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
    return CurrentData.unpack(context, session, file);
  }

  @Override
  public OpenSnapshot unseal(SealedSnapshot.Archive fresh)
      throws IOException, InterruptedException {
    return input.withKeysFirst(() -> CurrentData.unseal(fresh, unsealer));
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

  /** Returns the cluster's current keys. The caller closes the result, and can't read its data. */
  public OpenSnapshot currentKeys() throws IOException, InterruptedException {
    try (StagedFile file = StagedFile.createIn(context.temporaryFolder())) {
      return CurrentData.open(context, logIn(), file, unsealer);
    }
  }
}
