package vaultsnapshot.cli.journeys;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import mockwebserver3.MockResponse;
import mockwebserver3.MockWebServer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.MetadataDirective;
import vaultsnapshot.cli.advice.ShellText;
import vaultsnapshot.cli.context.ExitCode;
import vaultsnapshot.support.Machine;
import vaultsnapshot.support.Repository;
import vaultsnapshot.support.commands.CommandLineProcess;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.CommandRunner;
import vaultsnapshot.support.fakes.FakeVault;
import vaultsnapshot.support.fakes.RefusingPort;
import vaultsnapshot.support.servers.Waiting;
import vaultsnapshot.support.servers.aws.LocalAws;
import vaultsnapshot.support.servers.vault.BaoSetup;
import vaultsnapshot.support.servers.vault.LocalCluster;

/** Runs the packaged command line with a real OpenBao and a local S3. */
final class CommandLineIT {
  private static final String VAULT =
      Repository.relativeFile("src/test/resources/vault-1.21.4/snapshot.snap").toString();

  private static final String OF_PROD = "prod/20201122T020000Z.snap";
  private static final String OF_TEST = "test/20201122T020000Z.snap";

  @TempDir private static Path folder;
  @AutoClose private static LocalCluster openBao;
  private static String bucket;

  @BeforeAll
  static void start() {
    openBao = LocalCluster.start(1);
    bucket = "cli-" + UUID.randomUUID();
    LocalAws.shared().createBucket(bucket);
  }

  @Test
  @Tag("both-products-weekly")
  void packagedCommandTakesASnapshot() {
    Result taken =
        new CommandLineProcess(folder, cli("packaged").variables())
            .run("snapshot", "--label", "Before_Upgrade", "--json");
    taken.assertExitCode(ExitCode.SUCCESS);
    JsonObject receipt = json(taken);
    assertThat(receipt.get("status").getAsString()).isEqualTo("stored");
    assertThat(receipt.get("cryptoProvider").getAsString())
        .startsWith(Machine.isLinuxOnX86() ? "AmazonCorrettoCryptoProvider" : "SUN");
    assertThat(taken.err()).contains("\"stage\":\"transfer\"");
    assertThat(taken.out() + taken.err()).doesNotContain(openBao.keys().rootToken());
  }

  @Test
  void snapshotIsListed() {
    CommandRunner cli = cli("listed");
    String key = backUp(cli);

    Result listed = cli.run("list");
    assertThat(listed.exitCode()).isEqualTo(ExitCode.SUCCESS);
    assertThat(listed.out()).contains(key, "verified", "1 of 1");
    JsonArray snapshots = json(cli.run("list", "--json")).getAsJsonArray("snapshots");
    assertThat(snapshots.get(0).getAsJsonObject().get("key").getAsString()).isEqualTo(key);
    assertThat(json(cli.run("list", "--json", "--since", "2999-01-01")).get("total").getAsInt())
        .isZero();
  }

  @Test
  @Tag("both-products-weekly")
  void verificationAgreesWithTheReceipt() {
    CommandRunner cli = cli("verified");
    JsonObject receipt = json(cli.run("snapshot", "--json"));
    String key = receipt.get("key").getAsString();

    assertThat(cli.run("verify").out()).startsWith("good  " + key);
    JsonObject verified = json(cli.run("verify", "--json", key));
    assertThat(verified.get("passed").getAsBoolean()).isTrue();
    JsonObject content = verified.getAsJsonArray("snapshots").get(0).getAsJsonObject();
    for (String field : List.of("sha256", "raftIndex", "entries")) {
      assertThat(content.get(field)).isEqualTo(receipt.get(field));
    }
  }

  @Test
  void planShowsTheAgeOfTheData() {
    CommandRunner cli = cli("renamed");
    String key = backUp(cli);
    String oldName = "renamed/20200101T000000Z.snap";
    LocalAws.shared().copyObject(bucket, key, bucket, oldName);
    assertThat(cli.run("restore", oldName).out())
        .as("the age of the data, not of the name")
        .containsPattern("(?m)^Taken +\\S+ \\S+ UTC(, \\d+ minutes? ago)?$");
  }

  @Test
  void twoClustersInOneFolderAreNamed() {
    CommandRunner cli = cli("mixed");
    String key = backUp(cli);
    String otherCluster = "mixed/20200101T000000Z.snap";
    s3().copyObject(copy ->
        copy.sourceBucket(bucket)
            .sourceKey(key)
            .destinationBucket(bucket)
            .destinationKey(otherCluster)
            .metadata(Map.of("cluster-id", "another"))
            .metadataDirective(MetadataDirective.REPLACE));
    Result newest = cli.run("verify", "newest");
    assertThat(newest.out()).startsWith("good  " + key);
    assertThat(newest.err()).contains("2 different cluster IDs", key, otherCluster);
  }

