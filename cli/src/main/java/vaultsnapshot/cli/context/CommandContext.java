package vaultsnapshot.cli.context;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.InstantSource;
import java.time.ZoneId;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import vaultsnapshot.account.AwsProfileChoice;
import vaultsnapshot.cli.terminal.HiddenInput;
import vaultsnapshot.cli.terminal.Layout;
import vaultsnapshot.cli.terminal.Line;
import vaultsnapshot.cli.terminal.OutputMode;
import vaultsnapshot.cli.terminal.OutputState;
import vaultsnapshot.cli.terminal.RedirectedOutput;
import vaultsnapshot.cli.terminal.SafeOutput;
import vaultsnapshot.cli.terminal.SecretsInArguments;
import vaultsnapshot.cli.terminal.StandardInput;
import vaultsnapshot.cli.terminal.StatusLine;
import vaultsnapshot.cli.terminal.TextKind;
import vaultsnapshot.core.config.Environment;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.recovery.snapshot.seal.KeyLine;
import vaultsnapshot.recovery.snapshot.seal.SealAccess;
import vaultsnapshot.vault.VaultVariables;

/**
 * The environment variables, streams and clock of a command.
 *
 * @param isInteractive whether a user can answer questions and watch the progress
 * @param workingDirectory the absolute path of the directory in which a restore or a pause saves
 *     its backup
 */
