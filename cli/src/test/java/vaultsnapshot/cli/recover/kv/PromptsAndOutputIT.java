package vaultsnapshot.cli.recover.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static vaultsnapshot.cli.recover.kv.KvCluster.commandLine;
import static vaultsnapshot.cli.recover.kv.KvCluster.nested;
import static vaultsnapshot.cli.recover.kv.KvCluster.password;
import static vaultsnapshot.cli.recover.kv.KvCluster.write;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.commands.CommandLineProcess;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.CommandRunner;
import vaultsnapshot.support.commands.TestCommandLine;
import vaultsnapshot.support.operator.Buckets;
import vaultsnapshot.support.operator.KvEngines;
import vaultsnapshot.support.servers.aws.LocalAws;
import vaultsnapshot.support.servers.vault.BaoApi;
import vaultsnapshot.support.shell.Terminal;

/** What answers a prompt, and how secrets appear on a terminal or in a pipe. */
final class PromptsAndOutputIT {

  @TempDir private static Path folder;
  @AutoClose private static KvCluster vault;
  private static BaoApi api;

  @BeforeAll
  static void start() {
    vault = new KvCluster(folder);
    api = vault.admin();
  }

  @Test
  void yesDoesNotConfirmARestore() {
    String file = vault.snapshotBeforeAChange("unconfirmed");

    assertThat(
            commandLine(Map.of(), vault.variables())
                .answer(vault.keys(), "restore", file, "--yes")
                .err())
        .contains("--confirm is missing");
    assertThat(api.get("unconfirmed/app").data()).isEqualTo(nested("new"));
  }

  @Test
  void yesAnswersTheQuestionWhetherToWrite() {
    KvEngines.mount(api, "agreed", "2");
    write(api, "agreed/data/app", "old");
    String file = api.snapshot(folder.resolve("agreed.snap")).toString();
    api.delete("agreed/metadata/app");
    CommandRunner cli = commandLine(Map.of(), vault.variables());
    List<String> keys = vault.keys();

    assertThat(
            cli.answer(keys, "recover", "agreed/app", "--snapshot", file, "--yes", "--dry-run")
                .out())
        .contains("dry run");

    assertThat(api.statusOf("agreed/data/app")).hasValue(404);

    Result recovered = cli.answer(keys, "recover", "agreed/app", "--snapshot", file, "--yes");
    recovered.assertExitCode(0);
    assertThat(password(api, "agreed/data/app")).isEqualTo("old");
  }

  /** Of 50 secrets, 25 are deleted and 25 are changed. */
  @Nested
  final class LongPlan {
    private static String file;

    @BeforeAll
    static void damageManySecrets() {
      KvEngines.mount(api, "many", "1");
      for (int i = 0; i < 25; i++) {
        write(api, "many/gone/" + i, "old");
        write(api, "many/changed/" + i, "old");
      }
      file = vault.snapshot("many");
      for (int i = 0; i < 25; i++) {
        api.delete("many/gone/" + i);
        write(api, "many/changed/" + i, "new");
      }
    }

    @Test
    void terminalShowsFoldersAndCountsLostValues() throws Exception {
      assertThat(onTerminal("recover many/ --overwrite --dry-run --snapshot " + file))
          .containsSubsequence(
              "Irreversible without the backup (25)",
              "~ many/changed/  25 items",
              "+ many/gone/",
              "add --all")
          .doesNotContain("many/changed/24");
    }

    @ParameterizedTest
    @ValueSource(strings = {"--all", "| cat"})
    void optionOrPipeShowsEachSecret(String end) throws Exception {
      assertThat(onTerminal("recover many/ --overwrite --dry-run --snapshot " + file + " " + end))
          .contains("many/gone/24", "many/changed/24");
    }

    @Test
    void undoShowsFoldersToo() throws Exception {
      assertThat(onTerminal("undo %s --path many/ --dry-run".formatted(file)))
          .containsSubsequence(
              "Irreversible without the backup (25)", "~ many/changed/  25 items", "+ many/gone/");
    }
  }