  @Test
  void deletedSnapshotIsReported() {
    CommandRunner cli = cli("deleted");
    String key = backUp(cli);
    long second = Instant.now().getEpochSecond();
    Waiting.until(
        "a later name", Duration.ofSeconds(10), () -> Instant.now().getEpochSecond() > second);
    String deleted = backUp(cli);
    s3().deleteObject(request -> request.bucket(bucket).key(deleted));
    for (String selection : List.of("newest", "--all")) {
      Result incomplete = cli.run("verify", selection);
      incomplete.assertExitCode(ExitCode.PROBLEM_FOUND);
      assertThat(incomplete.out()).contains("BAD   " + deleted, "good  " + key);
    }
  }

  @Test
  void movedSnapshotFailsButIsCalledIntact() {
    String key = backUp(cli("old"));
    for (String old : List.of(key, key.replace(".snap", ".json"))) {
      LocalAws.shared().copyObject(bucket, old, bucket, old.replace("old/", "new/"));
    }

    Result moved = cli("new").run("verify");

    assertThat(moved.exitCode()).isEqualTo(ExitCode.PROBLEM_FOUND);
    assertThat(moved.out() + moved.err())
        .contains("is intact, but was stored under old/")
        .doesNotContain("Don't restore");

    flipBit(key.replace("old/", "new/"));
    Result damaged = cli("new").run("verify");
    assertThat(damaged.out() + damaged.err()).contains("Don't restore").doesNotContain("intact");
  }

  @Test
  void emptyCaFileIsNamed() throws IOException {
    Map<String, String> variables = new HashMap<>(cli("empty-ca").variables());
    Path empty = Files.writeString(folder.resolve("empty.pem"), "\n");
    variables.put("VAULT_CACERT", empty.toString());

    for (String command : List.of("snapshot", "raft peers")) {
      assertThat(new CommandRunner(variables).run(command.split(" ", -1)).err())
          .contains("TLS failed", "VAULT_CACERT is '" + empty + "', which is an empty file")
          .doesNotContain("If a private CA");
    }
  }

  @Test
  void changedBitIsReported() {
    CommandRunner cli = cli("damaged");
    String key = backUp(cli);
    flipBit(key);

    Result damaged = cli.run("verify", "--all");
    assertThat(damaged.exitCode()).isEqualTo(ExitCode.PROBLEM_FOUND);
    assertThat(damaged.out()).contains("BAD   " + key);
  }

  @Test
  void missingSnapshotIsAFailure() {
    CommandRunner cli = cli("missing");
    backUp(cli);

    assertThat(cli.run("verify", "20990101T000000Z").exitCode()).isEqualTo(ExitCode.FAILED);
  }

  @Test
  @Tag("both-products-weekly")
  void snapshotIsRestoredOnlyAfterTheRightConfirmation() {
    CommandRunner cli = cli("prod");
    String key = backUp(cli);
    new BaoSetup(openBao.admin()).kv("after-the-snapshot");

    Result unconfirmed = cli.run("restore", "newest");
    unconfirmed.assertExitCode(ExitCode.USAGE);
    assertThat(unconfirmed.out()).contains(key, "records not checked", openBao.vaultAddress());
    assertThat(unconfirmed.err()).contains("--confirm 127.0.0.1", "was not changed");
    assertThat(cli.run("restore", "newest", "--confirm", "other").err())
        .contains("expected '127.0.0.1'")
        .as("the answer can be an unseal key")
        .doesNotContain("other");
    assertThat(cli.run("restore", "newest", "--confirm", "prod", "--new-cluster").err())
        .contains("isn't new");
    assertThat(mounts()).contains("after-the-snapshot/");

    Result done = cli.run("restore", "newest", "--confirm", "prod");
    done.assertExitCode(ExitCode.SUCCESS);
    assertThat(done.out())
        .contains("-before-restore.snap", "Restored.", "VAULT_ADDR=" + openBao.vaultAddress());
    assertThat(mounts()).doesNotContain("after-the-snapshot/");
    assertThat(cli.run("verify", "newest").out())
        .as("skips the backup that the restore took")
        .startsWith("good  " + key);
  }

  /** Returns the commands for the cluster, with a folder that only one test uses. */
  private static CommandRunner cli(String clusterName) {
    return new CommandRunner(openBao.variables(environment(clusterName)));
  }

