package vaultsnapshot.recovery.pause;

import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import vaultsnapshot.core.stream.TempFile;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.recovery.snapshot.SealedSnapshot;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.damage.DamagedRecord;
import vaultsnapshot.recovery.snapshot.unpacked.UnpackedArchive;

/** Logs in to the running cluster, and takes and decrypts fresh snapshots of it. */
public interface ClusterConnection {
  /** Returns a session with the node that is active now. */
  VaultSession logIn() throws IOException, InterruptedException;

  /** Takes a snapshot, and unpacks it into {@code file}. */
  UnpackedArchive takeSnapshot(VaultSession session, TempFile file)
      throws IOException, InterruptedException;

  /** Decrypts a fresh snapshot with the cluster's seal. The caller closes the result. */
  UnsealedSnapshot decrypt(SealedSnapshot.Archive freshArchive)
      throws IOException, InterruptedException;

  /** Reports the records of a fresh snapshot that can't be decrypted. */
  void reportDamage(List<DamagedRecord> records);

  Path temporaryDirectory();

  InstantSource clock();
}
