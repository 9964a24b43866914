package vaultsnapshot.lambda.sweep;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static vaultsnapshot.lambda.sweep.BadResponse.DENIED;
import static vaultsnapshot.lambda.sweep.BadResponse.EMPTY_200;
import static vaultsnapshot.lambda.sweep.BadResponse.EMPTY_200_AFTER_WRITE;
import static vaultsnapshot.lambda.sweep.BadResponse.FOREIGN_404;
import static vaultsnapshot.lambda.sweep.BadResponse.FOREIGN_405;
import static vaultsnapshot.lambda.sweep.BadResponse.HTML_200;
import static vaultsnapshot.lambda.sweep.BadResponse.REPEATED_500;
import static vaultsnapshot.lambda.sweep.BadResponse.XHTML_200;
import static vaultsnapshot.lambda.sweep.SweepBucket.DELETED;
import static vaultsnapshot.lambda.sweep.SweepBucket.DUE;
import static vaultsnapshot.lambda.sweep.SweepBucket.KEPT;
import static vaultsnapshot.lambda.sweep.SweepBucket.NEWEST;
import static vaultsnapshot.lambda.sweep.SweepBucket.NOW;
import static vaultsnapshot.lambda.sweep.SweepBucket.OLDEST;
import static vaultsnapshot.lambda.sweep.SweepBucket.key;
import static vaultsnapshot.lambda.sweep.SweepBucket.receiptOf;

import com.google.gson.JsonObject;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import okio.ByteString;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.function.ThrowingConsumer;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.secretsmanager.SecretsManagerClient;
import vaultsnapshot.core.archive.ArchiveVerifier;
import vaultsnapshot.core.backup.Backup;
import vaultsnapshot.core.backup.BackupException;
import vaultsnapshot.core.backup.BackupServices;
import vaultsnapshot.core.backup.ProgressListener;
import vaultsnapshot.core.catalog.ObjectMetadata.TakenBy;
import vaultsnapshot.core.catalog.RetentionTagger;
import vaultsnapshot.core.catalog.SpareKey;
import vaultsnapshot.core.catalog.SpareKeyStore;
import vaultsnapshot.core.config.Environment;
import vaultsnapshot.core.config.Settings;
import vaultsnapshot.core.errors.InputProblems;
import vaultsnapshot.core.s3.BucketException;
import vaultsnapshot.core.s3.PartBuffers;
import vaultsnapshot.core.secret.SecretStore;
import vaultsnapshot.core.telemetry.Log;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.lambda.audit.Audit;
import vaultsnapshot.lambda.audit.AuditReport;
import vaultsnapshot.support.backup.BackupFixture;
import vaultsnapshot.support.fakes.FaultProxy;
import vaultsnapshot.support.servers.aws.LocalAws;
import vaultsnapshot.support.servers.vault.BaoSetup;
import vaultsnapshot.support.servers.vault.LocalCluster;
import vaultsnapshot.support.snapshots.RecordedSnapshots;

/**
 * Records the AWS requests of a backup and an audit, spoils each one in turn, and judges by what is
 * in the bucket afterwards.
 *
 * <p>By default, it runs the faults that are most likely to break a guarantee, and a seeded sample
 * of the others. To run all of them, add {@code -Dfaults=1000}.
 */
final class AwsSweepIT {
  private static final String NEW = key("0305T03");
  private static final String RECORD = "prod/audit/20260305T023000Z-000.json";
  private static final String SPARE_KEY = "prod/spare-keys/20260101T000000Z-00000000.json";
  private static final int SMALLEST_PART = 5 << 20;

  private final LocalAws aws = LocalAws.shared();

  @AutoClose
  private final FaultProxy proxy =
      new FaultProxy(
          aws.endpoint(), aws.ca().sslContext(), aws.ca().sslContext(aws.ca().serverCertificate()));

  @AutoClose private final S3Client throughProxy = SweepClients.s3(proxy.address(), 12);
  @AutoClose private final S3Client direct = SweepClients.s3(aws.endpoint(), 1_000);

  @AutoClose
  private final SecretsManagerClient secrets = SweepClients.secretsManager(proxy.address());

  private final PartBuffers buffers = new PartBuffers(SMALLEST_PART);
  private final ByteArrayOutputStream log = new ByteArrayOutputStream();
  private final String secretId = "sweep-" + UUID.randomUUID();
  @TempDir private Path temporary;

