package vaultsnapshot.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static vaultsnapshot.cli.ClusterWithKms.succeed;
import static vaultsnapshot.support.fakes.OtherToolsFiles.dated;

import com.google.gson.JsonArray;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.cli.CommandLineProcess.Result;
import vaultsnapshot.cli.recover.Buckets;
import vaultsnapshot.cli.terminal.ExitCode;
import vaultsnapshot.core.catalog.SnapshotName;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.plan.SnapshotWarning;
import vaultsnapshot.recovery.snapshot.CraftedSnapshot;
import vaultsnapshot.recovery.snapshot.ForgedSnapshot;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.OpenableSnapshots;
import vaultsnapshot.support.keys.CopySeal;
import vaultsnapshot.support.servers.BaoApi;
import vaultsnapshot.support.servers.BaoSetup;
import vaultsnapshot.support.servers.KvStore;
import vaultsnapshot.support.servers.LocalAws;
import vaultsnapshot.support.servers.LocalCluster;
import vaultsnapshot.support.servers.Product;

/** Each command checks its snapshot, wherever that is stored. Both clusters unseal with KMS. */
@Tag("vault")
final class SnapshotChecksIT {
  private static final String ALICE = "identity/entity/name/alice";
  private static final String OTHER_KEY = "a different seal key";
  private static final String UNTIED = "nothing shows that the snapshot is this cluster's";
  private static final String INDEX_DROPS = "has the Raft index";

  @TempDir private static Path folder;
  @AutoClose private static LocalCluster production;
  private static Path old;
  private static Path genuine;
  private static Path withoutId;

  /** Has another KMS key and makes alice an administrator, but claims production's ID. */
  private static Path ofStaging;

  private final Map<String, String> bucket = Buckets.newBucket("prod");
  private int uploads;

  enum Source {
    FILE,
    BUCKET,
    HISTORY
  }

  @BeforeAll
  static void start() throws IOException {
    production = LocalCluster.start(Product.VAULT, 1, "checks-production");
    fill(production, "reader");
    old = production.admin().snapshot(newFile());
    fill(production, "writer");
    genuine = production.admin().snapshot(newFile());
    fill(production, "nothing");
    withoutId =
        Files.write(
            newFile(), new CraftedSnapshot(open(genuine)).without(OpenSnapshot.CLUSTER).archive());
    try (LocalCluster staging = LocalCluster.start(Product.VAULT, 1, "checks-staging")) {
      fill(staging, "admin");
      ofStaging =
          Files.write(
              newFile(),
              new CraftedSnapshot(open(staging.admin().snapshot(newFile())))
                  .with(OpenSnapshot.CLUSTER, open(genuine).cluster().orElseThrow())
                  .archive());
    }
  }

  static Stream<Arguments> commandsAndSources() {
    return Stream.of(
            "kv get kv/db --snapshot %s",
            "kv list --snapshot %s",
            "usage %s",
            "diff %s",
            "open %s -- true",
            "verify %s --decrypt",
            "spare-key %s --spare-key %s",
            "recover kv/db --overwrite --dry-run --snapshot %s",
            "recover kv/ --whole --overwrite --dry-run --snapshot %s",
            "undo %s --dry-run",
            "restore %s --dry-run")
        .flatMap(command -> Stream.of(Source.values()).map(source -> Arguments.of(command, source)))
        // spare-key has no --history.
        .filter(each ->
            !(each.get()[0].toString().startsWith("spare-key") && each.get()[1] == Source.HISTORY));
  }

  @ParameterizedTest
  @MethodSource("commandsAndSources")
  void missingClusterIdIsNoticed(String command, Source source) {
    Result result = run(command.formatted(store(source, withoutId), newFile()));

    if (command.startsWith("undo")) {
      assertThat(result.exitCode()).isEqualTo(ExitCode.FAILED);
      assertThat(result.err()).contains("comes from another cluster");
    } else {
      assertThat(succeed(result).err()).containsOnlyOnce("has no cluster ID");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"kv get kv/db", "usage newest", "diff newest"})
  void readingWarnsOnlyOfAnotherKmsKey(String command) {
    store(Source.BUCKET, genuine);
    assertThat(succeed(run(command)).err()).doesNotContain("seal key", "Warning");
    store(Source.BUCKET, ofStaging);

    Result result = succeed(run(command));

    assertThat(result.err()).containsOnlyOnce(OTHER_KEY);
    assertThat(result.out()).doesNotContain(OTHER_KEY);
  }

  @Test
  void restoreTestWarnsAndKeepsItsLastLine() {
    String newest = store(Source.HISTORY, genuine, ofStaging);

    assertThat(succeed(run("open --record " + newest + " -- true")).err().strip())
        .contains(OTHER_KEY)
        .endsWith("result=passed");
  }

