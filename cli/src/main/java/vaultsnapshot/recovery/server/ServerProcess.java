package vaultsnapshot.recovery.server;

import com.google.gson.JsonObject;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Deque;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.TimeUnit;
import vaultsnapshot.core.errors.ExplainedException;

/**
 * A Vault or OpenBao process with a new directory that only its owner can read. A watchdog shell
 * kills the server and deletes the directory when the CLI closes the server or exits for any
 * reason.
 */
final class ServerProcess implements AutoCloseable {
  /**
   * The watchdog script. The server writes each snapshot that it receives to TMPDIR, so TMPDIR is
   * inside the private directory too.
   *
   * <p>The arguments are the server binary and the directory. The first line of standard input is
   * the configuration. Afterwards, standard input stays open until the CLI closes it or exits.
   */
  private static final String WATCHDOG_SCRIPT =
      """
      trap '' HUP INT TERM
      umask 077
      read -r configuration && mkdir "$2" "$2/data" "$2/tmp" || exit
      printf '%s\\n' "$configuration" >"$2/server.json"
      TMPDIR="$2/tmp" "$1" server -config="$2/server.json" </dev/null 2>&1 &
      exec >/dev/null 2>&1
      read -r end
      kill -KILL "$!"
      wait
      rm -rf "$2"
      """;

  private static final int MAX_LOG_LINES = 5;
  private static final int CLOSE_TIMEOUT_SECONDS = 20;

  /** How long to wait before reporting the server's exit, in case Ctrl-C has caused it. */
  private static final Duration INTERRUPT_WAIT = Duration.ofSeconds(3);

  private final Process watchdog;
  private final Thread logReader;
  private final Deque<String> lastLogLines = new ConcurrentLinkedDeque<>();

  private ServerProcess(Process watchdog) {
    this.watchdog = watchdog;
    this.logReader = Thread.ofPlatform().daemon().name("server-log").start(this::readLog);
  }

  /** The directory must not exist yet. */
  static ServerProcess start(Path program, Path directory, JsonObject configuration)
      throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder(
                "sh", "-c", WATCHDOG_SCRIPT, "sh", program.toString(), directory.toString())
            .redirectErrorStream(true);
    // Pass only PATH, because other variables could make the server contact other systems.
    builder.environment().keySet().retainAll(Set.of("PATH"));
    ServerProcess server = new ServerProcess(builder.start());
    OutputStream input = server.watchdog.getOutputStream();
    input.write((configuration + "\n").getBytes(StandardCharsets.UTF_8));
    input.flush();
    return server;
  }

  private void readLog() {
    try (BufferedReader log = watchdog.inputReader(StandardCharsets.UTF_8)) {
      for (String line = log.readLine(); line != null; line = log.readLine()) {
        lastLogLines.add(line);
        if (lastLogLines.size() > MAX_LOG_LINES) {
          lastLogLines.remove();
        }
      }
    } catch (IOException streamClosed) {
      // The server has ended, so there is no more log to read.
    }
  }

  String lastLogLines() {
    return String.join("\n", lastLogLines);
  }

  /** The watchdog closes its own output, so the log ends exactly when the server does. */
  void requireRunning() throws ExplainedException, InterruptedException {
    if (!logReader.isAlive()) {
      Thread.sleep(INTERRUPT_WAIT);
      throw new ExplainedException(
          "The temporary server exited. Last log lines:\n" + lastLogLines());
    }
  }

  void awaitExit() throws InterruptedException {
    logReader.join();
  }

  /** Kills the server and deletes its directory, even if the current thread is interrupted. */
  @Override
  public void close() {
    boolean wasInterrupted = Thread.interrupted();
    try {
      watchdog.getOutputStream().close();
      watchdog.waitFor(CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
    } catch (IOException alreadyClosed) {
      // The watchdog shell has already ended, and has deleted the directory.
    } catch (InterruptedException interruptedWhileWaiting) {
      wasInterrupted = true;
    }
    if (wasInterrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
