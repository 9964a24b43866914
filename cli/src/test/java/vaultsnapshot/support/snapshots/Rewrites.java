package vaultsnapshot.support.snapshots;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.edit.Plugin;
import vaultsnapshot.recovery.snapshot.edit.SnapshotRewriter;
import vaultsnapshot.recovery.snapshot.edit.SnapshotRewriter.Purpose;
import vaultsnapshot.recovery.snapshot.seal.SealCipher;

/** Rewrites snapshots for another cluster, as {@code restore} does. */
public final class Rewrites {
  private Rewrites() {}

  /** Prepares a rewrite for a target cluster that has every built-in plugin. */
  public static SnapshotRewriter prepare(
      UnsealedSnapshot source, UnsealedSnapshot target, Purpose purpose) throws IOException {
    return prepare(source, target, purpose, _ -> Set.of(""));
  }

  public static SnapshotRewriter prepare(
      UnsealedSnapshot source, UnsealedSnapshot target, Purpose purpose, Plugin.Catalog plugins)
      throws IOException {
    return new SnapshotRewriter(source, target, purpose, plugins, Optional.empty());
  }

  /** Returns the rewritten archive. */
  public static byte[] archive(UnsealedSnapshot source, UnsealedSnapshot target, Purpose purpose)
      throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    prepare(source, target, purpose).archive().writeTo(out);
    return out.toByteArray();
  }

  /** Returns the rewritten archive, decrypted with the target cluster's key. */
  public static UnsealedSnapshot open(
      UnsealedSnapshot source, UnsealedSnapshot target, Purpose purpose) throws IOException {
    return OpenableSnapshots.sealed(archive(source, target, purpose))
        .unseal(SealCipher.forKey(target.sealKeys().wrappingKey()));
  }
}