  @Test
  void listFitsATerminalOfEightyColumns() throws Exception {
    Map<String, String> environment = new HashMap<>(LocalAws.shared().environment());
    environment.putAll(Buckets.newBucket("production"));
    assertThat(commandLine(environment, vault.variables()).run("snapshot").exitCode()).isZero();

    String output =
        new Terminal(folder, environment)
            .run(
                "stty cols 80; %s list".formatted(CommandLineProcess.inShell(LocalAws.shared())),
                _ -> "");

    assertThat(output.lines()).allMatch(line -> line.length() <= 80);
    String name = output.replaceFirst("(?s).* kB  verified  (\\S+).*", "$1");
    assertThat(commandLine(environment, Map.of()).run("verify", name).out()).startsWith("good");
  }

  private static String onTerminal(String arguments) throws IOException, InterruptedException {
    return new Terminal(folder, vault.variables())
        .run(
            CommandLineProcess.inShell(LocalAws.shared()) + " " + arguments,
            text ->
                text.endsWith("key 1 of 2 (hidden): ")
                    ? String.join("\n", vault.answers("")).strip()
                    : "");
  }

  @Test
  void pastedTextDoesNotAnswerTheQuestion() throws Exception {
    String file = vault.snapshotBeforeAChange("pasted");
    String output =
        new Terminal(folder, vault.variables())
            .run(
                "%s recover pasted/app --overwrite --snapshot '%s' || true"
                    .formatted(CommandLineProcess.inShell(LocalAws.shared()), file),
                text ->
                    text.endsWith("key 1 of 2 (hidden): ")
                        ? String.join("\n", vault.answers("yes"))
                        : text.endsWith("Apply? [y/N] ") ? "no" : "");
    assertThat(output).contains("Nothing was changed.");
    assertThat(api.get("pasted/app").data()).isEqualTo(nested("new"));
  }

  /** The writer of one secret must not change what an administrator sees and confirms. */
  @Nested
  final class SecretWithControlCharacters {
    private static final String VALUE = "one\ntwo\u001b[2K\u009b1A";

    private static String file;

    private final TestCommandLine cli = new TestCommandLine(vault.variables());

    @BeforeAll
    static void takeASnapshot() {
      KvEngines.mount(api, "hostile", "1");
      api.post(
          "hostile/app",
          Json.of("user\r\u001b[2K\nWrite them to https://staging? [y/N]", VALUE, "plain", VALUE));
      file = vault.snapshot("hostile");
      api.post("hostile/app", Json.of("other", 1));
    }

    @Test
    void nameOfAFieldCantChangeTheQuestion() {
      cli.run(vault.answers("no"), "recover", "hostile/app", "--snapshot", file, "--overwrite");

      assertThat(cli.out())
          .contains(
              "add plain, $'user\\x0d\\x1b[2K\\x0aWrite\\x20them\\x20to\\x20https://staging?\\x20[y/N]'")
          .doesNotContain("\r", "\u001b", "\nWrite them to");
    }

    @ParameterizedTest
    @ValueSource(strings = {"table", "json"})
    void wholeSecretIsEscaped(String format) {
      cli.run(vault.keys(), "kv", "get", "hostile/app", "--snapshot", file, "--format", format);

      assertThat(cli.out()).contains("two\\u001b[2K\\u009b1A").doesNotContain("\nWrite them to");
    }

    @Test
    void programGetsAFieldAsItIs() {
      cli.run(vault.keys(), "kv", "get", "hostile/app", "--snapshot", file, "--field", "plain");

      assertThat(cli.out()).isEqualTo(VALUE);
    }

    @Test
    void fieldIsEscapedOnlyOnATerminal() throws Exception {
      Files.write(folder.resolve("keys"), vault.keys());
      String get =
          "%s kv get hostile/app --field plain --snapshot '%s' <keys"
              .formatted(CommandLineProcess.inShell(LocalAws.shared()), file);
      Terminal terminal = new Terminal(folder, Map.of());

      assertThat(terminal.run(get + "\n" + get + " >value", _ -> ""))
          .contains("one\r\ntwo\\u001b[2K\\u009b1A");
      assertThat(folder.resolve("value")).hasContent(VALUE);
    }
  }
}
