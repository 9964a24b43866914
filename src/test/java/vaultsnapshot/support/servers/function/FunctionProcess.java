package vaultsnapshot.support.servers.function;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import vaultsnapshot.support.servers.TestServerException;
import vaultsnapshot.support.servers.WorkFolder;

/**
 * Runs a Lambda function in a new JVM, with a {@link RuntimeClient} and Lambda's JVM flags.
 *
 * <p>Like in Lambda, the process handles one invocation at a time and ends after a timeout.
 */
public final class FunctionProcess implements AutoCloseable {
  private final RuntimeApi api;
  private final Process process;
  private final WorkFolder folder;
  private final List<Thread> readers;
  private final List<OutputLine> output = new CopyOnWriteArrayList<>();

  private FunctionProcess(RuntimeApi api, Process process, WorkFolder folder) {
    this.api = api;
    this.process = process;
    this.folder = folder;
    this.readers =
        List.of(read(process.getInputStream(), false), read(process.getErrorStream(), true));
  }

  /** Starts the JVM. If the function can't start, the first invocation fails. */
  public static FunctionProcess start(FunctionOptions options) {
    return start(options, RuntimeClient.forThisMachine());
  }

  public static FunctionProcess start(FunctionOptions options, RuntimeClient client) {
    WorkFolder folder = WorkFolder.temporary("function");
    RuntimeApi api = RuntimeApi.start(FunctionJvm.FUNCTION_ARN);
    try {
      Process process = folder.start(FunctionJvm.builder(options, client, folder, api.address()));
      return new FunctionProcess(api, process, folder);
    } catch (IOException failure) {
      api.close();
      folder.close();
      throw new UncheckedIOException(failure);
    }
  }

  /**
   * Invokes the function and waits for the result.
   *
   * @param timeout the function's timeout, after which the process is killed
   */
  public InvocationResult invoke(String event, Duration timeout) {
    return invoke(event, timeout, UUID.randomUUID().toString());
  }

  /** Invokes the function with a request ID. Lambda reuses the ID when it retries an event. */
  public InvocationResult invoke(String event, Duration timeout, String requestId) {
    Invocation invocation = Invocation.of(requestId, event, Instant.now().plus(timeout));
    var _ =
        process
            .onExit()
            .thenAccept(ended ->
                invocation.failAs(
                    "Runtime.ExitError",
                    "Runtime exited with error: exit status " + ended.exitValue()));
    api.submit(invocation);
    try {
      return invocation.result().get(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException late) {
      invocation.failAs("Sandbox.Timedout", "Task timed out after " + timeout);
      kill();
      return invocation.result().join();
    } catch (ExecutionException impossible) {
      throw new IllegalStateException(impossible);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new TestServerException("Interrupted while waiting for the function", interrupted);
    }
  }

  /**
   * Returns the lines printed so far.
   *
   * <p>The newest lines can arrive after the invocation's result. After {@link #kill()} the output
   * is complete.
   */
  public List<OutputLine> output() {
    return List.copyOf(output);
  }

  /** Returns the lines printed so far as one text. */
  public String outputText() {
    return output.stream().map(OutputLine::text).collect(Collectors.joining("\n"));
  }

  /** Returns the folder that replaces Lambda's {@code /tmp}. */
  public Path temporaryFolder() {
    return folder.resolve("tmp");
  }

  /** Returns whether the JVM runs. */
  public boolean isAlive() {
    return process.isAlive();
  }

  /** Returns the largest amount of memory that the JVM has used. */
  public long peakMemoryBytes() {
    try (var lines = Files.lines(Path.of("/proc", Long.toString(process.pid()), "status"))) {
      return lines
          .filter(line -> line.startsWith("VmHWM:"))
          .map(line -> line.replaceAll("\\D", ""))
          .mapToLong(kibibytes -> Long.parseLong(kibibytes) * 1024)
          .findFirst()
          .orElseThrow();
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  /** Returns the CPU time that the JVM has used on all cores. */
  public Duration cpuTime() {
    return process.info().totalCpuDuration().orElseThrow();
  }

  /** Kills the JVM with SIGKILL, as Lambda does, and reads the rest of its output. */
  public void kill() {
    process.destroyForcibly();
    try {
      process.waitFor();
      for (Thread reader : readers) {
        reader.join();
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void close() {
    kill();
    api.close();
    folder.close();
  }

  private Thread read(InputStream stream, boolean standardError) {
    // A platform thread, because reading a pipe blocks the carrier of a virtual thread.
    return Thread.ofPlatform()
        .daemon()
        .name("function-output")
        .start(() -> {
          try (BufferedReader reader =
              new BufferedReader(new InputStreamReader(stream, StandardCharsets.UTF_8))) {
            reader.lines().forEach(text -> output.add(new OutputLine(standardError, text)));
          } catch (IOException | UncheckedIOException killed) {
            // The output ends when the process is killed.
          }
        });
  }
}
