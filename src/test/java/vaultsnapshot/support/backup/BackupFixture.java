package vaultsnapshot.support.backup;

import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static vaultsnapshot.support.fakes.LoopbackServer.text;

import com.google.gson.Gson;
import com.google.gson.JsonObject;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import mockwebserver3.MockWebServer;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.secretsmanager.SecretsManagerClient;
import vaultsnapshot.core.backup.Backup;
import vaultsnapshot.core.backup.BackupException;
import vaultsnapshot.core.backup.BackupServices;
import vaultsnapshot.core.backup.ProgressListener;
import vaultsnapshot.core.catalog.ObjectMetadata.TakenBy;
import vaultsnapshot.core.catalog.Receipt;
import vaultsnapshot.core.config.Environment;
import vaultsnapshot.core.config.Settings;
import vaultsnapshot.core.errors.InputProblems;
import vaultsnapshot.core.event.BackupRequest;
import vaultsnapshot.core.s3.PartBuffers;
import vaultsnapshot.core.secret.SecretStore;
import vaultsnapshot.core.telemetry.Log;
import vaultsnapshot.lambda.check.SetupCheck;
import vaultsnapshot.lambda.check.SetupReport;
import vaultsnapshot.support.fakes.FakeBucket;
import vaultsnapshot.support.fakes.FakeVault;
import vaultsnapshot.support.fakes.LoopbackServer;
import vaultsnapshot.support.fakes.SharedCertificates;
import vaultsnapshot.support.servers.aws.LocalAws;
import vaultsnapshot.support.servers.vault.BaoSetup;
import vaultsnapshot.support.servers.vault.LocalCluster;

/** Runs backups in this JVM against fake servers for Vault, S3 and Secrets Manager. */
public final class BackupFixture implements AutoCloseable {
  public static final String REQUEST_ID = "request-1";

  private static final String SECRET_ID = "a-secret-id";

  private final FakeVault vault;
  private final FakeBucket bucket = new FakeBucket();
  private final JsonObject secret = new JsonObject();
  private final MockWebServer secretsManager =
      LoopbackServer.start(
          Optional.empty(),
          _ -> text(200, new Gson().toJson(Map.of("SecretString", secret.toString()))));
  private final SecretsManagerClient secrets =
      SecretsManagerClient.builder()
          .endpointOverride(secretsManager.url("/").uri())
          .region(Region.EU_CENTRAL_1)
          .credentialsProvider(LocalAws.credentials())
          .httpClientBuilder(Apache5HttpClient.builder())
          .build();
  private final ByteArrayOutputStream output = new ByteArrayOutputStream();

  /** The parts are smaller than S3 allows, which makes the tests faster. */
  private final PartBuffers buffers = new PartBuffers(1 << 20);

  private final Map<String, String> variables = new HashMap<>();
  private final List<Duration> pauses = new ArrayList<>();
  private final Path temporaryDirectory;

  private Runnable onPause = () -> {};
  private Duration timeLimit = Duration.ofMinutes(10);

  /**
   * Starts the servers.
   *
   * @param index the Raft index that the active node has applied
   */
  public BackupFixture(long index, Path temporaryDirectory) {
    this.temporaryDirectory = temporaryDirectory;
    this.vault =
        FakeVault.startLeader()
            .applied(index)
            .login(
                "approle/login",
                login -> FakeVault.body(login).contains(SECRET_ID),
                "invalid secret ID");
    secret.addProperty("role_id", "a-role-id");
    secret.addProperty("secret_id", SECRET_ID);
    variables.put("VAULT_ADDR", vault.address().toString());
    secret.addProperty("ca_cert", SharedCertificates.CA.pem());
    variables.put("SNAPSHOT_BUCKET", FakeBucket.SETTINGS.bucket());
    variables.put("CLUSTER_NAME", FakeBucket.SETTINGS.cluster());
    bucket.expiring(2, 14, 60, 400);
  }

  public FakeVault vault() {
    return vault;
  }

  public FakeBucket bucket() {
    return bucket;
  }

