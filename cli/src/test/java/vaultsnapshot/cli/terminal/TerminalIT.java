package vaultsnapshot.cli.terminal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import vaultsnapshot.support.commands.CommandLineProcess;
import vaultsnapshot.support.manual.Page;
import vaultsnapshot.support.servers.Waiting;
import vaultsnapshot.support.servers.aws.LocalAws;
import vaultsnapshot.support.shell.Terminal;
import vaultsnapshot.support.snapshots.OpenableSnapshots;

/** Runs the packaged command line on a terminal, as people do. */
final class TerminalIT {
  private static final List<String> KEYS = OpenableSnapshots.shares();

  @TempDir private Path folder;

  /** Nothing shows which key is wrong, so the command keeps them all and asks for one more. */
  @Test
  void wrongKeyNeedsOnlyOneMore() throws Exception {
    String wrong = KEYS.get(1).replace(KEYS.get(1).charAt(5), 'x');
    String output =
        type(
            "%s kv get secret/app/db --field password --snapshot '%s'"
                .formatted(command(), OpenableSnapshots.file("snapshot.snap").toAbsolutePath()),
            text -> {
              if (text.endsWith("1 of 3 (hidden): ")) {
                return KEYS.getFirst();
              } else if (text.endsWith("2 of 3 (hidden): ")) {
                return wrong;
              } else if (text.endsWith("3 of 3 (hidden): ")) {
                return KEYS.get(2);
              }
              return text.endsWith("another unseal key (hidden): ") ? KEYS.get(3) : "";
            });
    assertThat(output).contains("These unseal keys don't decrypt the snapshot", "third");
  }

  @Test
  void outputThatCantBeWrittenIsAFailure() throws Exception {
    assertThat(printPassword("%s 1< /dev/null || echo \"unwritable: $?\""))
        .contains("couldn't be written in full: Bad file", "unwritable: 3");
  }

  @Test
  void readerThatHasLeftIsNoFailure() throws Exception {
    assertThat(printPassword("{ %s && echo \"closed pipe: $?\" >&2; } | true"))
        .contains("closed pipe: 0");
  }

  @Test
  void fieldEndsWithALineBreakOnlyOnATerminal() throws Exception {
    assertThat(printPassword("%s; echo first; %s | cat; echo second"))
        .contains("third\r\nfirst", "thirdsecond");
  }

  /** Runs a line of the shell in which {@code %s} stands for the command. */
  private String printPassword(String line) throws Exception {
    Path keys = Files.write(folder.resolve("keys"), KEYS.subList(0, 3));
    String get =
        "%s kv get secret/app/db --field password --snapshot '%s' < '%s'"
            .formatted(command(), OpenableSnapshots.file("snapshot.snap").toAbsolutePath(), keys);
    return type(line.replace("%s", get), _ -> "");
  }

  /** People paste all unseal keys at once. */
  @Test
  void surplusKeysDontReachTheShell() throws Exception {
    Path seen = folder.resolve("environment-of-stty");
    Path stty = folder.resolve("stty");
    Files.writeString(
        stty, "#!/bin/sh\nenv >> %s\nPATH=${PATH#*:}\nexec stty \"$@\"\n".formatted(seen));
    assertThat(stty.toFile().setExecutable(true)).isTrue();
    Map<String, String> environment =
        Map.of("PATH", folder + ":" + System.getenv("PATH"), "VAULT_TOKEN", "canary");
    String output =
        new Terminal(folder, environment)
            .run(
                """
                %s kv get secret/app/db --field password --snapshot '%s'
                left=nothing
                read -t 1 -r left || true
                echo "For the shell: $left"
                """
                    .formatted(command(), OpenableSnapshots.file("snapshot.snap").toAbsolutePath()),
                text ->
                    text.endsWith("1 of 3 (hidden): ")
                        ? String.join("\n", KEYS) + "\n" + KEYS.getFirst()
                        : "");
    assertThat(output).contains("third", "For the shell: \r\n");
    assertThat(Files.readString(seen)).contains("PATH=").doesNotContain("canary");
    assertThat(KEYS).hasSizeGreaterThan(3).noneMatch(output::contains);
  }