  /** Takes a snapshot, and returns its key. */
  private static String backUp(CommandRunner cli) {
    Result taken = cli.run("snapshot", "--json");
    taken.assertExitCode(ExitCode.SUCCESS);
    return json(taken).get("key").getAsString();
  }

  private static String mounts() {
    return openBao.admin().get("sys/mounts").body().toString();
  }

  @Test
  void unreachableVaultIsReported() throws IOException {
    try (RefusingPort port = new RefusingPort()) {
      Map<String, String> environment = new HashMap<>(environment("unreachable"));
      environment.put("VAULT_ADDR", port.address().toString());
      environment.put("VAULT_TOKEN", "hvs." + "canary-of-the-command-line");
      Result failed = new CommandLineProcess(folder, environment).run("snapshot");
      assertThat(failed.exitCode()).isEqualTo(ExitCode.FAILED);
      assertThat(failed.err()).contains(port.address().toString());
      assertThat(failed.out() + failed.err()).doesNotContain("canary");
    }
  }

  @Test
  void snapshotInAnotherFolderIsFoundByItsAddress() throws IOException {
    String key = storeInAnotherFolder();
    String location = "s3://" + bucket + "/company/vault/" + key;
    assertThat(new CommandLineProcess(folder, Map.of()).run("verify", location).out())
        .contains(key, "The receipt is missing");
  }

  /** Returns the key without the folders above the cluster's. */
  private String storeInAnotherFolder() {
    String key = "old/20261122T020000Z.snap";
    s3().putObject(request -> request.bucket(bucket).key("company/vault/" + key), Path.of(VAULT));
    return key;
  }

  /** An early version had a setting for a folder above the cluster's. */
  @Test
  void snapshotInAnotherFolderIsListedWithTheOldSetting() {
    String key = storeInAnotherFolder();
    Map<String, String> environment = new HashMap<>(environment("old"));
    environment.put("SNAPSHOT_PREFIX", "company/vault");
    Result listed = new CommandRunner(environment).run("list");
    assertThat(listed.out()).as(listed.err()).contains(key);
  }

  @Test
  void messagesIncludeTheOldPrefix() {
    Map<String, String> environment = new HashMap<>(cli("prefixed").variables());
    environment.put("SNAPSHOT_PREFIX", "company/vault");

    Result taken = new CommandRunner(environment).run("snapshot");

    String url = taken.out().replaceFirst("(?s).*(s3://[^,]+),.*", "$1");
    assertThat(url).as(taken.err()).startsWith("s3://" + bucket + "/company/vault/prefixed/");
    assertThat(new CommandRunner(environment).run("verify", url).exitCode()).isZero();
    environment.put("SNAPSHOT_BUCKET", "no-such-bucket");
    assertThat(new CommandRunner(environment).run("list").err())
        .contains("s3://no-such-bucket/company/vault/prefixed/");
  }

  @Test
  void emptyListNamesBucketAndSettings() {
    Result empty = new CommandRunner(environment("empty")).run("list");
    assertThat(empty.exitCode()).isEqualTo(ExitCode.SUCCESS);
    assertThat(empty.err())
        .contains("No snapshot found in s3://" + bucket + "/empty/. Check SNAPSHOT_BUCKET");
  }

  /** Selects a profile as the AWS CLI creates it, without AWS_REGION. */
  private static Map<String, String> withProfile(String name) throws IOException {
    Path config =
        Files.writeString(
            folder.resolve("aws-config"),
            """
            [profile role]
            role_arn = arn:aws:iam::111122223333:role/backup
            source_profile = base
            [profile base]
            aws_access_key_id = base
            aws_secret_access_key = base
            [profile sso]
            sso_start_url = https://example.invalid/start
            sso_region = eu-central-1
            sso_account_id = 111122223333
            sso_role_name = backup
            [profile login]
            login_session = arn:aws:iam::111122223333:user/ada
            """);
    Map<String, String> environment = new HashMap<>(environment("profiles"));
    environment.putAll(
        Map.of(
            "AWS_CONFIG_FILE", config.toString(),
            "AWS_EC2_METADATA_DISABLED", "true",
            "AWS_ACCESS_KEY_ID", "",
            "AWS_SECRET_ACCESS_KEY", "",
            "AWS_REGION", ""));
    // The SDK's own client for STS wouldn't understand this NO_PROXY.
    environment.putAll(Map.of("HTTP_PROXY", "http://127.0.0.1:1", "NO_PROXY", "127.0.0.0/8"));
    environment.put("AWS_PROFILE", name);
    return environment;
  }