  /** Puts an AppRole's credentials and its cluster's CA certificate into the function's secret. */
  public void useAppRole(LocalCluster cluster, BaoSetup.AppRole role) {
    secret.addProperty("role_id", role.roleId());
    secret.addProperty("secret_id", role.secretId());
    secret.addProperty("ca_cert", cluster.ca().pem());
  }

  /** Returns the cluster's secret, which tests can change. */
  public JsonObject secret() {
    return secret;
  }

  /** Starts a standby. */
  public FakeVault standby() {
    String leader = vault.address().toString();
    FakeVault node =
        FakeVault.start()
            .asStandbyOf(vault.address())
            .answer(FakeVault.LEADER, FakeVault.leader(false, leader, 1, 1));
    variables.put("VAULT_ADDR", vault.address() + "," + node.address());
    return node;
  }

  /** Sets an environment variable. */
  public BackupFixture with(String variable, String value) {
    variables.put(variable, value);
    return this;
  }

  /** Limits the time of a run. */
  public BackupFixture within(Duration limit) {
    timeLimit = limit;
    return this;
  }

  /** Runs {@code action} instead of each pause between attempts. */
  public void onPause(Runnable action) {
    onPause = action;
  }

  /** Returns the pauses between attempts. The run doesn't wait for them. */
  public List<Duration> pauses() {
    return pauses;
  }

  public String log() {
    return output.toString(StandardCharsets.UTF_8);
  }

  public Receipt run(BackupRequest request)
      throws IOException, BackupException, InterruptedException {
    Instant deadline = Instant.now().plus(timeLimit);
    return new Backup(services()).run(request, deadline, deadline.plusSeconds(20)).receipt();
  }

  /** Runs a backup as the CLI does. */
  public Receipt runInCli(BackupRequest request)
      throws IOException, BackupException, InterruptedException {
    Instant deadline = Instant.now().plus(timeLimit);
    return new Backup(dependencies(_ -> TakenBy.CLI))
        .run(request, deadline, deadline.plusSeconds(20))
        .receipt();
  }

  /** Runs a backup that must fail. */
  public BackupException failure(BackupRequest request) {
    return catchThrowableOfType(BackupException.class, () -> run(request));
  }

  public SetupReport check(BackupRequest request) throws IOException, InterruptedException {
    Instant deadline = Instant.now().plus(timeLimit);
    return new SetupCheck(services()).run(request, deadline, deadline.plusSeconds(20));
  }

  /** Returns how many snapshots were requested. */
  public int downloads() {
    return vault.requests("/v1/sys/storage/raft/snapshot").size();
  }

  public int revocations() {
    return vault.revocations();
  }

  public int logins() {
    return vault.requests("/v1/auth/approle/login").size();
  }

  /** Returns the event of a scheduled run. */
  public static BackupRequest scheduled(String time) {
    return scheduled(time, REQUEST_ID);
  }

  /** Returns the event of a scheduled run with its own request ID, as each function has. */
  public static BackupRequest scheduled(String time, String requestId) {
    return new BackupRequest(
        BackupRequest.Action.BACKUP,
        Instant.parse(time),
        Optional.empty(),
        Optional.empty(),
        requestId);
  }

  @Override
  public void close() {
    secrets.close();
    secretsManager.close();
    bucket.close();
    vault.close();
  }

  private SecretStore secretStore() {
    return new SecretStore(secrets, "vault/production");
  }

  /** Returns what the function needs for a backup. */
  public BackupServices services() throws IOException {
    return dependencies(TakenBy::ofFunction);
  }

  private BackupServices dependencies(Function<Settings, TakenBy> takenBy) throws IOException {
    InputProblems problems = new InputProblems();
    Settings read = Settings.read(new Environment(variables, problems));
    problems.throwIfAny("settings");
    InstantSource clock = InstantSource.system();
    return new BackupServices(
        takenBy.apply(read),
        read,
        secretStore(),
        bucket.catalog(),
        buffers,
        Log.to(new PrintStream(output, true, StandardCharsets.UTF_8), clock),
        ProgressListener.NONE,
        clock,
        pause -> {
          pauses.add(pause);
          onPause.run();
        },
        temporaryDirectory);
  }
}
