package vaultsnapshot.cli.typos;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.JsonPlan;
import vaultsnapshot.support.commands.TestCommandLine;

/** The mistakes that the line alone shows, which are refused without a server or keys. */
final class MistypedLineTest {
  private static final Instant NOW = Instant.parse("2027-01-04T12:00:00Z");

  @TempDir private Path directory;

  /** Runs a line in which an underscore stands for an escaped space. */
  private static Result run(String line) {
    String[] words = line.replace(' ', '\0').replace('_', ' ').split("\0", -1);
    return new TestCommandLine(Map.of()).at(InstantSource.fixed(NOW)).answer(List.of(), words);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          recover a/b –dry-run                     | –dry-run   | recover a/b --dry-run
          recover a/b —snapshot=2h                 | —snapshot  | recover a/b '--snapshot=2h'
          recover a/b _--dry-run                   | --dry-run  | recover a/b --dry-run
          restore newest –dry-run                  | –dry-run   | restore newest --dry-run
          undo 2h –dry-run                         | –dry-run   | undo 2h --dry-run
          --region r kv list –json                 | –json      | kv list --region r --json
          restore newest --dry-run=                | --dry-run= | restore newest --dry-run
          recover --dry-run= a/b                   | --dry-run= | recover a/b --dry-run
          undo 2h --dry-run=                       | --dry-run= | undo 2h --dry-run
          setup --cluster-name c --dry-run=        | --dry-run= | setup --cluster-name c --dry-run
          verify -history H                        | -history   | verify --history H
          recover a/ --exclude a/x a/y a/z         | a/y        | recover a/ --exclude a/x --exclude a/y --exclude a/z
          recover --exclude=a/x a/y a/ b/c         | a/y        | recover '--exclude=a/x' --exclude a/y a/ b/c
          undo 2027-01-02 09:30                    | 09:30      | undo 2027-01-02T09:30
          undo 2027-01-04 9:30                     | 9:30       | undo 2027-01-04T09:30
          undo 2027-01-02 23:30                    | 23:30      | undo 2027-01-02T23:30
          undo 2027-01-02T09:30Z 09:45             | 09:45      | undo 2027-01-02T09:30Z 2027-01-02T09:45Z
          undo 2027-01-03T09:30 09:45              | 09:45      | undo 2027-01-03T09:30 2027-01-03T09:45Z
          undo 2027-01-01T23:50Z 00:10             | 00:10      | undo 2027-01-01T23:50Z 2027-01-02T00:10Z
          undo 2027-01-04T09:30+01:00 09:45        | 09:45      | undo 2027-01-04T09:30+01:00 2027-01-04T09:45+01:00
          undo 2027-01-04T09:30+0100 09:45Z        | 09:45Z     | undo 2027-01-04T09:30+0100 2027-01-04T09:45Z
          diff 2027-01-02 09:30                    | 09:30      | diff 2027-01-02T09:30
          diff 2027-01-02T09:30Z 09:45             | 09:45      | diff 2027-01-02T09:30Z 2027-01-02T09:45Z
          undo 2027-01-02 09:30 UTC --confirm h    | 09:30      | undo 2027-01-02T09:30Z
          undo 2027-01-02T09:30 +01:00             | +01:00     | undo 2027-01-02T09:30+01:00
          undo 00:01 23:59 --confirm h             | 23:59      | undo 00:01
          undo 2027-01-02 09:30 --confirm=h        | 09:30      | undo 2027-01-02T09:30
          undo 00:01 23:59                         | 23:59      | undo 00:01
          undo 2027-01-02 09:30 2027-01-02 09:45   | 09:30      | undo 2027-01-02T09:30 2027-01-02T09:45
          restore 2027-01-02 09:30:00 UTC          | 09:30:00   | restore 2027-01-02T09:30:00Z
          restore 2027-07-02T09:30 Europe/Berlin   | Berlin     | restore 2027-07-02T09:30+02:00
          diff --since 2027-01-02 09:30            | 09:30      | diff --since 2027-01-02T09:30
          verify --since=2027-01-02 09:30          | 09:30      | verify '--since=2027-01-02T09:30'
          verify x.snap --since 7d --history .     | x.snap     | verify x.snap --history .
          verify --all --snapshot 2h --history .   | SNAPSHOT   | verify --snapshot 2h --history .
          """)
  void refusalNamesTheWordAndTheLineThatWasMeant(String typed, String word, String meant) {
    String error = run(typed).assertExitCode(2).err();

    assertThat(error.lines().findFirst().orElseThrow()).contains(word);
    assertThat(error.lines()).contains("  vault-snapshot " + meant);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "recover --exclude a/x a/",
        "recover a/ --exclude a/x a2/y",
        "recover a/ a/y --exclude a/x",
        "recover a/ --exclude a/x --overwrite a/y",
        "recover –mount/a",
        "recover _a/b",
        "recover a/b --field –x",
        "recover a/b --dry-run=false --overwrite=",
        "undo 09:00 10:00",
        "undo 2027-01-03T23:50Z 08:00",
        "undo 2027-01-04T09:30+00:00 09:45",
        "undo 2027-01-02 2027-01-03",
        "undo 2d 09:45",
        "undo before-upgrade 09:45"
      })
  void clearLineGetsAsFarAsTheConnection(String typed) {
    assertThat(run(typed).err()).contains("VAULT_ADDR");
  }

  @ParameterizedTest
  @ValueSource(strings = {"-h", "-help", "--help", "–dry-run -h", "--dry-run= --help"})
  void helpIsStillPrinted(String options) {
    assertThat(run("restore " + options).assertExitCode(0).out()).contains("Usage:");
  }

  @ParameterizedTest
  @ValueSource(strings = {"-hunter2", "verify -hunter2", "kv -hunter2 get", "verify -Vunter2"})
  void otherLettersAfterTheHelpOptionAreRefusedButNotShown(String typed) {
    assertThat(run(typed).assertExitCode(2).output()).doesNotContain("unter2", "Usage:");
  }

  @Test
  void futureTimeIsShown() {
    assertThat(run("undo 23:59").assertExitCode(2).err()).contains("23:59 is in the future");
  }

  @Test
  void invalidEndTimeIsNotOmittedFromASuggestion() {
    assertThat(run("undo 2027-01-02T09:30Z 09:65").assertExitCode(2).err()).doesNotContain("omit");
  }

  @ParameterizedTest
  @ValueSource(strings = {"undo", "diff"})
  void invalidEndTimeNamesTheHelp(String command) {
    assertThat(run(command + " 2027-01-02T09:30Z 25:00").assertExitCode(2).err().lines())
        .contains("For help, run: vault-snapshot " + command + " --help");
  }

  /** Only a path on the command line gets its old password, even if a broader one covers it. */
  @Test
  void refusalAfterAnExclusionSaysWhereAPathBelongs() {
    String recover = "recover a/ --overwrite --old-credentials ";

    assertThat(run(recover + "--exclude a/x a/y").assertExitCode(2).err())
        .contains("put it before --exclude");
    assertThat(run(recover + "a/y --exclude a/x").err()).contains("VAULT_ADDR");
  }

  @Test
  void lineWithASecretIsNotRepeated() {
    String secretId = "0b5c2a3e-7f14-4c0d-9a61-3d2e8f7b1c90";

    assertThat(run("recover " + secretId + " –dry-run").assertExitCode(2).output())
        .contains("typographic dash")
        .doesNotContain(secretId);
  }

  @Test
  void suggestionThatWritesWithoutAskingNamesItsNamespace() {
    assertThat(run("recover a/ -y --exclude a/x a/y").err())
        .contains("  VAULT_NAMESPACE=root vault-snapshot recover a/ -y");
  }

  @Test
  void exclusionUnderALineOfThePathsFileIsRefused() throws IOException {
    Path paths = Files.writeString(directory.resolve("paths"), "- a/x\n- a/y\n");
    TestCommandLine cli = new TestCommandLine(Map.of());

    cli.answer(List.of(), "recover", "--paths", paths.toString(), "--exclude", "a/x", "a/y")
        .assertExitCode(2);

    assertThat(cli.err()).contains("--exclude a/x --exclude a/y");
  }

  @Test
  void wordsOfAnArgumentFileAreCheckedToo() throws IOException {
    Path words = Files.writeString(directory.resolve("words"), "newest --dry-run=\n");
    TestCommandLine cli = new TestCommandLine(Map.of());

    assertThat(cli.answer(List.of(), "restore", "@" + words).assertExitCode(2).err())
        .contains("restore newest --dry-run");
  }

  @Test
  void jsonDocumentHasTheRefusal() {
    Result result = run("undo 2027-01-02 09:30 --json").assertExitCode(2);

    assertThat(JsonPlan.parse(result.out()).json().get("error").toString()).contains("'09:30'");
  }
}