  @Test
  void profileWithARoleWorks() throws IOException {
    try (MockWebServer sts = new MockWebServer()) {
      sts.enqueue(
          new MockResponse.Builder()
              .body(
                  """
                  <AssumeRoleResponse><AssumeRoleResult><Credentials>
                  <AccessKeyId>assumed</AccessKeyId><SecretAccessKey>secret</SecretAccessKey>
                  <SessionToken>token</SessionToken><Expiration>2999-01-01T00:00:00Z</Expiration>
                  </Credentials></AssumeRoleResult></AssumeRoleResponse>
                  """)
              .build());
      sts.start();
      Map<String, String> environment = withProfile("role");
      environment.put("AWS_ENDPOINT_URL_STS", "http://127.0.0.1:" + sts.getPort());

      assertThat(new CommandLineProcess(folder, environment).run("list").err())
          .startsWith("No snapshot found");
      assertThat(sts.getRequestCount()).isEqualTo(1);
    }
  }

  @Test
  void profileOfIamIdentityCenterNamesItsLogin() throws IOException {
    assertThat(new CommandLineProcess(folder, withProfile("sso")).run("list").err())
        .contains("run: aws sso login --profile sso");
  }

  @Test
  void profileWithASessionNamesItsLogin() throws IOException {
    assertThat(new CommandLineProcess(folder, withProfile("login")).run("list").err())
        .contains("You must re-authenticate", "run: aws login --profile login");
  }

  /** After {@code aws sso login}, the SDK renews the login for some days. */
  @Test
  void loginOfIamIdentityCenterIsRenewed(@TempDir Path home) throws Exception {
    Path config =
        Files.writeString(
            home.resolve("config"),
            """
            [sso-session company]
            sso_start_url = https://example.invalid/start
            sso_region = eu-central-1
            [profile sso]
            sso_session = company
            sso_account_id = 111122223333
            sso_role_name = backup
            """);
    Path cache = Files.createDirectories(home.resolve(".aws/sso/cache"));
    byte[] name =
        MessageDigest.getInstance("SHA-1").digest("company".getBytes(StandardCharsets.UTF_8));
    Files.writeString(
        cache.resolve(HexFormat.of().formatHex(name) + ".json"),
        """
        {"accessToken":"old","expiresAt":"2020-01-01T00:00:00Z","refreshToken":"refresh","clientId":"id",
        "clientSecret":"secret","registrationExpiresAt":"2999-01-01T00:00:00Z","region":"eu-central-1",
        "startUrl":"https://example.invalid/start"}
        """);
    try (MockWebServer aws = new MockWebServer()) {
      aws.enqueue(FakeVault.json(200, "{\"accessToken\":\"new\",\"expiresIn\":3600}"));
      aws.enqueue(
          FakeVault.json(
              200,
              "{\"roleCredentials\":{\"accessKeyId\":\"a\",\"secretAccessKey\":\"b\",\"sessionToken\":\"c\",\"expiration\":32472144000000}}"));
      aws.start();
      Map<String, String> environment = new HashMap<>(environment("sso"));
      environment.putAll(
          Map.of(
              "HOME", home.toString(),
              "AWS_PROFILE", "sso",
              "AWS_CONFIG_FILE", config.toString(),
              "AWS_ENDPOINT_URL_SSO", aws.url("/").toString(),
              "AWS_ENDPOINT_URL_SSO_OIDC", aws.url("/").toString(),
              "AWS_ACCESS_KEY_ID", "",
              "AWS_SECRET_ACCESS_KEY", ""));
      assertThat(new CommandLineProcess(folder, environment).run("list").err())
          .startsWith("No snapshot found");
      assertThat(aws.getRequestCount()).isEqualTo(2);
    }
  }

