package vaultsnapshot.core.catalog;

import java.io.ByteArrayInputStream;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.core.archive.ArchiveVerifier;
import vaultsnapshot.core.archive.LongLivedSize;
import vaultsnapshot.core.archive.VerifiedSnapshot;
import vaultsnapshot.support.Unchecked;
import vaultsnapshot.support.backup.TestReceipts;
import vaultsnapshot.support.snapshots.SyntheticSnapshot;

/** The one archive that stands for every snapshot of a {@link SimulatedStack}. */
final class TinyArchive {
  private static final byte[] BYTES = SyntheticSnapshot.small(100);
  private static final VerifiedSnapshot CONTENT = verify();
  private static final Receipt SAMPLE = TestReceipts.minimal();

  private TinyArchive() {}

  private static VerifiedSnapshot verify() {
    return Unchecked.get(() -> ArchiveVerifier.verify(new ByteArrayInputStream(BYTES)));
  }

  static byte[] bytes(boolean damaged) {
    byte[] bytes = BYTES.clone();
    bytes[bytes.length / 2] ^= (byte) (damaged ? 1 : 0);
    return bytes;
  }

  /** Returns a receipt that matches the archive, but claims this many secrets and this leader. */
  static Receipt receipt(
      SnapshotName name, long secrets, long leader, Optional<String> previousKey) {
    Receipt.Run run = SAMPLE.run();
    return new Receipt(
        ReceiptStatus.STORED,
        SAMPLE.toolVersion(),
        new Receipt.Run(
            name.timestamp(),
            run.takenAt(),
            run.attempts(),
            run.tokenRevoked(),
            run.cryptoProvider(),
            run.durations()),
        SAMPLE.cluster(),
        new Receipt.StoredObject(
            "backups",
            name.key(),
            Optional.empty(),
            BYTES.length,
            CONTENT.sha256(),
            CONTENT.crc32c()),
        new Receipt.Content(
            CONTENT.meta().index(),
            CONTENT.meta().term(),
            Optional.empty(),
            CONTENT.entryCount(),
            Optional.of(new LongLivedSize(secrets, secrets * 100)),
            Optional.of("leader-" + leader),
            List.of()),
        previousKey,
        Optional.empty());
  }
}
