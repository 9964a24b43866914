package vaultsnapshot.cli.selection;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static vaultsnapshot.support.snapshots.OtherToolsFiles.dated;
import static vaultsnapshot.support.snapshots.OtherToolsFiles.gzip;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import picocli.CommandLine;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.core.archive.Sha256;
import vaultsnapshot.core.catalog.SnapshotName;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.Contexts;
import vaultsnapshot.support.fakes.FakeBucket;
import vaultsnapshot.support.fakes.FakeKms;
import vaultsnapshot.support.fakes.RefusingPort;
import vaultsnapshot.support.snapshots.OpenableSnapshots;
import vaultsnapshot.support.snapshots.SyntheticSnapshot;

/** The rules of {@code --history}. */
final class ExternalHistoryIT extends HistoryFixture {
  @ParameterizedTest
  @EnumSource
  void timeComesFromTheArchiveInEachLayout(Storage chosen) throws IOException {
    storage = chosen;
    List<String> names =
        List.of(
            "20200101T000000Z.snap",
            "raft-snapshot-2031-01-01T18-39-22Z+0900.snap",
            "2027/01/01/vault-183923.snap",
            "bao_2019-01-01-1839.snapshot",
            "vault-2040-01-01-183921-Ab3.bak",
            "no extension");
    for (int i = 0; i < names.size(); i++) {
      // All files were copied at once, the oldest snapshot last.
      byte[] snapshot = snapshot(i + 1, 100 - i);
      store(
          names.get(i),
          names.get(i).endsWith(".bak") ? gzip(snapshot) : snapshot,
          now.minusSeconds(60 - i));
    }
    store("20200101T000000Z.json", "{}".getBytes(UTF_8), now);
    store("audit/20200101T000000Z-001.json", "{}".getBytes(UTF_8), now);

    for (int i = 0; i < names.size(); i++) {
      assertThat(run(0, "verify", ago(i + 1).toString()).out())
          .isEqualTo("good  " + history() + names.get(i) + "\n");
      assertThat(run(0, "verify", names.get(i)).out()).contains(history() + names.get(i));
    }
    assertThat(run(0, "verify", "150m").out()).contains(names.get(2));
    assertThat(run(3, "verify", "7h").err()).contains("The oldest is no extension");
    Result listed = run(0, "list");
    assertThat(listed.out()).containsSubsequence(names).contains("6 listed");
    assertThat(listed.err())
        .contains("unverified", "verify --history " + history())
        .doesNotContain("Skipped", "Ignored", "Warning");
    assertThat(run(0, "list", "--limit", "2").out()).contains("--from " + names.get(2));
    assertThat(run(0, "list", "--from", names.get(2), "--since", "250m").out())
        .contains("2 listed\n", names.get(3));
    assertThat(run(0, "verify", "--since", "150m").out().lines()).hasSize(2);
    assertThat(bucket.requests("(PUT|POST|DELETE).*")).isEmpty();
  }

  @ParameterizedTest
  @EnumSource
  void subfoldersWithLettersAndUnrelatedFilesAreLeftOut(Storage chosen) throws IOException {
    storage = chosen;
    store("a.snap", 3, 10);
    store("staging/b.snap", 1, 20);
    store("20261201T000000Z-before-restore.snap", 2, 5);
    store("a.snap.sha256", Sha256.hex(new byte[0]).getBytes(UTF_8), now);
    store("job.log.gz", gzip("Done at 12:00.".getBytes(UTF_8)), now);

    Result result = run(0, "verify");

    assertThat(result.out()).contains("a.snap");
    assertThat(result.err())
        .contains("other clusters: staging/.", "only one snapshot")
        .doesNotContain("Warning");
    assertThat(run(0, "list").err()).contains("Ignored 2 files");
  }