  @Test
  void missingRegionIsReported() {
    Map<String, String> environment = new HashMap<>(environment("no-region"));
    environment.put("AWS_REGION", "");
    environment.put("AWS_DEFAULT_REGION", "");
    environment.put("AWS_CONFIG_FILE", folder.resolve("none").toString());
    Result refused = new CommandLineProcess(folder, environment).run("list");
    assertThat(refused.exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(refused.err())
        .startsWith("Configuration error: AWS_REGION isn't set")
        .doesNotContain("\tat ");
  }

  @Test
  void localFileIsVerified() {
    CommandLineProcess cli = new CommandLineProcess(folder, Map.of());
    Path good = Path.of(VAULT).toAbsolutePath();
    assertThat(cli.run("verify", good.toString()).out()).startsWith("good  " + good);
  }

  @Test
  void truncatedFileIsReported() throws IOException {
    CommandRunner cli = new CommandRunner(Map.of());
    byte[] bytes = Files.readAllBytes(Path.of(VAULT));
    Path truncated =
        Files.write(folder.resolve("truncated.snap"), Arrays.copyOf(bytes, bytes.length - 9));
    Result damaged = cli.run("verify", truncated.toString());
    assertThat(damaged.exitCode()).isEqualTo(ExitCode.PROBLEM_FOUND);
    assertThat(damaged.out()).contains("BAD", "ended early");
  }

  /** In an outage, people only know the bucket. */
  @Test
  void commandsThatReadNeedNoClusterName() {
    String foreign = "vault backup/raft_snapshot-20261201.snap";
    String own = bucketWith(OF_PROD, foreign, "raft.snap", "logs/today.txt");
    CommandRunner cli = withoutClusterName(own);
    String address = "s3://" + own + "/";

    Result listed = cli.run("list");
    assertThat(listed.out()).as(listed.err()).contains(OF_PROD);
    assertThat(listed.err())
        .contains(
            "list --history " + ShellText.quote(address + "vault backup/"),
            "list --history " + address + "\n");
    assertThat(cli.run("verify", address + foreign).out()).startsWith("good  " + address + foreign);
    assertThat(cli.run("usage", "--without-keys", address + "raft.snap").exitCode()).isZero();
  }

  @Test
  void objectIsJudgedByItsContent() {
    String own = bucketWith("nightly/vault-backup");
    s3().putObject(request -> request.bucket(own).key("notes.txt"), RequestBody.fromString("text"));
    CommandRunner cli = withoutClusterName(own);
    String address = "s3://" + own + "/";

    assertThat(cli.run("verify", address + "nightly/vault-backup").out()).startsWith("good");
    assertThat(cli.run("verify", address + "notes.txt").err())
        .contains("can't be used as a Raft snapshot");
    assertThat(cli.run("verify", address + "nightly").err()).contains("doesn't exist");
  }

  @Test
  void snapshotNeedsAClusterName() {
    assertThat(withoutClusterName(bucketWith(OF_PROD)).run("snapshot").err())
        .contains("CLUSTER_NAME isn't set");
  }

  @Test
  void packedObjectGetsItsFormatAndRemedy() {
    String own = bucketWith(OF_PROD);
    String address = "s3://" + own + "/raft.snap.bz2";
    s3().putObject(
            request -> request.bucket(own).key("raft.snap.bz2"), RequestBody.fromString("BZh9"));

    assertThat(withoutClusterName(own).run("verify", address).err())
        .containsSubsequence(address, "It is a bzip2 file", "bzip2 -d");
  }

  @Test
  void bucketWithTwoClustersNeedsANameOrAKey() {
    CommandRunner cli =
        withoutClusterName(
            bucketWith(OF_PROD, OF_TEST, "vault backup/raft.snap", "logs/today.txt"));

    Result unclear = cli.run("usage", "--without-keys");

    assertThat(unclear.exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(unclear.err()).contains("CLUSTER_NAME isn't set", "prod, test");
    assertThat(cli.run("usage", "--without-keys", OF_PROD).exitCode())
        .as("names its cluster")
        .isZero();
  }

  @Test
  void mistypedClusterNameGetsTheNamesInTheBucket() {
    Map<String, String> mistyped =
        Map.of("SNAPSHOT_BUCKET", bucketWith(OF_PROD, OF_TEST), "CLUSTER_NAME", "prd");

    assertThat(new CommandRunner(mistyped).run("list").err()).contains("prod, test");
  }

  /** Creates a bucket with a snapshot at each key, and returns its name. */
  private static String bucketWith(String... keys) {
    String own = "cli-" + UUID.randomUUID();
    LocalAws.shared().createBucket(own);
    for (String key : keys) {
      s3().putObject(request -> request.bucket(own).key(key), Path.of(VAULT));
    }
    return own;
  }

  private static CommandRunner withoutClusterName(String own) {
    return new CommandRunner(Map.of("SNAPSHOT_BUCKET", own));
  }

  private static Map<String, String> environment(String cluster) {
    return Map.of("SNAPSHOT_BUCKET", bucket, "CLUSTER_NAME", cluster);
  }

  private static void flipBit(String key) {
    byte[] bytes = s3().getObjectAsBytes(request -> request.bucket(bucket).key(key)).asByteArray();
    bytes[bytes.length / 2] ^= 1;
    s3().putObject(request -> request.bucket(bucket).key(key), RequestBody.fromBytes(bytes));
  }

  private static JsonObject json(Result result) {
    return JsonParser.parseString(result.out()).getAsJsonObject();
  }

  private static S3Client s3() {
    return LocalAws.shared().s3();
  }
}