  @Test
  void keysStayHiddenAfterCtrlZ() throws Exception {
    // An interactive shell turns the echo on when a job stops. Keys are typed once it is off again.
    String commands =
        """
        set -m
        %s kv get secret/app/db --field password --snapshot '%s' || stty echo
        (
          for i in {1..100}; do stty -a </dev/tty | grep -q ' -echo ' && break; sleep 0.2; done
          echo 'Resumed: '
        ) &
        fg %%1
        stty -a
        """
            .formatted(command(), OpenableSnapshots.file("snapshot.snap").toAbsolutePath());
    String output =
        type(
            commands,
            text -> {
              if (text.endsWith("1 of 3 (hidden): ")) {
                // The CLI spawns a process right after the prompt, and can't be suspended in
                // the middle of that.
                Instant spawned = Instant.now().plusSeconds(2);
                Waiting.until(
                    "a person's reaction time",
                    Duration.ofMinutes(1),
                    () -> Instant.now().isAfter(spawned));
                return Terminal.CTRL_Z;
              }
              return text.endsWith("Resumed: ") && !text.contains("2 of 3")
                  ? String.join("\n", KEYS)
                  : "";
            });

    assertThat(output).contains("third", " echo ").doesNotContain(KEYS);
  }

  /** The pipe and the CLI are real, while ssh and gpg only pass their input on. */
  @Test
  void keyHoldersSendTheirKeysAsTheManualSays() throws Exception {
    List<String> recipe = Page.read("docs/recover/keys.md").section("Key holders").commandBlocks();
    String commands =
        """
        vault-snapshot() { %s "$@" --snapshot '%s'; }
        ssh() { sh -c "$2"; }
        gpg() { cat; }
        (%s) &
        until test -p unseal-keys; do sleep 0.1; done
        for key in %s; do
          echo -n "$key" | base64 > unseal-key.b64
          %s
        done
        wait $!
        """
            .formatted(
                command(),
                OpenableSnapshots.file("snapshot.snap").toAbsolutePath(),
                recipe.getFirst(),
                String.join(" ", KEYS.subList(0, 3)),
                recipe.getLast());
    Map<String, String> variables = Map.of("HOME", folder.toString());

    assertThat(new Terminal(folder, variables).run(commands, _ -> ""))
        .contains("The keys decrypt the whole snapshot")
        .doesNotContain(KEYS);
  }

  @Test
  void ctrlCEndsTheQuestionForAKey() throws Exception {
    String output =
        type(
            """
            %s kv list --snapshot '%s' || echo "Exit code $?"
            stty -a
            """
                .formatted(command(), OpenableSnapshots.file("snapshot.snap").toAbsolutePath()),
            text -> text.endsWith("1 of 3 (hidden): ") ? Terminal.CTRL_C : "");
    assertThat(output).contains("Interrupted.", "Exit code 130", " icanon", " echo ");
  }

  @Test
  void onlyATerminalGetsWrappedLinesAndColours() throws Exception {
    String output =
        type(
            """
            stty cols 50
            %s list a || true
            NO_COLOR=1 %1$s list a || true
            TERM=dumb %1$s list a || true
            %1$s list a 2> errors || true
            """
                .formatted(command()),
            _ -> "");

    String plain = Files.readString(folder.resolve("errors")).replace("\n", "\r\n");
    assertThat(plain)
        .startsWith("Argument 2 is unexpected: too many arguments for 'list'. It isn't shown")
        .doesNotContain("\u001b");
    assertThat(output)
        .startsWith(
            "\u001b[31mArgument 2 is unexpected: too many arguments for\r\n'list'. It isn't shown")
        .as("NO_COLOR only turns colours off")
        .contains("\nArgument 2 is unexpected: too many arguments for\r\n'list'.")
        .endsWith(plain)
        .containsOnlyOnce("\u001b[31m");
  }

  @Test
  void bashCompletesCommandsAndOptions() throws Exception {
    String output =
        type(
            """
            set +e
            source <(%s completion bash)
            complete -p ./vault-snapshot
            for COMP_LINE in 'vault-snapshot reco' './vault-snapshot recover --overw'; do
              COMP_WORDS=($COMP_LINE)
              COMP_CWORD=$((${#COMP_WORDS[@]} - 1))
              _complete_vault-snapshot
              echo "<${COMPREPLY[*]}>"
            done
            """
                .formatted(command()),
            _ -> "");

    assertThat(output)
        .contains("-F _complete_vault-snapshot ./vault-snapshot", "<recover>", "<--overwrite>");
  }

  private String type(String commands, Function<String, String> answers)
      throws IOException, InterruptedException {
    return new Terminal(folder, Map.of()).run(commands, answers);
  }

  private static String command() {
    return CommandLineProcess.inShell(LocalAws.shared());
  }
}
