package vaultsnapshot.cli.typos;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.CommandRunner;
import vaultsnapshot.support.commands.PrintedCommand;

/** The mistyped words that only a cluster, a snapshot or a bucket can tell from valid ones. */
@Tag("both-products-weekly")
final class StrayArgumentsIT {
  private static final String KEY = "production/20261122T130000Z.snap";

  @AutoClose private static ManualCluster cluster;

  @BeforeAll
  static void start() {
    cluster = new ManualCluster();
  }

  @BeforeEach
  void damageAgain() {
    cluster.putSecrets("current");
  }

  private static List<String> words(String line) {
    return Stream.of(line.split(" "))
        .map(word -> word.replace("FILE", cluster.snapshotFile).replace("BUCKET", cluster.bucket()))
        .toList();
  }

  private static Result recover(String arguments, String... answers) {
    return cluster.run(words("recover --yes " + arguments), answers);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          --overwrite secret/app/db --snapshot 2026-11-22 13:30              | 13:30
          --overwrite secret/app/db --snapshot 2026-11-22 13:30:00 UTC       | 13:30:00
          --overwrite secret/app/db --snapshot 2026-11-22T14:30 +01:00       | +01:00
          --overwrite secret/app/db --snapshot 2026-11-22T14:30 CET          | CET
          --overwrite secret/app/db --snapshot 2026-11-22T14:30 Europe/Paris | Europe/Paris
          --overwrite secret/app/db 2026-11-22T13:30Z                        | 2026-11-22T13:30Z
          --overwrite secret/app/db 2026-11-22 13:30                         | 13:30
          --overwrite secret/app/db FILE                                     | .snap
          --overwrite secret/app/db production/20261122T130000Z.snap         | production/
          --overwrite secret/app/db s3://BUCKET/production/20261122T130000Z.snap | s3://
          --overwrite secret/ app/db --snapshot FILE                         | app/db
          --overwrite secret/app/ db --snapshot FILE                         | 'db'
          """)
  void nothingIsWrittenAndTheSuggestionRecoversTheRightValue(String typed, String word) {
    String error = recover(typed).assertExitCode(2).err();

    assertThat(error).contains(word);
    assertThat(cluster.readSecrets()).containsExactly("current");
    cluster.run(PrintedCommand.allIn(error).getFirst().arguments()).assertExitCode(0);
    assertThat(cluster.vault.getSecret("app/db")).isEqualTo("right");
    assertThat(cluster.vault.getSecret("app/a")).isEqualTo("current");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          secret/app/ --overwrite false                               | --overwrite=false
          secret/app/ --overwrite –dry-run                            | --overwrite --dry-run
          secret/app/ --overwrite -- dry-run                          | --overwrite --dry-run
          secret/app/ --overwrite please                              | --overwrite --dry-run
          secret/app/ --overwrite --exclude secret/app/a secret/app/b | --exclude secret/app/b
          secret/app/a secret/old db --overwrite --snapshot FILE      | secret/app/a 'secret/old db'
          secret/app/db –secret/app/a --overwrite                     | –secret/app/a
          secret/app/db before-upgrade --overwrite                    | put --snapshot before it
          auth/retired/ role/web --snapshot FILE --confirm 127.0.0.1  | auth/retired/role/web
          auth/approle/ role/web --snapshot FILE                      | auth/approle/role/web
          secret/app/ --overwrite --snapshot 2026-11-23T01:30 PM      | with 24 hours
          """)
  void otherLeftoverWordsAreRefusedToo(String typed, String advice) {
    assertThat(recover(typed).assertExitCode(2).err()).contains(advice);

    assertThat(cluster.readSecrets()).containsExactly("current");
    assertThat(cluster.vault.has("auth/approle/role/other")).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"approle, auth/approle/", "Secret, secret/"})
  void refusedPathAloneShowsSimilarOnes(String typed, String similar) {
    assertThat(recover("--overwrite --snapshot FILE secret/app/ " + typed).assertExitCode(2).err())
        .contains("run recover with only this path");

    assertThat(recover("--snapshot FILE " + typed).assertExitCode(3).output()).contains(similar);
    assertThat(cluster.readSecrets()).containsExactly("current");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "--snapshot 2026-11-22 13:30",
        "2026-11-22T13:30Z",
        "--overwrite false",
        "--snapshot 0:00 UTC",
        "FILE"
      })
  void plainMistakeIsRefusedWithoutKeys(String mistake) {
    String[] words = words("recover secret/app/db " + mistake).toArray(String[]::new);

    assertThat(cluster.runnerWith(Map.of()).run(words).assertExitCode(2).err())
        .contains("You probably meant");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "secret --snapshot FILE",
        "backups secret --snapshot FILE",
        "secret/app/db backups/vault.snap --snapshot FILE",
        "--snapshot 2026-11-22T13:30 secret/app/db backups",
        "secret/app/ --exclude secret/app/a secret/payments/db --snapshot FILE",
        "secret/app/db --dry-run=false --snapshot FILE"
      })
  void validLineStillRecovers(String typed) {
    recover("--overwrite " + typed).assertExitCode(0);

    assertThat(cluster.vault.getSecret("app/db")).isEqualTo("right");
  }

  @ParameterizedTest
  @ValueSource(strings = {"secret/missing", "gone/", "gone/key"})
  void missingPathLeavesAPartialRecovery(String missing) {
    recover("--overwrite --snapshot FILE secret/app/ " + missing).assertExitCode(3);

    assertThat(cluster.vault.getSecret("app/db")).isEqualTo("right");
  }

  @ParameterizedTest
  @ValueSource(strings = {"cubbyhole/x", "sys/audit/", "sys/raw/x"})
  void refusedPathIsNotTakenForTheStartOfTheNext(String refused) {
    recover("--dry-run --snapshot FILE " + refused + " gone/key").assertExitCode(3);
  }

  @Test
  void mountThatOnlyTheClusterHasLeavesAPartialRecovery() {
    cluster.vault.enable("newer", "kv1");

    recover("--overwrite --snapshot FILE secret/app/db newer").assertExitCode(3);

    assertThat(cluster.vault.getSecret("app/db")).isEqualTo("right");
  }

  @Test
  void mountOfAnOlderSnapshotIsFoundWithTheUsualQuestions() {
    List<String> words = words("recover --overwrite secret/app/db retired");

    Result result = cluster.run(words, "yes", "yes", "yes", "127.0.0.1");

    result.assertExitCode(0);
    assertThat(cluster.vault.getSecret("app/db")).isEqualTo("wrong");
    assertThat(cluster.vault.read("retired/key", "value")).isEqualTo("right");
    cluster.vault.delete("sys/mounts/retired");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"--all before-upgrade", "--all missing.snap", "--since 2026-12-01 " + KEY})
  void snapshotThatVerifyWouldIgnoreIsRefused(String typed) {
    assertThat(cluster.run(words("verify " + typed)).assertExitCode(2).err())
        .contains("has no effect");
  }

  @ParameterizedTest
  @ValueSource(strings = {"FILE", "newest", KEY, "s3://BUCKET/" + KEY})
  void snapshotThatVerifyReadsIsAccepted(String snapshot) {
    Result result = cluster.run(words("verify --all " + snapshot));

    assertThat(result.out()).as(result.err()).contains(".snap");
  }

  @ParameterizedTest
  @ValueSource(strings = {KEY, "s3://BUCKET/" + KEY})
  void snapshotThatNamesTheClusterToVerifyMustBeInThePeriod(String typed) {
    CommandRunner runner = cluster.runnerWith(Map.of("CLUSTER_NAME", ""));
    String snapshot = words(typed).getFirst();

    assertThat(runner.run("verify", snapshot, "--since", "2026-12-20").assertExitCode(2).err())
        .contains("has no effect", "vault-snapshot verify " + snapshot + "\n");

    assertThat(runner.run("verify", snapshot).out()).contains(KEY);
    assertThat(runner.run("verify", snapshot, "--since", "2026-11-22").out())
        .contains(KEY, "20261224T");
  }

  @Test
  void bareTimeGetsTheNoteOnLocalTime() {
    Map<String, String> variables = cluster.runnerWith(Map.of("TZ", "Asia/Tokyo")).variables();
    CommandRunner runner =
        new CommandRunner(variables, InstantSource.fixed(Instant.parse("2026-12-24T20:00:00Z")));

    Result bare = runner.answer(cluster.vault.keys(), "diff", "13:30", "13:50Z");

    assertThat(bare.assertExitCode(0).err())
        .contains("13:30 is interpreted as UTC", "+09:00 in your local time")
        .doesNotContain("13:50Z is interpreted");
  }
}
