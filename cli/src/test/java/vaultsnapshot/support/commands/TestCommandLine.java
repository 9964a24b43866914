package vaultsnapshot.support.commands;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import vaultsnapshot.cli.Commands;
import vaultsnapshot.cli.cluster.RestoreStageTexts;
import vaultsnapshot.cli.pause.PauseProgress;
import vaultsnapshot.cli.terminal.Layout;
import vaultsnapshot.cli.terminal.SafeOutput;
import vaultsnapshot.recovery.restore.send.RestoreStage;
import vaultsnapshot.support.Parallelism;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.fakes.NoAws;
import vaultsnapshot.support.servers.WorkFolder;

/** Runs commands in the test's JVM and keeps the output of the last one. */
public final class TestCommandLine {
  /** The space tests that printed commands quote the backups' paths. */
  private static final Path SHARED_DIRECTORY =
      WorkFolder.temporary("commands").folder("working directory");

  private Path workingDirectory = SHARED_DIRECTORY;
  private final Map<String, String> variables = new HashMap<>(NoAws.VARIABLES);
  private boolean terminal;
  private Layout.StreamLayouts layouts = Layout.StreamLayouts.PLAIN;
  private InstantSource clock = InstantSource.system();
  private Consumer<String> listener = _ -> {};
  private final Output out = new Output();
  private final Output err = new Output();

  /** The stream with the progress messages. With {@code --json}, that is standard error. */
  private Output watched = out;

  private final class Output extends ByteArrayOutputStream {
    @Override
    public synchronized void write(byte[] bytes, int offset, int length) {
      super.write(bytes, offset, length);
      if (equals(watched)) {
        listener.accept(new String(bytes, offset, length, StandardCharsets.UTF_8));
      }
    }
  }

  public TestCommandLine(Map<String, String> variables) {
    this.variables.putAll(StateHome.variables());
    this.variables.putAll(variables);
  }

  /** Returns a command line that prompts as it does for a person, but prints plain text. */
  public static TestCommandLine onTerminal(Map<String, String> variables) {
    TestCommandLine cli = new TestCommandLine(variables);
    cli.terminal = true;
    return cli;
  }

  /** Like {@link #onTerminal}, but with the compact output of a terminal that wraps no lines. */
  public static TestCommandLine compact(Map<String, String> variables) {
    return compact(variables, 1_000);
  }

  public static TestCommandLine compact(Map<String, String> variables, int columns) {
    TestCommandLine cli = onTerminal(variables);
    cli.layouts = new Layout.StreamLayouts(new Layout(columns), new Layout(columns), true);
    return cli;
  }

  public TestCommandLine at(InstantSource time) {
    clock = time;
    return this;
  }

  /** Sets where commands save their backups. Relative arguments still refer to the project. */
  public TestCommandLine in(Path directory) {
    workingDirectory = directory;
    return this;
  }

  /** Runs an action on the command's thread whenever it prints this text. */
  public void when(String text, Runnable action) {
    when(printed -> printed.contains(text), action);
  }

  /** Runs an action on the command's thread whenever it prints a text that matches. */
  public void when(Predicate<String> text, Runnable action) {
    listener =
        listener.andThen(printed -> {
          if (text.test(printed)) {
            action.run();
          }
        });
  }

  /** Runs an action on the command's thread whenever a restore or a pause reaches this stage. */
  public void when(RestoreStage stage, Runnable action) {
    Stream.of(RestoreStageTexts.describeStage(stage), PauseProgress.stageMessage(stage))
        .distinct()
        .forEach(text -> when(text, action));
  }

  /** Runs a command with these lines on standard input, and returns its exit code and output. */
  public Result answer(List<String> lines, String... arguments) {
    return new Result(run(lines, arguments), out(), err());
  }

  /** Runs a command with these lines on standard input, and returns its exit code. */
  public int run(List<String> answers, String... arguments) {
    String lines = answers.isEmpty() ? "" : String.join("\n", answers) + "\n";
    return run(new ByteArrayInputStream(lines.getBytes(StandardCharsets.UTF_8)), arguments);
  }

  public int run(InputStream input, String... arguments) {
    watched = List.of(arguments).contains("--json") ? err : out;
    out.reset();
    err.reset();
    return new Commands(
            Contexts.of(variables, input, new SafeOutput(out), new SafeOutput(err), terminal, clock)
                .withLayouts(layouts)
                .withWorkingDirectory(workingDirectory))
        .run(Parallelism.addTo(arguments));
  }

  public String out() {
    return out.toString(StandardCharsets.UTF_8);
  }

  public String err() {
    return err.toString(StandardCharsets.UTF_8);
  }
}
