package vaultsnapshot.recovery.trust;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.cli.selection.KeyDialog;
import vaultsnapshot.cli.selection.TrustCheckPrompts;
import vaultsnapshot.recovery.snapshot.SealedSnapshot;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.unseal.SnapshotUnsealer;
import vaultsnapshot.recovery.snapshot.unseal.SpareKeySource;
import vaultsnapshot.support.commands.Contexts;
import vaultsnapshot.support.fakes.NoAws;
import vaultsnapshot.support.snapshots.OpenableSnapshots;

final class SnapshotGateTest {
  private final CommandContext context = Contexts.silent(Map.of());

  @Test
  void failedCheckOfTheSealKeyErasesTheKeysOfTheDecryptedSnapshot() throws IOException {
    try (UnsealedSnapshot decrypted = OpenableSnapshots.openBao();
        UnsealedSnapshot intact = OpenableSnapshots.openBao();
        UnsealedSnapshot otherCluster = OpenableSnapshots.vault();
        SnapshotGate gate = gateThatDecryptsTo(decrypted)) {
      assertThat(decrypted.keyring().sharesKeyWith(intact.keyring())).isTrue();

      assertThatThrownBy(() ->
              gate.open(new InterruptedCheck(), new KeyChoice.NewerKeyringIfItFits(otherCluster)))
          .isInstanceOf(InterruptedException.class);

      assertThat(decrypted.keyring().sharesKeyWith(intact.keyring())).isFalse();
    }
  }

  private SnapshotGate gateThatDecryptsTo(UnsealedSnapshot decrypted) {
    SnapshotUnsealer unsealer =
        new SnapshotUnsealer(
            new KeyDialog(context),
            _ -> new SpareKeySource.FoundSpareKeys(List.of(), "none"),
            NoAws.sealCredentials()) {
          @Override
          public UnsealedSnapshot unsealForComparison(
              SealedSnapshot older, UnsealedSnapshot newer) {
            return decrypted;
          }
        };
    return new SnapshotGate(
        SnapshotPurpose.READ,
        new TrustCheckPrompts(context, SnapshotPurpose.READ, /* mayAsk= */ false),
        unsealer);
  }

  /** A snapshot with a KMS seal. The user presses Ctrl-C while its neighbors are listed. */
  private static final class InterruptedCheck implements UntrustedSnapshot, NeighborSnapshots {
    @Override
    public SealedSnapshot readSealed() throws IOException {
      return OpenableSnapshots.sealed(OpenableSnapshots.read("awskms.snap"));
    }

    @Override
    public SnapshotCheckResults checkResults() {
      return new SnapshotCheckResults("awskms.snap", /* raftIndex= */ 1, this);
    }

    @Override
    public StorageKind storageKind() {
      return StorageKind.S3_PREFIX;
    }

    @Override
    public List<ReferenceSnapshot> referenceSnapshots() throws InterruptedException {
      throw new InterruptedException();
    }
  }
}
