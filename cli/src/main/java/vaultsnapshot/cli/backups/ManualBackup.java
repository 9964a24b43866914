package vaultsnapshot.cli.backups;

import java.io.OutputStream;
import java.io.PrintStream;
import java.time.Instant;
import java.util.Optional;
import java.util.UUID;
import software.amazon.awssdk.services.s3.S3Client;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.cli.context.Deadlines;
import vaultsnapshot.cli.context.ProgressLine;
import vaultsnapshot.cli.selection.BucketConnection;
import vaultsnapshot.core.backup.Backup;
import vaultsnapshot.core.backup.BackupException;
import vaultsnapshot.core.backup.BackupServices;
import vaultsnapshot.core.catalog.ObjectMetadata.TakenBy;
import vaultsnapshot.core.catalog.Receipt;
import vaultsnapshot.core.catalog.SnapshotCatalog;
import vaultsnapshot.core.config.Environment;
import vaultsnapshot.core.config.Settings;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.core.event.BackupRequest;
import vaultsnapshot.core.s3.Bucket;
import vaultsnapshot.core.s3.PartBuffers;
import vaultsnapshot.core.secret.ClusterSecret;
import vaultsnapshot.core.telemetry.Log;
import vaultsnapshot.vault.VaultVariables;

/** Takes a backup from the command line, with the user's own token and AWS credentials. */
public final class ManualBackup {
  /** How much a backup logs to standard error, and in which format. */
  public enum LogMode {
    NOTHING,
    WARNINGS,
    JSON_LOG
  }

  private ManualBackup() {}

  public static Receipt take(CommandContext context, String label, LogMode logMode)
      throws InvalidInputException, BackupException, InterruptedException {
    Environment environment = context.environmentWithToken();
    Settings settings = Settings.readForCli(environment);
    ClusterSecret secret = VaultVariables.readAsSecret(environment);
    // Reading the settings has already added the error for a missing bucket. This adds a hint.
    if (settings.storage().bucket().isEmpty()) {
      environment
          .problems()
          .add(
              "Instead of setting SNAPSHOT_BUCKET and CLUSTER_NAME, you can add --cluster NAME,",
              "which stores the snapshot in the bucket of that cluster's CloudFormation stack.");
    }
    environment.problems().throwIfAny("Configuration error");
    boolean isQuiet = logMode == LogMode.NOTHING;
    Instant deadline = Deadlines.forTransfer();
    try (S3Client s3 = BucketConnection.createS3Client(context, settings.storage());
        ProgressLine progress = new ProgressLine(context)) {
      if (context.isInteractive() && !isQuiet) {
        context.printStderr("Taking a snapshot of " + settings.storage().cluster() + ".");
      }
      PrintStream log =
          isQuiet ? new PrintStream(OutputStream.nullOutputStream()) : progress.logStream();
      BackupServices services =
          new BackupServices(
              TakenBy.CLI,
              settings,
              /* secretSource= */ _ -> secret,
              new SnapshotCatalog(new Bucket(s3, settings.storage(), deadline)),
              PartBuffers.sizedForHeap(),
              logMode == LogMode.JSON_LOG
                  ? Log.to(log, context.clock())
                  : Log.toTerminal(log, context.clock()),
              /* progressListener= */ progress,
              context.clock(),
              /* sleeper= */ Thread::sleep,
              context.temporaryDirectory());
      BackupRequest request =
          new BackupRequest(
              BackupRequest.Action.BACKUP,
              context.clock().instant(),
              /* staleEventTime= */ Optional.empty(),
              Optional.of(label),
              UUID.randomUUID().toString());
      return new Backup(services)
          .run(request, deadline, deadline.plus(Deadlines.CLEANUP_TIMEOUT))
          .receipt();
    }
  }
}
