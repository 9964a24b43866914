package vaultsnapshot.cli.restore;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import vaultsnapshot.support.GoldenFile;
import vaultsnapshot.support.commands.TestCommandLine;
import vaultsnapshot.support.servers.vault.LocalCluster;
import vaultsnapshot.support.snapshots.OpenableSnapshots;

/**
 * Records what {@code restore} asks and reads in each mode, and its exit code. Scripts pipe their
 * answers, so a change to {@code restore-dialogs.txt} can break them.
 */
final class RestoreDialogsIT {
  private static final List<String> MILESTONES =
      List.of(
          "To skip this, press Enter",
          "will rewrite",
          "Is that cluster still running?",
          "The cluster currently has",
          "A copy:",
          "A move:",
          "type its host name",
          "Restoring.");

  @AutoClose private final LocalCluster cluster = LocalCluster.start(1);
  @TempDir private Path folder;
  private final StringBuilder transcript = new StringBuilder();

  @Test
  void questionsAndExitCodesStay() throws IOException {
    for (String mode : List.of("terminal", "script")) {
      play(mode, "own", "own-keys wrong");
      play(mode, "own --dry-run", "enter");
      play(mode, "own --yes", "enter wrong");
      play(mode, "own --decrypt --dry-run", "own-keys");
      play(mode, "own --decrypt --confirm wrong", "own-keys");
      play(mode, "own --skip-damaged-leases --dry-run", "enter");
      play(mode, "own --copy --dry-run", "own-keys");
      play(mode, "own --copy --move", "own-keys");
      play(mode, "other", "other-keys own-keys maybe y wrong");
      play(mode, "other --dry-run", "other-keys own-keys n");
      play(mode, "other --copy --dry-run", "other-keys own-keys");
      play(mode, "other --move --confirm wrong", "other-keys own-keys");
      play(mode, "other --move", "other-keys");
      play(mode, "other --new-cluster", "enter n wrong");
      play(mode, "other --new-cluster --dry-run", "enter y other-keys own-keys");
    }
    play("terminal", "own --no-backup", "own-keys 127.0.0.1");
    play("script", "other --move --no-backup --confirm 127.0.0.1", "other-keys own-keys");

    GoldenFile.assertMatches(
        "cli/src/test/resources/plans/restore-dialogs.txt", transcript.toString());
  }

  private void play(String mode, String arguments, String answers) throws IOException {
    transcript.append("%s: restore %s < %s\n".formatted(mode, arguments, answers));
    Operator operator = new Operator(cluster, Files.createTempDirectory(folder, "dialog"));
    TestCommandLine cli =
        mode.equals("terminal")
            ? TestCommandLine.onTerminal(operator.variables())
            : new TestCommandLine(operator.variables());
    MILESTONES.forEach(text -> cli.when(text, () -> transcript.append("  " + text + "\n")));
    String[] command = ("restore " + arguments).split(" ", -1);
    command[1] =
        command[1].equals("own")
            ? operator.snapshot("own.snap")
            : OpenableSnapshots.file("snapshot.snap").toString();
    List<InputStream> input =
        Stream.of(answers.split(" ", -1)).map(answer -> recorded(answer, operator)).toList();

    int exitCode = cli.run(new SequenceInputStream(Collections.enumeration(input)), command);

    transcript.append("  exit %d\n".formatted(exitCode));
  }

  @SuppressWarnings("InputStreamSlowMultibyteRead") // Answers are a few bytes long.
  private InputStream recorded(String answer, Operator operator) {
    List<String> lines =
        switch (answer) {
          case "own-keys" -> operator.keys();
          case "other-keys" -> OpenableSnapshots.shares().subList(0, 3);
          case "enter" -> List.of("");
          default -> List.of(answer);
        };
    return new ByteArrayInputStream(
        (String.join("\n", lines) + "\n").getBytes(StandardCharsets.UTF_8)) {
      @Override
      public synchronized int read() {
        if (pos == 0) {
          transcript.append("  < " + answer + "\n");
        }
        return super.read();
      }
    };
  }
}
