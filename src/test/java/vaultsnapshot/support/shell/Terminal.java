package vaultsnapshot.support.shell;

import java.io.IOException;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.Function;
import vaultsnapshot.support.Machine;
import vaultsnapshot.support.commands.StateHome;

/** Runs commands in a terminal and types the answers to their questions. */
public final class Terminal {
  /** The answer that presses Ctrl-C. */
  public static final String CTRL_C = "\u0003";

  /** The answer that presses Ctrl-Z. */
  public static final String CTRL_Z = "\u001a";

  /**
   * Ends a session that hangs, before JUnit's own timeout would, so that its screen is reported.
   */
  public static final String LIMIT = "13m";

  private final Path folder;
  private final Map<String, String> environment;

  /**
   * Keeps a file with the commands in {@code folder}, and runs them there.
   *
   * @param environment the shell's variables. Only {@code PATH} is inherited
   */
  public Terminal(Path folder, Map<String, String> environment) {
    this.folder = folder;
    this.environment = environment;
  }

  /**
   * Runs {@code commands} in a new shell, which ends at the first one that fails.
   *
   * @param answers gets the output so far and returns what to type, or nothing
   * @return the output
   */
  public String run(String commands, Function<String, String> answers)
      throws IOException, InterruptedException {
    Machine.assumeLinux("the programs script and timeout");
    Path script = Files.writeString(folder.resolve("commands"), commands);
    ProcessBuilder builder =
        new ProcessBuilder(
                "timeout", LIMIT, "script", "-qefc", "exec bash -e " + script, "/dev/null")
            .directory(folder.toFile())
            .redirectErrorStream(true);
    builder.environment().clear();
    builder.environment().put("PATH", System.getenv("PATH"));
    builder.environment().putAll(StateHome.variables());
    builder.environment().putAll(environment);
    Process process = builder.start();
    StringBuilder output = new StringBuilder();
    try (Reader reader = process.inputReader();
        var input = process.outputWriter()) {
      for (int next = reader.read(); next >= 0; next = reader.read()) {
        output.append((char) next);
        String answer = next == ' ' || next == '\n' ? answers.apply(output.toString()) : "";
        if (!answer.isEmpty()) {
          input.write(answer.equals(CTRL_C) || answer.equals(CTRL_Z) ? answer : answer + "\n");
          input.flush();
        }
      }
    }
    if (process.waitFor() != 0) {
      throw new IllegalStateException(
          "These commands failed:\n" + commands + "\nOutput:\n" + output);
    }
    return output.toString();
  }

  /**
   * Returns whether this machine has util-linux's {@code script}. Others take different options.
   */
  public static boolean isAvailable() {
    try (var version = new ProcessBuilder("script", "--version").start().getInputStream()) {
      return Machine.isLinux()
          && new String(version.readAllBytes(), StandardCharsets.UTF_8).contains("util-linux");
    } catch (IOException missing) {
      return false;
    }
  }

  /** Returns what the screen shows after this output, without colours and erased lines. */
  public static String screenOf(String output) {
    return output
        .replace("\r\n", "\n")
        .replaceAll("(?md)^.*\r", "")
        .replaceAll("\\e\\[[\\d;]*[mK]", "");
  }
}
