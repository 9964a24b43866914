package vaultsnapshot.core.backup;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import vaultsnapshot.core.catalog.SnapshotCatalog;
import vaultsnapshot.core.catalog.SnapshotName;
import vaultsnapshot.core.config.StorageSettings;
import vaultsnapshot.core.event.BackupRequest;
import vaultsnapshot.core.vault.ElectionWait;
import vaultsnapshot.core.vault.VaultClient;
import vaultsnapshot.core.vault.discovery.ActiveNode;

/**
 * What is fixed when a backup or a setup check starts. {@link BackupState} has what changes.
 *
 * @param deadline when the work must end, so that time is left to clean up
 * @param cleanUpDeadline when the cleanup must be done: aborting the upload, revoking the Vault
 *     token and reporting the result
 */
public record BackupContext(
    BackupServices services, BackupRequest request, Instant deadline, Instant cleanUpDeadline) {
  private static final Duration MAX_REVOCATION_TIME = Duration.ofSeconds(10);

  public SnapshotName snapshotName() {
    return nameAt(request.timestamp());
  }

  /**
   * Returns the name for a stale event's time. An event is stale if it is more than a day old, and
   * {@link #snapshotName} then has the current time instead.
   */
  Optional<SnapshotName> nameAtStaleEventTime() {
    return request.staleEventTime().map(this::nameAt);
  }

  private SnapshotName nameAt(Instant time) {
    return new SnapshotName(s3Settings().cluster(), time, request.label());
  }

  String requestId() {
    return request.requestId();
  }

  StorageSettings s3Settings() {
    return services.catalog().bucket().settings();
  }

  public SnapshotCatalog catalog() {
    return services.catalog().withDeadline(deadline);
  }

  Instant now() {
    return services.clock().instant();
  }

  /** Finds the active node. Fails if the cluster has none for longer than an election takes. */
  ActiveNode findActiveNode(VaultClient vault) throws IOException, InterruptedException {
    ElectionWait electionWait = new ElectionWait(services.clock(), services.sleeper());
    return electionWait.findForBackup(vault, services.log(), deadline);
  }

  /** Returns the deadline for revoking the Vault token, which leaves time to write the receipt. */
  public Instant revocationDeadline() {
    return revocationDeadline(now(), cleanUpDeadline);
  }

  static Instant revocationDeadline(Instant now, Instant cleanUpDeadline) {
    Duration halfLeft = Duration.between(now, cleanUpDeadline).dividedBy(2);
    return now.plus(halfLeft.compareTo(MAX_REVOCATION_TIME) < 0 ? halfLeft : MAX_REVOCATION_TIME);
  }
}
