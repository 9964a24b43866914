package vaultsnapshot.lambda;

import static java.nio.charset.StandardCharsets.UTF_8;
import static vaultsnapshot.core.telemetry.LogField.field;

import com.amazonaws.services.lambda.runtime.Context;
import com.amazonaws.services.lambda.runtime.RequestStreamHandler;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.InstantSource;
import java.util.Optional;
import software.amazon.awssdk.services.s3.S3Client;
import vaultsnapshot.core.aws.AwsEndpoints;
import vaultsnapshot.core.aws.NativeCrypto;
import vaultsnapshot.core.catalog.SnapshotCatalog;
import vaultsnapshot.core.config.Environment;
import vaultsnapshot.core.config.RetentionDays;
import vaultsnapshot.core.config.SamLocal;
import vaultsnapshot.core.config.StorageSettings;
import vaultsnapshot.core.errors.InputProblems;
import vaultsnapshot.core.event.AuditAction;
import vaultsnapshot.core.event.EventReader;
import vaultsnapshot.core.s3.Bucket;
import vaultsnapshot.lambda.audit.Audit;
import vaultsnapshot.lambda.audit.AuditReport;
import vaultsnapshot.lambda.audit.SnapshotAge;

/**
 * The Lambda function that checks stored snapshots. It returns the audit's report, or for the
 * action {@code age} the age of the newest scheduled snapshot. It succeeds even if the report
 * contains problems.
 */
public final class AuditHandler implements RequestStreamHandler {
  private final InputProblems settingsProblems = new InputProblems();
  private final Environment environment = new Environment(System.getenv(), settingsProblems);
  private final StorageSettings settings = StorageSettings.read(environment);
  private final S3Client s3;

  /** Lambda calls this once per process. */
  public AuditHandler() {
    NativeCrypto.install();
    RetentionDays.addProblemIfUnset(environment);
    s3 =
        FunctionS3.client(
            settings, AwsEndpoints.overrideSdkIfBlank("s3", environment, Optional.empty()));
    SamLocal.addEnvJsonHint(environment);
  }

  @Override
  public void handleRequest(InputStream event, OutputStream out, Context context)
      throws IOException {
    InvocationContext invocation = InvocationContext.start(settings.cluster(), context);
    InputProblems problems = settingsProblems.copy();
    AuditAction action =
        EventReader.readAuditAction(new String(event.readAllBytes(), UTF_8), problems);
    try {
      problems.throwIfAny("settings and event");
      invocation.logStart(action);
      out.write(run(action, invocation).getBytes(UTF_8));
    } catch (IOException failure) {
      invocation.log().error("Audit failed", failure);
      throw new InvocationFailedException(failure);
    } catch (InterruptedException | RuntimeException | Error unexpected) {
      invocation.log().errorWithStackTrace("Audit failed unexpectedly", unexpected);
      throw new InvocationFailedException(unexpected);
    }
  }

  private String run(AuditAction action, InvocationContext invocation)
      throws IOException, InterruptedException {
    Bucket bucket = new Bucket(s3, settings, invocation.deadlines().workDeadline());
    SnapshotCatalog catalog = new SnapshotCatalog(bucket);
    Optional<String> replicaArn = environment.text("REPLICA_BUCKET_ARN");
    Audit audit = new Audit(catalog, replicaArn, invocation.log(), InstantSource.system());
    return run(action, audit, /* storesRecord= */ !SamLocal.isLocalRun(environment), invocation);
  }

  /** Runs the action, writes its metrics, and returns its result. */
  static String run(
      AuditAction action, Audit audit, boolean storesRecord, InvocationContext invocation)
      throws IOException, InterruptedException {
    return switch (action) {
      case AGE -> {
        SnapshotAge age = audit.readAge();
        invocation.metrics().writeSnapshotAge(age.seconds());
        invocation.logEnd(field("newestAgeSeconds", age.seconds()));
        yield age.toJson();
      }
      case AUDIT -> {
        AuditReport report = audit.run(storesRecord);
        invocation.metrics().writeAuditProblems(report.problems().size(), report.newProblems());
        invocation.logEnd(field("problems", report.problems().size()));
        yield report.toJson();
      }
    };
  }
}
