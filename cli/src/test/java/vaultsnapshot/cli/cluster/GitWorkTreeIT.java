package vaultsnapshot.cli.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.support.commands.PrintedCommand;
import vaultsnapshot.support.commands.TestCommandLine;
import vaultsnapshot.support.operator.OperatedCluster;

/** Git must neither commit the backup of a restore or a pause, nor delete its only copy. */
final class GitWorkTreeIT {
  @AutoClose private static OperatedCluster vault;
  private static String snapshot;

  @TempDir private Path repository;
  @TempDir private Path stateHome;

  @BeforeAll
  static void start() {
    vault = new OperatedCluster(1);
    vault.enable("secret", "kv2");
    vault.enable("auth/userpass", "userpass");
    vault.write("auth/userpass/users/ann", "{'password':'secret'}");
    snapshot = vault.snapshot();
  }

  @BeforeEach
  void createRepository() throws Exception {
    git("init");
    vault.delete("auth/userpass/users/ann");
  }

  @ParameterizedTest
  @ValueSource(strings = {"restore", "recover auth/userpass/users/ann --snapshot"})
  void backupSurvivesAnyCleaning(String command) throws Exception {
    vault.putSecret("app", command);

    run(command, snapshot);

    assertThat(git("add", "--all", "--verbose")).isEmpty();
    git("clean", "-fdx");
    vault.putSecret("app", "later");
    run("restore", backupIn(stateHome).toString());
    assertThat(vault.getSecret("app")).isEqualTo(command);
  }

  @Test
  void backupIsKeptInAHomeThatIsAWorkTreeToo() throws Exception {
    git("init", stateHome.toString());

    run("restore", snapshot);

    git("clean", "-fdx");
    assertThat(backupIn(stateHome)).isNotEmptyFile();
    assertThat(git("-C", stateHome.toString(), "add", "--all", "--verbose"))
        .doesNotContain(".snap");
  }

  @Test
  void backupNeedsNoStateDirectory() throws Exception {
    Files.createFile(stateHome.resolve("vault-snapshot"));

    String output = run("restore", snapshot);

    git("clean", "-fd");
    assertThat(PrintedCommand.backupIn(output)).contains(backupIn(repository).toString());
  }

  private String run(String command, String file) throws IOException {
    Map<String, String> variables = new HashMap<>(vault.variables());
    variables.put("XDG_STATE_HOME", stateHome.toString());
    String[] words =
        Stream.concat(Stream.of(command.split(" ")), Stream.of(file, "--confirm=127.0.0.1"))
            .toArray(String[]::new);
    List<String> input = Stream.concat(vault.keys().stream(), Stream.of("yes")).toList();
    return new TestCommandLine(variables)
        .in(Files.createDirectories(repository.resolve("terraform")))
        .answer(input, words)
        .assertExitCode(0)
        .output();
  }

  private static Path backupIn(Path directory) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      return files
          .filter(file -> file.toString().endsWith("-before-restore.snap"))
          .findFirst()
          .orElseThrow();
    }
  }

  private String git(String... arguments) throws IOException, InterruptedException {
    ProcessBuilder command =
        new ProcessBuilder(Stream.concat(Stream.of("git"), Stream.of(arguments)).toList());
    // In a Git hook, these variables would lead to the project's own repository.
    command.environment().keySet().removeIf(name -> name.startsWith("GIT_"));
    Process git = command.directory(repository.toFile()).redirectErrorStream(true).start();
    String output = new String(git.getInputStream().readAllBytes(), UTF_8);
    assertThat(git.waitFor()).as(output).isZero();
    return output;
  }
}