  /** Each backup is the first one after the cluster was replaced. */
  @TestFactory
  Stream<DynamicTest> backup() throws Exception {
    LocalCluster cluster = startCluster();
    try (SweepBucket bucket = new SweepBucket()) {
      backUp(cluster, bucket);
      assertThat(bucket.expiring()).isEqualTo(DUE);
    }
    assertThat(recorded())
        .contains("HEAD " + NEWEST + " []")
        .filteredOn(request -> request.contains("partNumber"))
        .hasSize(2);
    List<Fault> known =
        List.of(
            new Fault(EMPTY_200, "POST " + NEW + " [uploadId]", 0),
            new Fault(EMPTY_200, "POST prod/*.snap [uploadId]", 0),
            new Fault(EMPTY_200_AFTER_WRITE, "POST prod/*.snap [uploadId]", 0),
            new Fault(EMPTY_200, "PUT " + NEW + " [partNumber, uploadId]", 1),
            new Fault(HTML_200, "PUT " + receiptOf(NEW) + " []", 0),
            new Fault(EMPTY_200, "PUT prod/*.json []", 0),
            new Fault(EMPTY_200, "HEAD prod/*.snap []", 0),
            new Fault(XHTML_200, "GET " + KEPT + " [tagging]", 0),
            new Fault(FOREIGN_404, "GET " + KEPT + " [tagging]", 0),
            new Fault(FOREIGN_405, "GET " + KEPT + " [tagging]", 0),
            new Fault(DENIED, "GET bucket [list-type]", 1),
            new Fault(REPEATED_500, "HEAD " + NEWEST + " []", 0),
            new Fault(DENIED, "HEAD " + key("0302T05") + " []", 0),
            new Fault(EMPTY_200, Fault.SECRETS_MANAGER + " prod/secret", 0));
    return sweep(known, fault -> judgeBackup(cluster, fault)).onClose(cluster::close);
  }

  private void judgeBackup(LocalCluster cluster, Fault fault) throws Exception {
    try (SweepBucket bucket = new SweepBucket()) {
      AtomicInteger applied = fault.install(proxy);
      try {
        backUp(cluster, bucket);
        JsonObject receipt =
            Json.parseObject(new String(bucket.content(receiptOf(NEW)), UTF_8)).get();
        assertThat(Json.text(receipt, "sha256"))
            .hasValue(ByteString.of(bucket.content(NEW)).sha256().hex());
      } catch (BackupException failure) {
        assertThat(failure.getCause()).as("an explained failure").isInstanceOf(IOException.class);
        assertThat(mustSurvive(fault)).as(failure.getMessage()).isFalse();
        if (bucket.keys().contains(NEW)) {
          assertThat(failure).hasMessageNotContaining("Nothing was stored");
          ArchiveVerifier.verify(new ByteArrayInputStream(bucket.content(NEW)));
        }
      }
      assertThat(applied).hasPositiveValue();

      // Four days later, only the change of the cluster still keeps NEWEST and NEW.
      String clusterId = Json.text(cluster.admin().get("sys/health").body(), "cluster_id").get();
      for (String time : List.of("0306T00", "0307T00", "0308T00", "0309T00")) {
        bucket.addSnapshot(key(time), clusterId, 1_000_000);
      }
      new RetentionTagger(bucket.catalog(direct)).tagExpired();
      List<String> mayExpire = new ArrayList<>(DUE);
      mayExpire.add(DELETED);
      assertThat(bucket.expiring()).contains(DELETED).isSubsetOf(mayExpire);
    }
  }

  /** Lambda repeats a run that Secrets Manager has failed. */
  private static boolean mustSurvive(Fault fault) {
    boolean onlyRetention = fault.request().matches(".*\\[(list-type|tagging)]");
    return onlyRetention
        || (fault.response().isTransient()
            && !fault.lastsTheWholeRun()
            && !fault.request().startsWith(Fault.SECRETS_MANAGER));
  }

  @TestFactory
  Stream<DynamicTest> audit() throws Exception {
    Map<String, byte[]> history = new HashMap<>();
    history.put(SPARE_KEY, RecordedSnapshots.read("awskms-spare-key.json"));
    try (SweepBucket bucket = new SweepBucket()) {
      bucket.put(SPARE_KEY, history.get(SPARE_KEY), Map.of());
      audit(bucket, direct, NOW.minus(Duration.ofMinutes(30)));
      for (String key : List.of("prod/audit/19700101T000000Z-000.json", RECORD)) {
        history.put(key, bucket.content(key));
      }
    }
    judgeAudit(history);
    assertThat(recorded()).contains("GET " + OLDEST + " []", "GET " + NEWEST + " []");
    List<Fault> known =
        List.of(
            new Fault(DENIED, "GET " + RECORD + " []", 0),
            new Fault(HTML_200, "GET " + RECORD + " []", 0),
            new Fault(EMPTY_200, "GET bucket [list-type]", 1),
            new Fault(DENIED, "GET " + KEPT + " [tagging]", 0),
            new Fault(FOREIGN_404, "HEAD prod/*.snap []", 0),
            new Fault(HTML_200, "GET " + OLDEST + " []", 0),
            new Fault(EMPTY_200, "PUT prod/audit/*.json []", 0));
    return sweep(
        known,
        fault -> {
          AtomicInteger applied = fault.install(proxy);
          judgeAudit(history);
          assertThat(applied).hasPositiveValue();
        });
  }

