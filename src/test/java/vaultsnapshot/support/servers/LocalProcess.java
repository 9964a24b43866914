package vaultsnapshot.support.servers;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import vaultsnapshot.support.Machine;
import vaultsnapshot.support.Unchecked;

/** A server process with a log file. */
public final class LocalProcess implements AutoCloseable {
  /** Only ends a start that hangs. Beside all other tests, a start takes ten times as long. */
  public static final Duration START_LIMIT = Duration.ofMinutes(5);

  private static final int LOG_TAIL_LINES = 25;

  private final String name;
  private final Path log;
  private final Process process;

  private LocalProcess(String name, Path log, Process process) {
    this.name = name;
    this.log = log;
    this.process = process;
  }

  /** Starts a process that writes its output to {@code <name>.log} in the folder. */
  public static LocalProcess start(
      String name, WorkFolder folder, List<String> command, Map<String, String> environment) {
    Path log = folder.resolve(name + ".log");
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .directory(folder.path().toFile())
            .redirectErrorStream(true)
            .redirectInput(ProcessBuilder.Redirect.from(Path.of("/dev/null").toFile()))
            .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
    builder.environment().putAll(environment);
    return Unchecked.get(() -> new LocalProcess(name, log, folder.start(builder)));
  }

  public boolean isAlive() {
    return process.isAlive();
  }

  /**
   * Waits until the server is ready.
   *
   * @throws TestServerException with the end of the log, if the process ends or isn't ready in time
   */
  public void awaitReady(BooleanSupplier ready) {
    try {
      Waiting.until(
          name + " is ready",
          START_LIMIT,
          () -> {
            if (!process.isAlive()) {
              throw new TestServerException(name + " ended with exit code " + process.exitValue());
            }
            return ready.getAsBoolean();
          });
    } catch (TestServerException failure) {
      throw new TestServerException(failure.getMessage() + ". " + endOfLog(), failure);
    }
  }

  /** Waits until the process has ended with exit code 0. */
  public void awaitSuccess(Duration limit) {
    Waiting.until(name + " has ended", limit, () -> !process.isAlive());
    if (process.exitValue() != 0) {
      throw new TestServerException(
          name + " failed with exit code " + process.exitValue() + ". " + endOfLog());
    }
  }

  /** Returns the last lines of the log, with an introduction. */
  public String endOfLog() {
    List<String> lines = log().lines().toList();
    return "The end of its log:\n"
        + String.join(
            "\n", lines.subList(Math.max(0, lines.size() - LOG_TAIL_LINES), lines.size()));
  }

  /** Sends a signal, such as {@code STOP}. */
  public void signal(String signal) {
    run("kill", "-" + signal, Long.toString(process.pid()));
  }

  /** Makes writes fail beyond this size of a file. */
  public void limitFileSize(long bytes) {
    Machine.assumeLinux("the program prlimit");
    run("prlimit", "--pid=" + process.pid(), "--fsize=" + bytes);
  }

  private static void run(String... command) {
    try {
      if (new ProcessBuilder(command).inheritIO().start().waitFor() != 0) {
        throw new TestServerException(String.join(" ", command) + " failed");
      }
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  public BufferedReader openLog() throws IOException {
    return Files.newBufferedReader(log);
  }

  public String log() {
    return Unchecked.get(() -> Files.readString(log));
  }

  /** Kills the process with SIGKILL and waits until it has ended. */
  @Override
  public void close() {
    process.destroyForcibly();
    try {
      process.waitFor();
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
