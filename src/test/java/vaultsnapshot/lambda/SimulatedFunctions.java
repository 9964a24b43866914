package vaultsnapshot.lambda;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.amazonaws.services.lambda.runtime.Context;
import com.google.gson.JsonObject;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import vaultsnapshot.core.backup.BackupException;
import vaultsnapshot.core.catalog.ObjectMetadata;
import vaultsnapshot.core.catalog.SnapshotName;
import vaultsnapshot.core.event.AuditAction;
import vaultsnapshot.core.event.BackupRequest;
import vaultsnapshot.core.telemetry.Log;
import vaultsnapshot.core.telemetry.Metrics;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.lambda.audit.Audit;
import vaultsnapshot.support.backup.BackupFixture;
import vaultsnapshot.support.fakes.FakeBucket;
import vaultsnapshot.support.fakes.FakeVault;
import vaultsnapshot.support.template.ExampleStack;

/**
 * Runs both handlers at times that the test chooses, and collects their log. The servers are fakes,
 * because no real S3 server lets a test set its clock.
 */
public final class SimulatedFunctions implements AutoCloseable {
  /** The Raft index that the cluster has applied. */
  public static final long INDEX = 100;

  private static final int TIMEOUT_MILLIS = 900_000;

  private final BackupFixture servers;
  private final ByteArrayOutputStream output = new ByteArrayOutputStream();

  public SimulatedFunctions(Path temporary) {
    servers = new BackupFixture(INDEX, temporary);
    bucket()
        .configured("versioning", FakeBucket.VERSIONING)
        .configured("publicAccessBlock", FakeBucket.NO_PUBLIC_ACCESS)
        .configured("policy", ExampleStack.bucketPolicy(FakeBucket.SETTINGS.bucket()));
  }

  public FakeVault vault() {
    return servers.vault();
  }

  public FakeBucket bucket() {
    return servers.bucket();
  }

  void setVariable(String name, String value) {
    servers.with(name, value);
  }

  /** Takes a scheduled backup. */
  public void backUp(Instant now) throws IOException, BackupException, InterruptedException {
    String id = UUID.randomUUID().toString();
    BackupRequest request =
        new BackupRequest(BackupRequest.Action.BACKUP, now, Optional.empty(), Optional.empty(), id);
    String receipt = SnapshotHandler.backUp(servers.services(), request, invocation(now));
    // A backup needs the machine's clock for its deadlines, so correct the time afterwards.
    String key = Json.text(Json.parseObject(receipt).orElseThrow(), "key").orElseThrow();
    Map<String, String> metadata = new HashMap<>(bucket().metadata(key));
    metadata.put(ObjectMetadata.TAKEN_AT, now.toString());
    bucket().put(key, bucket().content(key), metadata);
  }

  public void invokeAudit(Instant now, AuditAction action)
      throws IOException, InterruptedException {
    InvocationContext invocation = invocation(now);
    Audit audit = new Audit(bucket().catalog(), Optional.empty(), invocation.log(), () -> now);
    AuditHandler.run(action, audit, /* storesRecord= */ true, invocation);
  }

  /** Applies the lifecycle rule for hourly snapshots, as S3 does at midnight. */
  public void expire(Instant now) {
    String newestExpiring = SnapshotName.formatTime(now.minus(Duration.ofDays(2)));
    for (String key : bucket().keys()) {
      String name = key.substring(key.lastIndexOf('/') + 1);
      if (bucket().tags(key).containsValue("hourly") && name.compareTo(newestExpiring) < 0) {
        bucket().remove(key);
      }
    }
    bucket().forgetRequests();
  }

  /** Returns the lines that the handlers have logged since the last call. */
  public List<JsonObject> takeLog() {
    String text = output.toString(UTF_8);
    output.reset();
    return text.lines().map(line -> Json.parseObject(line).orElseThrow()).toList();
  }

  private InvocationContext invocation(Instant now) {
    Log log = Log.to(new PrintStream(output, true, UTF_8), () -> now);
    // After their start, the handlers only ask Lambda for the remaining time.
    Context context =
        (Context)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {Context.class},
                (_, _, _) -> TIMEOUT_MILLIS);
    return new InvocationContext(
        context, log, new Metrics(log, FakeBucket.SETTINGS.cluster()), now);
  }

  @Override
  public void close() {
    servers.close();
  }
}