  @Test
  void accessFromAnUntiedFileWarns() {
    Result plan = run("recover " + ALICE + " --overwrite --dry-run --json --snapshot " + ofStaging);

    assertThat(JsonPlan.of(plan, ExitCode.SUCCESS).notices())
        .contains(SnapshotWarning.MAY_BE_OTHER_CLUSTER.note());
    assertThat(plan.err()).containsOnlyOnce(UNTIED);
  }

  @Test
  void loneSnapshotInAHistoryIsUntied() {
    assertThat(
            run("recover "
                    + ALICE
                    + " --overwrite --dry-run --snapshot "
                    + store(Source.HISTORY, ofStaging))
                .err())
        .contains(UNTIED);
  }

  @Test
  void warningShowsNoEmptyPlanForAMissingPath() {
    Result absent = run("recover kv/gone --dry-run --snapshot " + withoutId);

    assertThat(absent.err()).contains("has no cluster ID");
    assertThat(absent.out()).doesNotContain("Plan:");
  }

  @Test
  void ordinaryRunsGetNoWarning() {
    for (String arguments :
        List.of(
            ALICE + " --snapshot " + store(Source.BUCKET, old, genuine),
            ALICE + " --snapshot " + store(Source.HISTORY, old, genuine),
            ALICE + " --exact --snapshot " + genuine,
            "kv/db --snapshot " + genuine)) {
      Result plan = succeed(run("recover --overwrite --dry-run " + arguments));

      assertThat(plan.out() + plan.err())
          .as(arguments)
          .contains("1 to update")
          .doesNotContain(UNTIED, "seal key");
    }
  }

  @Test
  void terminalShowsAWarningOnce() {
    TestCommandLine cli = TestCommandLine.compact(new CommandRunner(variables()).variables());

    cli.run(List.of("q"), "recover", ALICE, "--snapshot", ofStaging.toString());

    assertThat(cli.out() + cli.err()).containsOnlyOnce(UNTIED);
  }

  @ParameterizedTest
  @ValueSource(strings = {"recover kv/db --overwrite --snapshot", "undo"})
  void warningTravelsInASavedPlan(String command) throws IOException {
    // Writing the old snapshot again gives its archive the current time.
    Path replayed = Files.write(newFile(), new CraftedSnapshot(open(old)).archive());
    Path saved = newFile();
    String apply = command.split(" ", -1)[0] + " --dry-run --plan " + saved;

    succeed(
        run("%s %s --out %s".formatted(command, store(Source.HISTORY, genuine, replayed), saved)));

    JsonPlan plan = JsonPlan.parse(Files.readString(saved));
    assertThat(plan.notices()).anyMatch(note -> note.is(SnapshotWarning.RAFT_INDEX_DROPS));
    assertThat(succeed(run("show " + saved)).out()).contains(INDEX_DROPS);
    assertThat(succeed(run(apply)).out()).contains(INDEX_DROPS);

    // Earlier releases saved no such warning.
    plan.json().add("notices", new JsonArray());
    Files.writeString(saved, plan.json().toString());
    assertThat(succeed(run(apply + history())).out()).contains(INDEX_DROPS);
  }

  @ParameterizedTest
  @ValueSource(strings = {"recover kv/db --overwrite --snapshot", "undo"})
  void tierWithOtherNodesWarnsInASavedPlan(String command) throws IOException {
    String warning = "daily/a.snap has none of the nodes of manual.snap";
    byte[] earlier =
        dated(
            new CraftedSnapshot(open(ofStaging)).withRaftIndex(1).archive(),
            Instant.now().minus(Duration.ofDays(9)));
    Buckets.put(bucket, "cron/manual.snap", Files.write(newFile(), earlier));
    Buckets.put(bucket, "cron/daily/a.snap", genuine);
    Path saved = newFile();
    String apply = command.split(" ", -1)[0] + " --dry-run --plan " + saved;

    assertThat(succeed(run(command + " newest --out " + saved + history())).err())
        .containsOnlyOnce(warning);

    assertThat(succeed(run("show " + saved)).out()).contains(warning);
    assertThat(succeed(run(apply)).out()).contains(warning);
  }

