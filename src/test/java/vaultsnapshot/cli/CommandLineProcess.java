package vaultsnapshot.cli;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import vaultsnapshot.local.BaoApi;
import vaultsnapshot.local.InstalledTools;
import vaultsnapshot.local.LocalAws;
import vaultsnapshot.local.LocalCa;
import vaultsnapshot.local.Waiting;
import vaultsnapshot.local.WorkFolder;

/** Runs the packaged command line in its own process. */
public final class CommandLineProcess {
  /** Ends a run that hangs. Normal runs take a few seconds. */
  private static final long TIMEOUT_MINUTES = 5;

  private static Path classCache;

  private final Path folder;
  private final Map<String, String> environment;

  /** Creates a runner that keeps the output in files in {@code folder}. */
  public CommandLineProcess(Path folder, Map<String, String> environment) {
    this.folder = folder;
    this.environment = Map.copyOf(environment);
  }

  /** The exit code and output of a run. */
  public record Result(int exitCode, String out, String err) {}

  Result run(String... arguments) {
    return start(arguments).await();
  }

  /** Runs a command with these lines on standard input. */
  public Result answer(List<String> lines, String... arguments) {
    return start(lines, arguments).await();
  }

  Running start(List<String> lines, String... arguments) {
    Running running = start(arguments);
    try (Writer input = running.process().outputWriter()) {
      input.write(String.join("\n", lines) + "\n");
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
    return running;
  }

  Running start(String... arguments) {
    return startWith("-XX:SharedArchiveFile=" + classCache(), arguments);
  }

  /** Like the cache in a release, this saves a third of each start. */
  private static synchronized Path classCache() {
    if (classCache == null) {
      WorkFolder cache = WorkFolder.temporary("classes");
      classCache = cache.resolve("classes.jsa");
      new CommandLineProcess(cache.path(), Map.of("SNAPSHOT_BUCKET", "missing"))
          .startWith("-XX:ArchiveClassesAtExit=" + classCache, "list")
          .await();
    }
    return classCache;
  }

  private Running startWith(String cacheOption, String... arguments) {
    LocalAws aws = LocalAws.shared();
    List<String> command = new ArrayList<>();
    // A shell ignores SIGINT for background jobs, and the JVM would inherit that.
    command.addAll(List.of("env", "--default-signal=INT"));
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(
        List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xlog:disable", cacheOption));
    command.add("-Djavax.net.ssl.trustStore=" + aws.trustStore());
    command.add("-Djavax.net.ssl.trustStorePassword=" + LocalCa.TRUST_STORE_PASSWORD);
    command.addAll(List.of("-jar", InstalledTools.commandLineJar().toString()));
    command.addAll(List.of(arguments));
    Path out = folder.resolve("out");
    Path err = folder.resolve("err");
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .directory(folder.toFile())
            .redirectOutput(out.toFile())
            .redirectError(err.toFile());
    builder.environment().clear();
    builder.environment().put("PATH", System.getenv("PATH"));
    builder.environment().putAll(aws.environment());
    builder.environment().putAll(environment);
    try {
      return new Running(builder.start(), out, err);
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  record Running(Process process, Path out, Path err) {
    /** Sends the signal of Ctrl-C. */
    Running interrupt() {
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
    void awaitOutput(String text) {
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
    BaoApi awaitTemporaryServer() throws IOException {
      awaitOutput("Press Ctrl-C");
      var variables =
          Pattern.compile("export VAULT_ADDR=(\\S+) VAULT_TOKEN=(\\S+)")
              .matcher(Files.readString(out))
              .results()
              .findFirst()
              .orElseThrow();
      return BaoApi.withoutTls(URI.create(variables.group(1))).withToken(variables.group(2));
    }

    Result await() {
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