  @ParameterizedTest
  @EnumSource
  void twoClustersAreRefusedUnlessANameSeparatesThem(Storage chosen) throws IOException {
    storage = chosen;
    for (int hour = 1; hour <= 6; hour++) {
      store(
          "2027/" + (hour % 2 == 0 ? "prod-" : "test-") + hour + ".snap",
          hour,
          (hour % 2 == 0 ? 900 : 100) - hour);
    }

    assertThat(run(3, "verify").err())
        .contains("several clusters", "--history '" + history() + "NAME*'");
    assertThat(run(3, "diff", "--since", "1d").err()).contains("several clusters");
    assertThat(run(0, "list").err()).contains("several clusters");
    assertThat(run(0, "verify", "prod-4.snap").out()).startsWith("good");
    Result filtered = runPlain(0, List.of(), "verify", "--history", history() + "prod-*");
    assertThat(filtered.out()).contains("prod-2.snap");
    assertThat(filtered.err()).doesNotContain("Warning");
  }

  @ParameterizedTest
  @EnumSource
  void oldSnapshotWithANewTimeWarnsOnce(Storage chosen) throws IOException {
    storage = chosen;
    store("a.snap", 2, 20);
    store("b.snap", 1, 10);

    for (String argument : List.of("newest", "b.snap")) {
      assertThat(run(0, "usage", "--without-keys", argument).err())
          .containsOnlyOnce("b.snap has the Raft index 10, but the earlier a.snap already had 20");
    }
  }

  @ParameterizedTest
  @EnumSource
  void futureTimeIsSkippedButWorksByName(Storage chosen) throws IOException {
    storage = chosen;
    store("a.snap", 2, 10);
    store("future.snap", snapshot(-1, 20), ago(3));

    Result newest = run(0, "verify");

    assertThat(newest.out()).contains("a.snap");
    assertThat(newest.err()).contains("Warning: Skipped future.snap");
    assertThat(run(0, "verify", "future.snap").out()).startsWith("good");
    assertThat(run(1, "verify", "future.snap", "--max-age", "1h").out()).contains("in the future");
  }

