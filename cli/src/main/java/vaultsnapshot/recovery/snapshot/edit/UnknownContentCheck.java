package vaultsnapshot.recovery.snapshot.edit;

import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import vaultsnapshot.core.archive.ArchiveVerifier;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.recovery.snapshot.PackedArchive;
import vaultsnapshot.recovery.snapshot.SealedSnapshot;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.unpacked.UnpackedArchive;

/**
 * Refuses to rewrite a snapshot that has content which the CLI doesn't recognize. A rewrite would
 * drop an unknown file of the archive, and leave the records of an unknown seal as they are.
 */
public final class UnknownContentCheck {
  public static final String SNAPSHOT_LABEL = "The snapshot";
  public static final String CLUSTER_LABEL = "A fresh snapshot of the cluster";

  private UnknownContentCheck() {}

  /** This refusal ends the command, even if the rewrite was part of an optional check. */
  public static final class Refusal extends ExplainedException {
    private Refusal(String message) {
      super(message);
    }
  }

  /** Reads the archive again, unless it is already unpacked. */
  public static void requireNone(String subject, UnsealedSnapshot snapshot) throws IOException {
    SealedSnapshot.Archive originalArchive = snapshot.archive().original();
    if (originalArchive instanceof PackedArchive packed) {
      try (InputStream archive = packed.byteSource().open()) {
        requireNone(subject, ArchiveVerifier.verify(archive).unknownContent());
      }
    } else {
      try (UnpackedArchive.Cursor cursor = (UnpackedArchive.Cursor) originalArchive.open()) {
        requireNone(subject, cursor.unknownContent());
      }
    }
  }

  /** Refuses what the archive verifier found. The error message starts with {@code subject}. */
  public static void requireNone(String subject, List<String> unknownContent)
      throws ExplainedException {
    if (!unknownContent.isEmpty()) {
      throw new Refusal(
          "%s has content that this release of the CLI doesn't recognize: %s. Continuing could lose or corrupt that content. Use a newer release of vault-snapshot (docs/reference/versions.md). Or, to replace all of the cluster's data with a snapshot, use Vault's own 'vault operator raft snapshot restore'."
              .formatted(subject, String.join(", ", unknownContent)));
    }
  }
}