  @Test
  void tierWithAFailedBackupStopsARestore() throws IOException {
    Buckets.put(bucket, "cron/20270102T010000Z/vault.snap", genuine);
    Buckets.put(
        bucket,
        "cron/20270102T020000Z/vault.snap",
        Files.writeString(newFile(), "{\"errors\":[]}"));

    Result refused = run("restore newest --dry-run" + history());

    assertThat(refused.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(refused.err()).contains("may be a better match: 20270102T020000Z/vault.snap");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void tierCopyOfATruncatedLatestHasItsKmsKeyChecked(boolean isOwn) throws IOException {
    byte[] earlier = dated(Files.readAllBytes(old), Instant.now().minus(Duration.ofDays(1)));
    // A lower index would get the tier skipped.
    byte[] whole =
        new CraftedSnapshot(open(isOwn ? genuine : ofStaging)).withRaftIndex(1_000_000).archive();
    Buckets.put(bucket, "cron/daily/1.snap", Files.write(newFile(), earlier));
    Buckets.put(bucket, "cron/daily/2.snap", Files.write(newFile(), whole));
    Buckets.put(bucket, "cron/latest.snap", Files.write(newFile(), Arrays.copyOf(whole, 5_000)));

    Result plan = succeed(run("recover kv/db --overwrite --dry-run" + history()));

    assertThat(plan.err() + plan.out()).contains("daily/2.snap", "1 to update");
    if (isOwn) {
      assertThat(plan.err()).doesNotContain("seal key", "Warning");
    } else {
      assertThat(plan.err()).contains(OTHER_KEY, "daily/1.snap");
    }
  }

  @Test
  void tierCopyDoesNotDisturbASavedPlanOfLatest() throws IOException {
    Buckets.put(bucket, "cron/daily/1.snap", genuine);
    Buckets.put(bucket, "cron/latest.snap", genuine);
    Path saved = newFile();
    succeed(run("recover kv/db --overwrite --out " + saved + history()));
    assertThat(Files.readString(saved)).contains("cron/latest.snap").doesNotContain("daily/");

    try {
      succeed(run("recover --yes --plan " + saved + history()));

      assertThat(new KvStore(production.admin(), "kv").read("db"))
          .contains(Map.of("role", "writer"));
    } finally {
      fill(production, "nothing");
    }
  }

  @Test
  void anotherSealTypeDoesNotHideAReplayedRecord() throws IOException {
    ForgedSnapshot forged = new ForgedSnapshot(genuine);
    forged.records().putAll(new ForgedSnapshot(old).records().subMap("logical/", "logical0"));
    forged.records().put("core/seal-config", "{\"type\":\"awskms \"}".getBytes(UTF_8));

    Result refused = run("undo " + forged.writeTo(newFile()) + " --confirm 127.0.0.1");

    assertThat(refused.exitCode()).as(refused.err()).isEqualTo(ExitCode.DAMAGED);
    assertThat(new KvStore(production.admin(), "kv").read("db"))
        .contains(Map.of("role", "nothing"));
  }

  private static void fill(LocalCluster cluster, String role) {
    BaoApi admin = cluster.admin();
    if (!admin.get("sys/mounts").data().has("kv/")) {
      new BaoSetup(admin).kv("kv");
    }
    new KvStore(admin, "kv").write("db", Map.of("role", role));
    admin.post(ALICE, Json.of("policies", List.of(role)));
  }

  private static OpenSnapshot open(Path file) throws IOException {
    CopySeal.Aes kms = (CopySeal.Aes) CopySeal.kms();
    return OpenableSnapshots.sealed(Files.readAllBytes(file))
        .unseal((_, wrapped) -> kms.unwrap().apply(wrapped));
  }

  /** Stores the files in this order, and returns the arguments that select the last. */
  private String store(Source source, Path... files) {
    if (source == Source.FILE) {
      return files[0].toString();
    }
    for (Path file : files) {
      Instant time = Instant.now().minusSeconds(600 - 60L * ++uploads);
      Buckets.put(
          bucket,
          source == Source.BUCKET
              ? new SnapshotName("prod", time, Optional.empty()).key()
              : "cron/" + uploads + ".snap",
          file);
    }
    return source == Source.BUCKET ? "newest" : "newest" + history();
  }

  private String history() {
    return " --history s3://" + bucket.get("SNAPSHOT_BUCKET") + "/cron/";
  }

  private Result run(String command) {
    List<String> input =
        command.startsWith("spare-key") ? production.keys().recoveryKeys() : List.of();
    return new CommandRunner(variables()).answer(input, command.split(" "));
  }

  private Map<String, String> variables() {
    Map<String, String> all = new HashMap<>(LocalAws.shared().environment());
    all.putAll(bucket);
    all.put("PATH", Product.VAULT.program().getParent() + ":" + System.getenv("PATH"));
    all.put("VAULT_ADDR", production.vaultAddress());
    all.put("VAULT_CACERT", production.ca().writePem(newFile()).toString());
    all.put("VAULT_TOKEN", production.keys().rootToken());
    return all;
  }

  private static Path newFile() {
    return folder.resolve(UUID.randomUUID().toString());
  }
}
