package vaultsnapshot.programs.bench;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import vaultsnapshot.support.commands.StateHome;

/**
 * The cost of a command.
 *
 * @param peakMib the memory of its largest process
 */
record Cost(double wallSeconds, double cpuSeconds, double peakMib) {
  /** Prints wall time and CPU time in seconds, and the largest process's peak memory in KiB. */
  private static final String MEASURE =
      """
      import os, resource, sys, time
      started = time.monotonic()
      status = os.spawnlp(os.P_WAIT, "bash", "bash", "-o", "pipefail", "-c", sys.argv[1])
      used = resource.getrusage(resource.RUSAGE_CHILDREN)
      print(time.monotonic() - started, used.ru_utime + used.ru_stime, used.ru_maxrss)
      sys.exit(status)
      """;

  /** Runs a command in a shell. Its standard output must be empty. */
  static Cost ofCommand(String command, Map<String, String> environment)
      throws IOException, InterruptedException {
    ProcessBuilder builder =
        new ProcessBuilder("python3", "-IS", "-c", MEASURE, command)
            .redirectError(ProcessBuilder.Redirect.INHERIT);
    builder.environment().putAll(StateHome.variables());
    builder.environment().putAll(environment);
    Process process = builder.start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
    if (process.waitFor() != 0) {
      throw new IOException("This command failed: " + command);
    }
    String[] figures = output.strip().split(" ", 3);
    return new Cost(
        Double.parseDouble(figures[0]),
        Double.parseDouble(figures[1]),
        Double.parseDouble(figures[2]) / 1024);
  }
}
