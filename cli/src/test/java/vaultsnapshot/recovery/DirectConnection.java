package vaultsnapshot.recovery;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import vaultsnapshot.core.config.Environment;
import vaultsnapshot.core.config.Secret;
import vaultsnapshot.core.errors.InputProblems;
import vaultsnapshot.core.stream.TempFile;
import vaultsnapshot.core.vault.VaultClient;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.core.vault.login.VaultToken;
import vaultsnapshot.recovery.pause.ClusterConnection;
import vaultsnapshot.recovery.snapshot.SealedSnapshot;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.damage.DamagedRecord;
import vaultsnapshot.recovery.snapshot.seal.SealCipher;
import vaultsnapshot.recovery.snapshot.unpacked.UnpackedArchive;
import vaultsnapshot.support.servers.vault.LocalCluster;
import vaultsnapshot.support.snapshots.OpenableSnapshots;
import vaultsnapshot.vault.SnapshotApi;
import vaultsnapshot.vault.VaultVariables;

/** Reaches a test cluster with its root token and unseal keys, without any prompt. */
record DirectConnection(LocalCluster cluster, VaultClient client, Path temporaryDirectory)
    implements ClusterConnection {

  static DirectConnection to(LocalCluster cluster, Path folder) {
    Map<String, String> variables = cluster.variables();
    VaultClient client =
        new VaultClient(
            VaultVariables.readSettings(new Environment(variables, new InputProblems())),
            Instant.now().plus(Duration.ofMinutes(10)));
    return new DirectConnection(cluster, client, folder);
  }

  @Override
  public VaultSession logIn() throws IOException, InterruptedException {
    return new VaultSession(
        client,
        client.findActiveNode(),
        VaultToken.fromUser(new Secret(cluster.keys().rootToken())));
  }

  @Override
  public UnpackedArchive takeSnapshot(VaultSession session, TempFile file)
      throws IOException, InterruptedException {
    return new SnapshotApi(session)
        .download(_ -> {}, archive -> new UnpackedArchive(archive, file));
  }

  @Override
  public UnsealedSnapshot decrypt(SealedSnapshot.Archive fresh) throws IOException {
    String[] shares = cluster.keys().unsealKeys().toArray(String[]::new);
    return new SealedSnapshot(fresh).unseal(SealCipher.forKey(OpenableSnapshots.combine(shares)));
  }

  @Override
  public void reportDamage(List<DamagedRecord> records) {
    throw new AssertionError(records);
  }

  @Override
  public InstantSource clock() {
    return InstantSource.system();
  }
}