  @ParameterizedTest
  @CsvSource({"S3, unusable", "DIRECTORY, unusable", "S3, denied", "S3, archived"})
  void unreadableFileMattersOnlyIfItMayBeTheBetterMatch(Storage chosen, String state)
      throws IOException {
    storage = chosen;
    store("old.snap", 9, 10);
    store("backup", ENCRYPTED, ago(5));
    store("new.snap", 1, 30);
    if (!state.equals("unusable")) {
      bucket.refusing(
          99,
          "GET vault/backup .*",
          403,
          state.equals("denied") ? "AccessDenied" : "InvalidObjectState");
    }

    assertThat(run(0, "list").out()).containsPattern(state + " +backup");
    assertThat(run(0, "verify", "newest").err()).doesNotContain("Warning");
    assertThat(run(0, "verify", "7h").err()).doesNotContain("Warning");
    assertThat(run(0, "verify", "330m").err()).contains("Warning: Skipped backup");
    assertThat(run(1, "verify", "--all").out()).contains("BAD   " + history() + "backup");
    // These commands select their snapshots before they connect to the cluster.
    try (RefusingPort vault = new RefusingPort()) {
      variables.putAll(
          Map.of(
              "VAULT_ADDR",
              vault.address().toString(),
              "VAULT_TOKEN",
              "unused",
              "PATH",
              System.getenv("PATH")));
      for (String command :
          List.of("restore 4h", "undo 4h", "undo 8h 4h", "open --record 4h -- true")) {
        assertThat(run(3, command.split(" ")).err())
            .as(command)
            .contains("may be a better match: backup", "\n  " + history() + "old.snap");
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  void emptyFileOnlyWarnsEvenInARestoreTest(Storage chosen) throws IOException {
    storage = chosen;
    store("a.snap", 30, 10);
    store("b.snap", new byte[0], ago(1));
    variables.put("PATH", System.getenv("PATH"));

    assertThat(run(1, "open", "--record", "--max-age", "26h", "newest", "--", "true").err())
        .contains(
            "Warning: Skipped b.snap",
            "more than --max-age allows",
            "no metric is published",
            "snapshot=" + history() + "a.snap",
            "result=failed");
  }

  @ParameterizedTest
  @EnumSource
  void truncatedSnapshotFailsWithoutAFallback(Storage chosen) throws IOException {
    storage = chosen;
    store("a.snap", 2, 10);
    store("b.snap", Arrays.copyOf(snapshot(1, 20), 5_000), ago(1));

    assertThat(run(1, "verify").out()).contains("BAD   " + history() + "b.snap", "ended early");
    assertThat(run(1, "usage").err())
        .contains("ended early", "may still be writing it", "vault-snapshot list --history ");
  }

  @Test
  void overwrittenObjectIsNotTakenForTheOneWhoseTimeWasRead() throws IOException {
    store("vault.snap", 5, 10);
    bucket.before(FakeBucket.HEAD, () -> bucket.put("vault/vault.snap", snapshot(0, 20), Map.of()));

    assertThat(run(3, "verify", "4h").err()).contains("changed while this command ran");
  }

  @Test
  void overwrittenFileIsNotTakenForTheOneWhoseTimeWasRead() throws IOException {
    storage = Storage.DIRECTORY;
    store("vault.snap", 5, 10);
    Path file = Path.of(history(), "vault.snap");
    CommandContext context = Contexts.silent(Map.of());
    new CommandLine(context.historyOption()).parseArgs("--history", history());
    context.historyOption().parse(context);

    assertThatThrownBy(
            () -> {
              SnapshotHistory history = SnapshotHistory.open(context);
              SnapshotHistory.Entry entry = history.nthNewest(0).orElseThrow();
              Files.write(file, snapshot(0, 20));
              history.snapshotOf(entry);
            })
        .hasMessageContaining("changed while this command ran");
  }

  @ParameterizedTest
  @EnumSource
  void verifyReportsAgeTimeAndASecondGzipLayer(Storage chosen) throws IOException {
    storage = chosen;
    byte[] stored = gzip(snapshot(25, 10));
    store("a.snap", stored, ago(25));
    store("b.snap", 50, 5);

    assertThat(run(0, "verify", "--all", "--max-age", "26h").err())
        .containsOnlyOnce("needs it unpacked");
    assertThat(run(1, "verify", "--max-age", "24h").out()).startsWith("OLD ");
    assertThat(run(1, "verify", "--max-age", "1d", "--json").out())
        .contains("\"time\": \"" + ago(25), Sha256.hex(stored), "\"passed\": false");
    assertThat(runPlain(0, List.of(), "verify", history() + "a.snap").out()).startsWith("good");
    run(2, "verify", "--max-age", "26");
  }

  @Test
  void optionOverridesVariablesButNotTheClusterOption() throws IOException {
    store("a.snap", 1, 10);
    variables.putAll(
        Map.of("SNAPSHOT_BUCKET", "other", "CLUSTER_NAME", "other", "SNAPSHOT_PREFIX", "other"));

    assertThat(run(0, "verify").out()).contains(history() + "a.snap");
    assertThat(run(2, "list", "--cluster", "prod").err()).contains("can't be combined");
    for (String command : List.of("snapshot", "backup", "status", "check", "spare-key")) {
      assertThat(run(2, command).err()).contains("--history");
    }
  }

  @Test
  void wrongLocationIsExplained() throws IOException {
    store("prodvault-1.bak", 1, 10);

    assertThat(runPlain(3, List.of(), "verify", "--history", history() + "prod").err())
        .contains("end it with *");
    assertThat(runPlain(0, List.of(), "verify", "--history", history() + "prod*").out())
        .startsWith("good");
    assertThat(
            runPlain(2, List.of(), "list", "--history", folder.resolve("absent").toString()).err())
        .contains("doesn't exist");
    assertThat(run(2, "verify", "typo.snap").err()).contains("list --history " + history());
  }

  @ParameterizedTest
  @EnumSource
  void otherKmsKeyIsReportedAndOnlyS3CanConfirmOne(Storage chosen) throws IOException {
    storage = chosen;
    byte[] own = OpenableSnapshots.read("awskms.snap");
    store("a.snap", dated(own, ago(5)), ago(5));
    store("b.snap", dated(own, ago(4)), ago(4));
    try (FakeKms kms = new FakeKms("awskms-keys.json")) {
      System.setProperty("aws.endpointUrlKms", kms.environment().get("AWS_ENDPOINT_URL_KMS"));
      String same = run(0, "verify", "--decrypt").err();
      assertThat(same.contains("Check that the cluster you backed up used this seal key"))
          .isEqualTo(storage == Storage.DIRECTORY);
      assertThat(same).doesNotContain("different seal key");

      // The forgery pretends to be the oldest, which would have no earlier snapshot.
      store("forged.snap", dated(OpenableSnapshots.withOtherKmsKey(true, true), ago(9)), ago(1));
      assertThat(run(-1, "verify", "--decrypt", "8h").err())
          .contains("different seal key", "999999999999");
    }
  }

  @Test
  void searchStopsAfterAThousandSnapshots() throws Exception {
    storage = Storage.DIRECTORY;
    byte[] small = SyntheticSnapshot.small(1);
    for (int hour = 1; hour <= 1_003; hour++) {
      store(hour + ".snap", dated(small, ago(hour)), now);
    }
    CommandContext context = Contexts.silent(Map.of());
    new CommandLine(context.historyOption()).parseArgs("--history", history());
    context.historyOption().parse(context);

    OlderSnapshots older =
        OlderSnapshots.before(context, SnapshotHistory.open(context), history() + "1.snap")
            .orElseThrow();

    assertThat(older.entries()).hasSize(1_000);
    assertThat(older.firstBeyondLimit().orElseThrow().time()).isEqualTo(ago(1_002));
  }

  @Test
  void withoutTheOptionEachEmptyAnswerCountsTheOtherSnapshots() throws IOException {
    byte[] snapshot = OpenableSnapshots.read("snapshot.snap");
    for (int hour = 1; hour <= 2; hour++) {
      store(SnapshotName.formatTime(ago(hour)) + ".snap", snapshot, ago(hour));
      store("raft-" + hour + ".snap", snapshot, ago(hour + 5));
    }
    variables.putAll(Map.of("SNAPSHOT_BUCKET", "backups", "CLUSTER_NAME", "vault"));

    for (String command :
        List.of(
            "list",
            "diff --since 1d",
            "diff --since 1m",
            "diff 2h 1h",
            "verify 3h",
            "kv get secret/none",
            "kv list secret/none")) {
      assertThat(runPlain(-1, OpenableSnapshots.shares(), command.split(" ")).err())
          .as(command)
          .containsOnlyOnce("s3://backups/vault/ also has 2 snapshots from another tool")
          .contains("vault-snapshot " + command + " --history s3://backups/vault/\n");
    }
    Path options = Files.writeString(folder.resolve("options"), "--region=us-east-1\n");
    assertThat(runPlain(-1, List.of(), "list", "@" + options).err())
        .contains("vault-snapshot list --history s3://backups/vault/ --region us-east-1\n");
    assertThat(runPlain(0, List.of(), "usage", "--without-keys").err())
        .doesNotContain("another tool");
    assertThat(bucket.requests(".* vault/raft.*")).isEmpty();
  }

  @Test
  void withoutTheOptionNewestWarnsAboutNewerSnapshotsOfAnotherTool() throws IOException {
    String own = SnapshotName.formatTime(ago(5)) + ".snap";
    store(own, 5, 10);
    store("raft.snap", 1, 20);
    variables.putAll(Map.of("SNAPSHOT_BUCKET", "backups", "PATH", System.getenv("PATH")));

    assertThat(
            runPlain(
                    1,
                    List.of(),
                    "open",
                    "--max-age",
                    "2h",
                    "--cluster",
                    "vault",
                    "newest",
                    "--region=eu-west-1",
                    "--",
                    "true")
                .err())
        .contains(
            "Warning: Using vault/" + own + ", but another tool stored 1 snapshot",
            "vault-snapshot open --max-age 2h newest --history s3://backups/vault/ --region eu-west-1 -- true\n",
            "more than --max-age allows");
  }

  @Test
  void withoutOwnSnapshotsTheClustersFolderIsSuggestedFirst() {
    for (int i = 0; i < 1_100; i++) {
      bucket.put("agent/dev/raft-" + i + ".snap", new byte[1], Map.of());
    }
    bucket.put("agent/prod/2027/01/raft.snap", new byte[1], Map.of());
    variables.putAll(Map.of("SNAPSHOT_BUCKET", "backups", "CLUSTER_NAME", "prod"));

    assertThat(runPlain(3, List.of(), "verify").err())
        .contains(
            "run:\n  vault-snapshot verify --history s3://backups/agent/prod/\n  vault-snapshot verify --history s3://backups/agent/dev/\n");
  }
}
