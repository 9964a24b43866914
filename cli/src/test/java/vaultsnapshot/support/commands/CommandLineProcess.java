package vaultsnapshot.support.commands;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.core.text.TerminalText;
import vaultsnapshot.support.Machine;
import vaultsnapshot.support.Unchecked;
import vaultsnapshot.support.servers.InstalledTools;
import vaultsnapshot.support.servers.LocalCa;
import vaultsnapshot.support.servers.Waiting;
import vaultsnapshot.support.servers.aws.LocalAws;
import vaultsnapshot.support.servers.vault.BaoApi;
import vaultsnapshot.support.shell.Terminal;

/** Runs the packaged command line in its own process. */
public final class CommandLineProcess {
  /** Ends a run that hangs. Normal runs take a few seconds. */
  private static final long TIMEOUT_MINUTES = 5;

  private final Path folder;
  private final StartUpCache cache;
  private final Map<String, String> environment;

  /** Creates a runner that keeps the output in files in {@code folder}. */
  public CommandLineProcess(Path folder, Map<String, String> environment) {
    this(folder, environment, StartUpCache.LARGE);
  }

  public CommandLineProcess(Path folder, Map<String, String> environment, StartUpCache cache) {
    this.folder = folder;
    this.cache = cache;
    this.environment = Map.copyOf(environment);
  }

  /**
   * Creates a runner for {@code open}, which finds only this server. That command starts the server
   * without HOME. The Snowflake driver in Vault 1.19.0 then creates its {@code .cache} in the
   * current folder, which is the checkout for a command in the test's JVM.
   */
  public static CommandLineProcess withServer(
      Path server, Path folder, Map<String, String> environment) {
    try {
      Path programs = Files.createTempDirectory(folder, "programs");
      // The first programs with these names hide all others.
      Files.createSymbolicLink(programs.resolve("vault"), server);
      Files.createSymbolicLink(programs.resolve("bao"), server);
      Map<String, String> all = new HashMap<>(environment);
      all.put("PATH", programs + ":" + System.getenv("PATH"));
      return new CommandLineProcess(folder, all);
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  /** The exit code and output of a run. */
  public record Result(int exitCode, String out, String err) {
    /** Returns standard output, followed by standard error. */
    public String output() {
      return out + err;
    }

    /** Fails with the command's output if it had another exit code. */
    public Result assertExitCode(int expected) {
      assertThat(exitCode).as(output()).isEqualTo(expected);
      return this;
    }
  }

  public Result run(String... arguments) {
    return start(arguments).await();
  }

  /** Runs a command with these lines on standard input. */
  public Result answer(List<String> lines, String... arguments) {
    return start(lines, arguments).await();
  }

  /** Runs a command on a terminal of 100 columns, and returns the screen. It must succeed. */
  public String onTerminal(Function<String, String> answers, String... arguments)
      throws IOException, InterruptedException {
    Map<String, String> all = new HashMap<>(LocalAws.shared().environment());
    all.putAll(environment);
    String command =
        Stream.concat(java(cache.option(), LocalAws.shared()).stream(), Stream.of(arguments))
            .map(TerminalText::shellQuote)
            .collect(Collectors.joining(" "));
    return Terminal.screenOf(new Terminal(folder, all).run("stty cols 100; " + command, answers));
  }

  public Running start(List<String> lines, String... arguments) {
    Running running = start(arguments);
    try (Writer input = running.process().outputWriter()) {
      input.write(String.join("\n", lines) + "\n");
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
    return running;
  }

  public Running start(String... arguments) {
    return startWith(cache.option(), arguments);
  }

  /** Returns a shell's command that starts the jar and trusts this LocalStack. */
  public static String inShell(LocalAws aws) {
    return java(StartUpCache.LARGE.option(), aws).stream()
        .map(TerminalText::shellQuote)
        .collect(Collectors.joining(" "));
  }

  private static List<String> java(String cacheOption, LocalAws aws) {
    return List.of(
        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        // Runs are so short that compiling costs more than it saves.
        "-XX:TieredStopAtLevel=1",
        "-XX:CompileThresholdScaling=10",
        "-XX:+UseSerialGC",
        "-Xlog:disable",
        cacheOption,
        "-Djavax.net.ssl.trustStore=" + aws.trustStore(),
        "-Djavax.net.ssl.trustStorePassword=" + LocalCa.TRUST_STORE_PASSWORD,
        "-jar",
        InstalledTools.commandLineJar().toString());
  }

  Running startWith(String cacheOption, String... arguments) {
    LocalAws aws = LocalAws.shared();
    List<String> command = new ArrayList<>();
    if (Machine.isLinux()) {
      // A shell ignores SIGINT for background jobs, and the JVM would inherit that.
      // The env of macOS doesn't have this option.
      command.addAll(List.of("env", "--default-signal=INT"));
    }
    command.addAll(java(cacheOption, aws));
    command.addAll(List.of(arguments));
    Path out = folder.resolve("out");
    Path err = folder.resolve("err");
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .directory(folder.toFile())
            .redirectOutput(out.toFile())
            .redirectError(err.toFile());
    builder.environment().clear();
    builder.environment().putAll(StateHome.variables());
    // Without HOME, the CLI would find the login of the person who runs the tests.
    builder.environment().put("HOME", "/nonexistent");
    builder.environment().put("PATH", System.getenv("PATH"));
    builder.environment().putAll(aws.environment());
    builder.environment().putAll(environment);
    return Unchecked.get(() -> new Running(builder.start(), out, err));
  }

  public record Running(Process process, Path out, Path err) {
    /** Sends the signal of Ctrl-C. */
    public Running interrupt() {
      try {
        new ProcessBuilder("kill", "-INT", Long.toString(process.pid())).start().waitFor();
        return this;
      } catch (IOException failure) {
        throw new UncheckedIOException(failure);
      } catch (InterruptedException interrupted) {
        Thread.currentThread().interrupt();
        throw new AssertionError(interrupted);
      }
    }

    /** Waits until the command has printed this text. */
    public void awaitOutput(String text) {
      Waiting.until(
          "the output '" + text + "'",
          Duration.ofMinutes(TIMEOUT_MINUTES),
          () -> {
            try {
              boolean ended = !process.isAlive();
              if (Files.readString(out).contains(text)) {
                return true;
              }
              if (ended) {
                throw new AssertionError("The command ended: " + Files.readString(err));
              }
              return false;
            } catch (IOException failure) {
              throw new UncheckedIOException(failure);
            }
          });
    }

    /** Waits until {@code open} has loaded the snapshot, and returns the server's API. */
    public BaoApi awaitTemporaryServer() throws IOException {
      awaitOutput("Press Ctrl-C");
      var variables =
          Pattern.compile("export VAULT_ADDR=(\\S+) VAULT_TOKEN=(\\S+)")
              .matcher(Files.readString(out))
              .results()
              .findFirst()
              .orElseThrow();
      return BaoApi.withoutTls(URI.create(variables.group(1))).withToken(variables.group(2));
    }

    public Result await() {
      try {
        if (!process.waitFor(TIMEOUT_MINUTES, TimeUnit.MINUTES)) {
          process.destroyForcibly();
          throw new AssertionError(
              "Still running after " + TIMEOUT_MINUTES + " minutes: " + process.info());
        }
        return new Result(process.exitValue(), Files.readString(out), Files.readString(err));
      } catch (IOException failure) {
        throw new UncheckedIOException(failure);
      } catch (InterruptedException interrupted) {
        Thread.currentThread().interrupt();
        throw new AssertionError(interrupted);
      }
    }
  }
}
