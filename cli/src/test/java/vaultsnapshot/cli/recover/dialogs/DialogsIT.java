package vaultsnapshot.cli.recover.dialogs;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import vaultsnapshot.support.GoldenFile;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.TestCommandLine;
import vaultsnapshot.support.operator.BackedUpCluster;

/**
 * Records which questions {@code recover} asks in each mode, what it writes, and its exit code.
 * Scripts pipe their answers, so a change to {@code dialogs.txt} can break them.
 */
final class DialogsIT {
  private static final Pattern QUESTION = Pattern.compile("(?m)(Apply|Search [^?\n]*)\\? \\[y/N]");
  private static final List<String> NAMES = List.of("early", "recent", "bad", "twice");
  private static final List<String> MODES =
      List.of(
          "terminal",
          "terminal --yes",
          "terminal --dry-run",
          "terminal --json",
          "script",
          "script --yes");

  @AutoClose private final BackedUpCluster cluster = new BackedUpCluster(2);
  private final List<Dialog> dialogs = dialogs();

  /**
   * @param paths in a folder of the dialog's own, which a dot stands for
   */
  private record Dialog(String paths, String mode, String answers) {}

  DialogsIT() throws IOException {}

  private static List<Dialog> dialogs() {
    List<Dialog> all = new ArrayList<>();
    for (String paths : List.of("early", "bad", "typo", "recent early bad", ".")) {
      MODES.forEach(mode -> all.add(new Dialog(paths, mode, "y y y y y")));
    }
    for (String answers : List.of("n", "y n n", "y y y n", "y y y y n")) {
      Stream.of("terminal", "script")
          .forEach(mode -> all.add(new Dialog("recent early bad", mode, answers)));
    }
    Stream.of("y", "o y", "o o y", "o n")
        .forEach(answers -> all.add(new Dialog("twice", "terminal", answers)));
    all.add(new Dialog("bad", "terminal", "n"));
    all.add(new Dialog("bad", "terminal", "y n"));
    all.add(new Dialog("early typo", "script", "y y"));
    return all;
  }

  @Test
  void questionsAndExitCodesStay() throws IOException {
    cluster.vault.enable("kv", "kv1");
    inEachFolder(folder -> NAMES.forEach(name -> put(folder + name, "right")));
    cluster.backUpUntil(2);
    inEachFolder(folder -> {
      cluster.vault.delete(folder + "early");
      Stream.of("bad", "twice").forEach(name -> put(folder + name, "wrong"));
    });
    cluster.backUpUntil(0);
    inEachFolder(folder -> {
      cluster.vault.delete(folder + "recent");
      put(folder + "twice", "worse");
    });

    StringBuilder text = new StringBuilder();
    for (int i = 0; i < dialogs.size(); i++) {
      text.append(play(dialogs.get(i), folder(i)));
    }

    GoldenFile.assertMatches("cli/src/test/resources/plans/dialogs.txt", text.toString());
  }

  private static String folder(int dialog) {
    return "kv/%d/".formatted(dialog);
  }

  private void inEachFolder(Consumer<String> action) {
    IntStream.range(0, dialogs.size()).mapToObj(DialogsIT::folder).forEach(action);
  }

  private void put(String path, String value) {
    cluster.vault.write(path, "{'value':'%s'}", value);
  }

  private String play(Dialog dialog, String folder) {
    List<String> command = new ArrayList<>(List.of("recover"));
    Stream.of(dialog.paths().split(" "))
        .forEach(path -> command.add(folder + path.replace(".", "")));
    Stream.of(dialog.mode().split(" ")).skip(1).forEach(command::add);
    Map<String, String> variables = cluster.variables();
    Result result =
        cluster.vault.run(
            dialog.mode().startsWith("terminal")
                ? TestCommandLine.onTerminal(variables)
                : new TestCommandLine(variables),
            List.of(dialog.answers().split(" ")),
            command.toArray(String[]::new));

    StringBuilder text = new StringBuilder(dialog + "\n");
    QUESTION
        .matcher(result.out() + result.err())
        .results()
        .forEach(
            question -> text.append("  " + question.group(1).replaceAll(" \\(.*\\)", "") + "?\n"));
    List<String> values =
        NAMES.stream()
            .filter(name -> cluster.vault.has(folder + name))
            .map(name -> name + "=" + cluster.vault.read(folder + name, "value"))
            .toList();
    return text + "  exit %d, %s\n".formatted(result.exitCode(), values);
  }
}