  private void judgeAudit(Map<String, byte[]> history) throws Exception {
    try (SweepBucket bucket = new SweepBucket()) {
      history.forEach((key, content) -> bucket.put(key, content, Map.of()));
      bucket.deleteSnapshot(DELETED);
      try {
        String problems = audit(bucket, throughProxy, NOW);
        assertThat(problems)
            .containsAnyOf(DELETED, "can't read its previous result")
            .contains(NEWEST + ": ")
            .doesNotContain(OLDEST + ": The snapshot is damaged");
        boolean recorded = bucket.keys().contains("prod/audit/20260305T030000Z-000.json");
        assertThat(problems.contains("prod/audit/: ")).as(problems).isEqualTo(!recorded);
      } catch (BucketException failure) {
        assertThat(failure).hasMessageContaining("ListObjectsV2");
      }

      bucket.deleteSnapshot(KEPT);
      bucket.delete(SPARE_KEY);
      assertThat(audit(bucket, direct, NOW.plus(Duration.ofHours(1))))
          .contains(DELETED, KEPT, NEWEST + ": The snapshot is damaged")
          .contains(SPARE_KEY + ": This spare key is gone")
          .doesNotContain(OLDEST);
    }
  }

  @Test
  void spareKeyIsStoredDespiteAnEmptyResponse() throws Exception {
    String json = new String(RecordedSnapshots.read("awskms-spare-key.json"), UTF_8);
    for (BadResponse response : List.of(EMPTY_200, EMPTY_200_AFTER_WRITE)) {
      try (SweepBucket bucket = new SweepBucket()) {
        AtomicInteger left = proxy.fault(1, _ -> true, sent -> response.answer(proxy, sent));
        SpareKeyStore folder = new SpareKeyStore(bucket.catalog(throughProxy).bucket());

        String key = folder.add(SpareKey.fromJson("file", json));

        assertThat(left).hasValue(0);
        assertThat(bucket.content(key)).asString(UTF_8).isEqualTo(json);
      }
    }
  }

  /** Returns the requests of the run without a fault. */
  private List<String> recorded() {
    List<String> requests = proxy.requests().stream().map(Fault::describe).toList();
    assertThat(Collections.frequency(requests, "GET bucket [list-type]"))
        .as("two listings of three pages")
        .isGreaterThanOrEqualTo(6);
    return requests;
  }

  private Stream<DynamicTest> sweep(List<Fault> known, ThrowingConsumer<Fault> judge) {
    List<Fault> others = new ArrayList<>(Fault.allFor(proxy.requests()));
    assertThat(others).containsAll(known);
    others.removeAll(known);
    Collections.shuffle(others, new Random(Long.getLong("seed", 1)));
    return DynamicTest.stream(
        Stream.concat(known.stream(), others.stream().limit(Integer.getInteger("faults", 4))),
        Fault::toString,
        fault -> {
          proxy.reset();
          log.reset();
          judge.accept(fault);
          assertThat(log.toString(UTF_8)).as("the sign of a bug").doesNotContain("\"stack\"");
        });
  }

  /** Starts a cluster whose snapshot needs two parts, and stores its login. */
  private LocalCluster startCluster() {
    LocalCluster cluster = LocalCluster.start(1);
    BaoSetup setup = new BaoSetup(cluster.admin());
    cluster.admin().post("sys/mounts/large", Json.of("type", "kv"));
    byte[] value = new byte[SMALLEST_PART / 12];
    for (int i = 0; i < 10; i++) {
      new Random(i).nextBytes(value);
      cluster.admin().post("large/" + i, Json.of("a", Base64.getEncoder().encodeToString(value)));
    }
    BaoSetup.AppRole role = setup.createSnapshotAppRole("backup");
    JsonObject secret =
        Json.of(
            "role_id", role.roleId(), "secret_id", role.secretId(), "ca_cert", cluster.ca().pem());
    aws.secretsManager()
        .createSecret(request -> request.name(secretId).secretString(secret.toString()));
    return cluster;
  }

  private void backUp(LocalCluster cluster, SweepBucket bucket) throws Exception {
    Map<String, String> variables =
        Map.of(
            "VAULT_ADDR",
            cluster.vaultAddress(),
            "SNAPSHOT_BUCKET",
            bucket.name,
            "CLUSTER_NAME",
            "prod");
    BackupServices services =
        new BackupServices(
            TakenBy.FUNCTION,
            Settings.read(new Environment(variables, new InputProblems())),
            new SecretStore(secrets, secretId),
            bucket.catalog(throughProxy),
            buffers,
            log(),
            ProgressListener.NONE,
            InstantSource.system(),
            _ -> {},
            temporary);
    Instant deadline = Instant.now().plus(Duration.ofMinutes(10));
    new Backup(services)
        .run(BackupFixture.scheduled(NOW.toString()), deadline, deadline.plusSeconds(20));
  }

  /** Returns the problems, one on each line. */
  private String audit(SweepBucket bucket, S3Client s3, Instant now) throws Exception {
    AuditReport report =
        new Audit(bucket.catalog(s3), Optional.empty(), log(), () -> now)
            .run(/* storesRecord= */ true);
    return report.problems().stream()
        .map(problem -> problem.subject() + ": " + problem.message())
        .collect(Collectors.joining("\n"));
  }

  private Log log() {
    return Log.to(new PrintStream(log, true, UTF_8), InstantSource.system());
  }
}
