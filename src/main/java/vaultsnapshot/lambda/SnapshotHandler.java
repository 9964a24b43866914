package vaultsnapshot.lambda;

import static java.nio.charset.StandardCharsets.UTF_8;
import static vaultsnapshot.core.telemetry.LogField.field;

import com.amazonaws.services.lambda.runtime.Context;
import com.amazonaws.services.lambda.runtime.RequestStreamHandler;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import software.amazon.awssdk.services.s3.S3Client;
import vaultsnapshot.core.aws.AwsEndpoints;
import vaultsnapshot.core.aws.NativeCrypto;
import vaultsnapshot.core.backup.Backup;
import vaultsnapshot.core.backup.BackupException;
import vaultsnapshot.core.backup.BackupResult;
import vaultsnapshot.core.backup.BackupServices;
import vaultsnapshot.core.backup.ProgressListener;
import vaultsnapshot.core.catalog.ObjectMetadata.TakenBy;
import vaultsnapshot.core.catalog.Receipt;
import vaultsnapshot.core.catalog.SnapshotCatalog;
import vaultsnapshot.core.config.Environment;
import vaultsnapshot.core.config.SamLocal;
import vaultsnapshot.core.config.Settings;
import vaultsnapshot.core.errors.InputProblems;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.core.event.BackupRequest;
import vaultsnapshot.core.event.EventReader;
import vaultsnapshot.core.s3.Bucket;
import vaultsnapshot.core.s3.PartBuffers;
import vaultsnapshot.core.secret.SecretStore;
import vaultsnapshot.core.telemetry.Log;
import vaultsnapshot.lambda.check.SetupCheck;
import vaultsnapshot.lambda.check.SetupReport;

/** The Lambda function that takes backups, or for the action {@code check} checks the setup. */
public final class SnapshotHandler implements RequestStreamHandler {
  private final InputProblems settingsProblems = new InputProblems();
  private final Environment environment = new Environment(System.getenv(), settingsProblems);
  private final Settings settings = Settings.read(environment);

  private final String secretId =
      environment.textOrAddProblem(
          "CREDENTIALS_SECRET",
          "the ARN of the Secrets Manager secret with the function's Vault credentials");
  private final Optional<URI> s3Endpoint =
      AwsEndpoints.overrideSdkIfBlank("s3", environment, Optional.empty());
  private final Optional<URI> secretsEndpoint =
      AwsEndpoints.overrideSdkIfBlank("secrets_manager", environment, Optional.empty());
  private final PartBuffers buffers = PartBuffers.sizedForHeap();

  // Loading the AWS SDK takes most of a cold start. Another thread does it, while this one loads
  // the crypto provider and reads the event.
  private final CompletableFuture<S3Client> s3 =
      CompletableFuture.supplyAsync(() -> FunctionS3.client(settings.storage(), s3Endpoint));
  private final CompletableFuture<SecretStore> secretStore =
      s3.thenApply(
          _ -> new SecretStore(SecretStore.newClient(secretId, secretsEndpoint), secretId));

  /** Lambda calls this once per process. */
  public SnapshotHandler() {
    NativeCrypto.install();
    SamLocal.addEnvJsonHint(environment);
  }

  @Override
  public void handleRequest(InputStream event, OutputStream out, Context context)
      throws IOException {
    InvocationContext invocation = InvocationContext.start(settings.storage().cluster(), context);
    String eventJson = new String(event.readAllBytes(), UTF_8);
    try {
      out.write(run(eventJson, invocation).getBytes(UTF_8));
    } catch (BackupException failure) {
      failure.log(invocation.log());
      throw new InvocationFailedException(failure);
    } catch (InvalidInputException invalidInput) {
      invocation.log().error("Run failed", invalidInput, field("stage", "settings"));
      throw new InvocationFailedException(invalidInput);
    } catch (InterruptedException | RuntimeException | Error unexpected) {
      invocation.log().errorWithStackTrace("Run failed unexpectedly", unexpected);
      throw new InvocationFailedException(unexpected);
    }
  }

  private String run(String event, InvocationContext invocation)
      throws InvalidInputException, BackupException, InterruptedException {
    InputProblems problems = settingsProblems.copy();
    BackupRequest request =
        EventReader.readBackupRequest(event, invocation.requestId(), Instant.now(), problems);
    problems.throwIfAny("settings and event");
    invocation.logStart(request.action());
    BackupServices services = dependencies(invocation);
    return switch (request.action()) {
      case BACKUP -> backUp(services, request, invocation);
      case CHECK -> check(services, request, invocation);
    };
  }

  private BackupServices dependencies(InvocationContext invocation) {
    return new BackupServices(
        TakenBy.ofFunction(settings),
        settings,
        deadline -> secretStore.join().read(deadline),
        new SnapshotCatalog(
            new Bucket(s3.join(), settings.storage(), invocation.deadlines().workDeadline())),
        buffers,
        invocation.log(),
        ProgressListener.NONE,
        InstantSource.system(),
        Thread::sleep,
        Path.of(System.getProperty("java.io.tmpdir")));
  }

  /** Takes a backup, writes its metrics, and returns the receipt. */
  static String backUp(BackupServices services, BackupRequest request, InvocationContext invocation)
      throws InvalidInputException, BackupException, InterruptedException {
    InvocationDeadlines deadlines = invocation.deadlines();
    BackupResult result =
        new Backup(services).run(request, deadlines.workDeadline(), deadlines.cleanUpDeadline());
    Receipt receipt = result.receipt();
    // Publish the metrics even if an earlier attempt at this event had already stored the snapshot.
    // That attempt may have failed before it published them.
    invocation
        .metrics()
        .writeBackupStored(receipt.clusterChange().isPresent(), result.sizeDropPercent());
    invocation.logEnd(
        field("status", receipt.status().label()),
        field("key", receipt.object().key()),
        field("sizeBytes", receipt.object().sizeBytes()));
    return receipt.toJson();
  }

  private static String check(
      BackupServices services, BackupRequest request, InvocationContext invocation)
      throws InvalidInputException, InterruptedException {
    InvocationDeadlines deadlines = invocation.deadlines();
    SetupReport report =
        new SetupCheck(services)
            .run(request, deadlines.workDeadline(), deadlines.cleanUpDeadline());
    Log log = invocation.log();
    for (SetupReport.Check check : report.checks()) {
      log.info(
          "Check result",
          field("check", check.name()),
          field("result", check.result().toString()),
          field("finding", check.finding()));
    }
    invocation.logEnd(field("passed", report.passed()));
    return report.toJson();
  }
}
