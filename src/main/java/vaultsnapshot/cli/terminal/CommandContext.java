package vaultsnapshot.cli.terminal;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import vaultsnapshot.core.config.Environment;
import vaultsnapshot.core.config.VaultVariables;

/**
 * The environment variables, streams and clock of a command.
 *
 * @param terminal whether a user can answer questions and watch the progress
 */
public record CommandContext(
    Map<String, String> variables,
    InputStream in,
    PrintStream out,
    PrintStream err,
    boolean terminal,
    InstantSource clock,
    ClusterChoice cluster) {
  public static final String DRY_RUN = "This was a dry run. Nothing was changed.";

  /** Creates a context that ignores a samconfig.toml in the current folder. */
  public CommandContext(
      Map<String, String> variables,
      InputStream in,
      PrintStream out,
      PrintStream err,
      boolean terminal,
      InstantSource clock) {
    this(variables, in, out, err, terminal, clock, new ClusterChoice(Optional.empty()));
  }

  /** Prints a line of the command's result. */
  public void print(String line) {
    out.println(line);
  }

  /** Prints a line about progress or a problem, to standard error. */
  public void note(String line) {
    err.println(line);
  }

  /**
   * Prints a question and returns the answer without blanks.
   *
   * @param expected what the user should type, for the error message
   */
  public String ask(String question, String expected) throws IOException, InterruptedException {
    StandardInput.discardUnread();
    out.print(question);
    out.flush();
    return new String(StandardInput.readText(in, expected), UTF_8).replaceAll("\\s", "");
  }

  /** Asks a question, and returns whether the answer is yes. */
  public boolean confirms(String question) throws IOException, InterruptedException {
    return ask(question + " [y/N]\n", "yes or no").matches("(?i)y|yes");
  }

  /** Returns the same context with another standard input. */
  public CommandContext with(InputStream input) {
    return new CommandContext(variables, input, out, err, terminal, clock, cluster);
  }

  /** Returns the namespace for secrets. It is empty for the root namespace. */
  public String namespace() {
    return VaultVariables.namespace(environment());
  }

  /** Returns the environment variables and what {@code --cluster} sets, with no problems yet. */
  public Environment environment() {
    return VaultVariables.withBaoVariables(cluster.forWriting(variables));
  }

  /** Returns the folder for temporary files: {@code TMPDIR}, which Java ignores, or /tmp. */
  public Path temporaryFolder() {
    String folder = variables.getOrDefault("TMPDIR", "");
    return Path.of(folder.isEmpty() ? System.getProperty("java.io.tmpdir") : folder);
  }
}