public record CommandContext(
    Map<String, String> variables,
    InputStream in,
    PrintStream out,
    PrintStream err,
    boolean isInteractive,
    InstantSource clock,
    ClusterChoice clusterChoice,
    HistoryOption historyOption,
    HistoryCache historyCache,
    Layout.Streams layouts,
    LoginToken loginToken,
    AwsProfileChoice aws,
    StatusLine statusLine,
    OutputState outputState,
    Path workingDirectory) {
  public static final String DRY_RUN_MESSAGE = "This was a dry run. Nothing was changed.";

  private static final List<String> VARIABLES_PRINTED_IN_PATHS =
      List.of("VAULT_NAMESPACE", "BAO_NAMESPACE", "SNAPSHOT_PREFIX", "TMPDIR", "XDG_STATE_HOME");

  /** Creates a context that ignores a samconfig.toml in the current directory. */
  public CommandContext(
      Map<String, String> variables,
      InputStream in,
      PrintStream out,
      PrintStream err,
      boolean isInteractive,
      InstantSource clock) {
    this(variables, in, out, err, isInteractive, clock, new ClusterChoice(Optional.empty()));
  }

  /** Creates a context that prints plain text, without colours or line wrapping. */
  public CommandContext(
      Map<String, String> variables,
      InputStream in,
      PrintStream out,
      PrintStream err,
      boolean isInteractive,
      InstantSource clock,
      ClusterChoice clusterChoice) {
    this(
        variables,
        in,
        out,
        err,
        isInteractive,
        clock,
        clusterChoice,
        new HistoryOption(),
        new HistoryCache(),
        Layout.Streams.PLAIN,
        new LoginToken(variables),
        new AwsProfileChoice(variables),
        new StatusLine(err),
        new OutputState(),
        Path.of("").toAbsolutePath());
  }

  /** Prints a line of the command's result. */
  public void print(String line) {
    flushPendingLines();
    layouts.out().println(out, line, Layout.Colour.NONE);
  }

  /** Prints a line to standard output, unless its kind has another place. */
  public void print(TextKind kind, String line) {
    printByKind(kind, line, this::print);
  }

  /** Prints rendered lines to standard output. */
  public void printLines(List<Line> lines) {
    statusLine.erase();
    Line.print(lines, out, layouts.out());
  }

  /** Prints a plan, whose header names the snapshots that were read for it. */
  public void printPlan(List<Line> lines) {
    outputState.drainSnapshotLines();
    printLines(lines);
  }

  /** Prints a line of the command's result that reports a failure. */
  public void printFailure(String line) {
    flushPendingLines();
    layouts.out().println(out, line, Layout.Colour.RED);
  }

  /**
   * Prints text to standard output without wrapping or colours. This is for JSON, secrets, tables
   * and lines that people save.
   */
  public void printData(String text) {
    flushPendingLines();
    out.println(text);
  }

  /** Prints a line about progress or a problem, to standard error. */
  public void inform(String line) {
    flushPendingLines();
    layouts.err().println(err, line, Layout.Colour.NONE);
  }

  /** Prints a line to standard error, unless the output mode puts this kind of text elsewhere. */
  public void inform(TextKind kind, String line) {
    printByKind(kind, line, this::inform);
  }

  /**
   * Makes the output compact, if a person reads all of it on a terminal.
   *
   * @param typedArguments the command-line arguments, which a header doesn't repeat
   */
  public void compactIfOnTerminal(List<String> typedArguments) {
    if (isInteractive && layouts.shareDestination() && !layouts.out().isPlain()) {
      outputState.makeCompact(typedArguments);
    }
  }

  public OutputMode outputMode() {
    return outputState.outputMode();
  }

  private void printByKind(TextKind kind, String line, Consumer<String> printToScreen) {
    switch (outputMode().placeOf(kind)) {
      case SCREEN -> printToScreen.accept(line);
      case STATUS_LINE -> showStatus(line);
      case HEADER -> {
        outputState.addSnapshotLine(line);
        showStatus(line);
      }
      case DETAILS -> {
        outputState.addDetail(line);
        showStatus(line);
      }
      case REVERT_FILE -> {}
    }
  }

  private void showStatus(String line) {
    statusLine.show(layouts.err().window().cutToRow(Printable.escapeLine(line)));
  }

  /**
   * Erases the status line, and prints the lines about snapshots that were waiting for the plan's
   * header. An earlier warning, error or question must show which snapshot it is about.
   */
  private void flushPendingLines() {
    statusLine.erase();
    outputState
        .drainSnapshotLines()
        .forEach(line -> layouts.err().println(err, line, Layout.Colour.NONE));
  }

  /** Reports which of many steps is running. On a terminal, each line replaces the previous one. */
  public void showStep(String line) {
    if (isInteractive) {
      showStatus(line);
    } else {
      inform(line);
    }
  }

  /** Prints a warning to standard error. */
  public void warn(String line) {
    flushPendingLines();
    layouts.err().println(err, line, Layout.Colour.YELLOW);
  }

  /** Prints a note unless the command already has, as when it selects two snapshots. */
  public void informOnce(String line) {
    if (outputState.recordWarningIfNew(line)) {
      inform(line);
    }
  }

  /** Prints a warning unless the command already has. */
  public void warnOnce(String line) {
    if (outputState.recordWarningIfNew(line)) {
      warn(line);
    }
  }

  /** Prints an error message to standard error. */
  public void printError(String line) {
    flushPendingLines();
    layouts.err().println(err, line, Layout.Colour.RED);
  }

  /**
   * Prints a question and returns the answer with all whitespace removed.
   *
   * @param expectedAnswer a description of the expected answer, for the error message if the input
   *     ends
   */
  public String ask(String question, String expectedAnswer)
      throws IOException, InterruptedException {
    return askForLine(question, expectedAnswer).replaceAll("\\s", "");
  }

  /**
   * Prints a question and returns the answer. Unlike {@link #ask}, keeps the spaces between words.
   */
  public String askForLine(String question, String expectedAnswer)
      throws IOException, InterruptedException {
    flushPendingLines();
    HiddenInput.discardUnread();
    out.print(layouts.out().wrap(question));
    out.flush();
    RedirectedOutput.repeatQuestionIfRedirected(out);
    byte[] answer = StandardInput.readLine(in, expectedAnswer);
    // Skip lines that contain keys, because a script may have piped more unseal keys than the last
    // key prompt needed.
    while (!isInteractive && KeyLine.hasKey(answer)) {
      Arrays.fill(answer, (byte) 0);
      answer = StandardInput.readLine(in, expectedAnswer);
    }
    return new String(answer, UTF_8).strip();
  }

  /** Asks a question, and returns whether the answer is yes. */
  public boolean askYesOrNo(String question) throws IOException, InterruptedException {
    return askYesOrNo(question, "yes or no");
  }

  private boolean askYesOrNo(String question, String expectedAnswer)
      throws IOException, InterruptedException {
    return ask(question + (isInteractive ? " [y/N] " : " [y/N]\n"), expectedAnswer)
        .matches("(?i)y|yes");
  }

  /**
   * Asks a question, and returns whether the answer is yes. If standard input has ended, the error
   * suggests {@code --yes}.
   */
  public boolean askYesOrNoWithYesHint(String question) throws IOException, InterruptedException {
    return askYesOrNo(question, "yes or no. To confirm without a prompt, add --yes");
  }

  public CommandContext withWorkingDirectory(Path directory) {
    return new CommandContext(
        variables,
        in,
        out,
        err,
        isInteractive,
        clock,
        clusterChoice,
        historyOption,
        historyCache,
        layouts,
        loginToken,
        aws,
        statusLine,
        outputState,
        directory);
  }

  private CommandContext withStreams(
      InputStream in, PrintStream out, PrintStream err, Layout.Streams layouts) {
    return new CommandContext(
        variables,
        in,
        out,
        err,
        isInteractive,
        clock,
        clusterChoice,
        historyOption,
        historyCache,
        layouts,
        loginToken,
        aws,
        statusLine,
        outputState,
        workingDirectory);
  }

  public CommandContext withInput(InputStream input) {
    return withStreams(input, out, err, layouts);
  }

  /**
   * Returns a copy of this context that prints all text to standard error, which leaves standard
   * output free for a JSON document.
   */
  public CommandContext withTextOnStandardError() {
    return withStreams(in, err, err, new Layout.Streams(layouts.err(), layouts.err(), true));
  }

  /**
   * Returns the program's name for suggested commands. If the CLI isn't on the PATH, the launcher
   * script passes its path in a system property.
   */
  public static String programName() {
    return Printable.shellWord(System.getProperty("vaultsnapshot.program", "vault-snapshot"));
  }

  /** Returns a copy of this context with another standard output. */
  public CommandContext withOutput(PrintStream output) {
    return withStreams(in, output, err, layouts);
  }

  public CommandContext with(Layout.Streams newLayouts) {
    return withStreams(in, out, err, newLayouts);
  }

  /**
   * Returns a copy of this context that redacts these secrets on standard error, and any in the
   * variables that become part of paths.
   */
  public CommandContext withRedaction(SecretsInArguments secrets) {
    List<String> values =
        VARIABLES_PRINTED_IN_PATHS.stream().map(name -> variables.getOrDefault(name, "")).toList();
    return withStreams(in, out, new SafeOutput(err, secrets.withSecretsIn(values)), layouts);
  }

  /** Returns a copy of this context that prints nothing to standard error. */
  public CommandContext withoutStandardError() {
    return withStreams(in, out, new SafeOutput(OutputStream.nullOutputStream()), layouts);
  }

  /**
   * Returns the command-line options that make a suggested command use the same bucket, each with a
   * leading space.
   */
  public String bucketOptionsToSuggest() {
    return clusterChoice.optionToSuggest().map(" --cluster "::concat).orElse("")
        + aws.optionsToSuggest();
  }

  public SealAccess sealAccess() {
    return new SealAccess(environment().variables(), aws, clusterChoice::stackProfile);
  }

  /** Returns the Vault namespace from the environment. It is empty for the root namespace. */
  public String namespace() {
    return VaultVariables.namespace(environment());
  }

  /**
   * Returns the environment variables, including the bucket and cluster that {@code --cluster}
   * selects. Each call starts with an empty list of configuration problems.
   */
  public Environment environment() {
    return VaultVariables.withBaoVariables(clusterChoice.variablesForWriting(variables));
  }

  /**
   * Returns the variables of {@link #environment}. If VAULT_TOKEN isn't set, adds the token that
   * {@code vault login} last stored.
   */
  public Environment environmentWithToken() throws InvalidInputException {
    Environment environment = environment();
    if (environment.text("VAULT_TOKEN").isPresent()) {
      return environment;
    }
    Map<String, String> variablesWithToken = new HashMap<>(environment.variables());
    variablesWithToken.put("VAULT_TOKEN", loginToken.find());
    return new Environment(variablesWithToken, environment.problems());
  }

  /**
   * Converts a file name to a path, and expands a leading {@code ~/}. The shell doesn't expand it
   * in an answer to a prompt, or in {@code --out=~/plan.json}.
   */
  public Path resolveFile(String name) {
    String home = variables.getOrDefault("HOME", "");
    return name.startsWith("~/")
        ? Path.of(home.isEmpty() ? System.getProperty("user.home") : home, name.substring(2))
        : Path.of(name);
  }

  /**
   * Returns a path as a shell word, with {@code ~} for the home directory. Under {@code sudo} or
   * {@code doas}, the path is whole, because {@code ~} can mean another home in the user's shell.
   */
  public String shortPath(Path path) {
    Path home = resolveFile("~/");
    boolean isSwitchedUser =
        variables.containsKey("SUDO_USER") || variables.containsKey("DOAS_USER");
    return !isSwitchedUser && home.getNameCount() > 0 && path.startsWith(home)
        ? "~/" + Printable.shellWord(home.relativize(path).toString())
        : Printable.shellWord(path.toString());
  }

  /** Returns the machine's time zone. */
  public ZoneId zone() {
    String name = variables.getOrDefault("TZ", "");
    return ZoneId.getAvailableZoneIds().contains(name) ? ZoneId.of(name) : ZoneId.systemDefault();
  }

  /**
   * Returns the directory for temporary files: {@code TMPDIR} if it is set, or else Java's default.
   * Java itself ignores that variable.
   */
  public Path temporaryDirectory() {
    String directory = variables.getOrDefault("TMPDIR", "");
    return Path.of(directory.isEmpty() ? System.getProperty("java.io.tmpdir") : directory);
  }
}
