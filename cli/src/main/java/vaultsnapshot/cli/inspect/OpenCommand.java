package vaultsnapshot.cli.inspect;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import vaultsnapshot.cli.cluster.RestoreWarningTexts;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.cli.context.Deadlines;
import vaultsnapshot.cli.context.ExitCode;
import vaultsnapshot.cli.context.Trait;
import vaultsnapshot.cli.context.Traits;
import vaultsnapshot.cli.options.MaxAgeOption;
import vaultsnapshot.cli.options.SnapshotArgument;
import vaultsnapshot.cli.options.SpareKeyOption;
import vaultsnapshot.cli.selection.DamageFilter;
import vaultsnapshot.cli.selection.SelectedSnapshot;
import vaultsnapshot.cli.selection.SnapshotSelector;
import vaultsnapshot.cli.selection.SnapshotSelector.OnUnreadableFile;
import vaultsnapshot.cli.selection.UnpackedSnapshot;
import vaultsnapshot.cli.terminal.ListLimit;
import vaultsnapshot.cli.terminal.TerminalProbe;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.errors.InputProblems;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.recovery.server.ClientVariables;
import vaultsnapshot.recovery.server.ServerBinary;
import vaultsnapshot.recovery.server.TemporaryServer;
import vaultsnapshot.recovery.snapshot.ServerVersion;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.damage.DecryptionScan;
import vaultsnapshot.recovery.snapshot.edit.RewriteReport;
import vaultsnapshot.recovery.snapshot.origin.SnapshotOrigin;

/** Opens a snapshot in a temporary server. */
@Traits({Trait.LEAVES_CLUSTER_UNCHANGED, Trait.HAS_HISTORY_OPTION, Trait.MAY_GUESS_STACK})
@Command(
    name = "open",
    mixinStandardHelpOptions = true,
    header = "Start a temporary server with a snapshot's data.",
    footer = {
      "  vault-snapshot open newest",
      "  vault-snapshot open 2026-11-22 -- vault kv get secret/app/db"
    },
    description =
        "Starts your installed 'vault' or 'bao' binary as a temporary server with the"
            + " snapshot's data. The server is reachable only from this machine and doesn't"
            + " contact external systems. Your cluster isn't changed.",
    customSynopsis = "vault-snapshot open [--record] SNAPSHOT [-- COMMAND...]")
public final class OpenCommand implements Callable<Integer> {

  /** How long the child process gets to exit after Ctrl-C, before it is killed. */
  private static final int EXIT_GRACE_SECONDS = 5;

  private static final Duration MAX_AGE_OF_NEWEST = Duration.ofDays(7);

  private final CommandContext context;
  private final KeyFilteringInput input;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Parameters(
      paramLabel = "SNAPSHOT -- COMMAND",
      hideParamSyntax = true,
      description = {
        SnapshotSelector.ARGUMENT_HELP,
        "COMMAND runs with the temporary server's address and token in its environment,"
            + " and its exit code is passed through. It gets the rest of standard input, except"
            + " for lines with a key or a token. Without a command, the server runs until"
            + " you press Ctrl-C."
      })
  private List<String> snapshotAndCommand = List.of();

  @Option(names = "--snapshot", paramLabel = "SNAPSHOT", description = "The same as SNAPSHOT.")
  private Optional<String> snapshotOption = Optional.empty();

  @Option(
      names = "--record",
      description =
          "Save COMMAND's success or failure in CloudWatch, so that 'status' shows it as the latest restore test. With --history, only print it.")
  private boolean recordsResult;

  @Mixin private final MaxAgeOption maxAge = new MaxAgeOption();

  @Mixin private final SpareKeyOption spareKey = new SpareKeyOption();

  private record Arguments(String snapshot, List<String> command) {}

  public OpenCommand(CommandContext context) {
    this.input = new KeyFilteringInput(context.in());
    this.context = context.withInput(input);
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    Arguments arguments = parseArguments();
    if (recordsResult) {
      RestoreTestRecorder recorder = RestoreTestRecorder.forSnapshot(context, arguments.snapshot());
      return recorder.run(() -> openAndRun(arguments, Optional.of(recorder)), this::reportFailure);
    }
    return openAndRun(arguments, /* recorder= */ Optional.empty());
  }

  /** Prints a failure as if the command had thrown it, and returns its exit code. */
  private int reportFailure(Exception failure) {
    CommandLine commandLine = spec.commandLine();
    try {
      return commandLine
          .getExecutionExceptionHandler()
          .handleExecutionException(failure, commandLine, commandLine.getParseResult());
    } catch (Exception handlerFailure) { // Picocli declares it, but our handler throws nothing.
      throw new IllegalStateException(handlerFailure);
    }
  }

  private int openAndRun(Arguments arguments, Optional<RestoreTestRecorder> recorder)
      throws IOException, InterruptedException {
    List<String> command = arguments.command();
    requireOnPath(command);
    try (TemporaryServer server = openSnapshot(arguments.snapshot(), recorder)) {
      return command.isEmpty() ? keepOpen(server) : runCommand(command, server);
    }
  }

  /** Picocli drops the {@code --} before the command, so this finds it in the typed arguments. */
  private Arguments parseArguments() throws InvalidInputException {
    List<String> typedArguments = spec.commandLine().getParseResult().expandedArgs();
    int separatorIndex = typedArguments.indexOf("--");
    int countAfterSeparator = separatorIndex < 0 ? 0 : typedArguments.size() - separatorIndex - 1;
    int snapshotCount = snapshotAndCommand.size() - countAfterSeparator;
    // If -- comes first, as in "open -- FILE COMMAND", the next word is still the snapshot. This
    // allows a file name that begins with a dash.
    if (snapshotCount == 0 && snapshotOption.isEmpty() && !snapshotAndCommand.isEmpty()) {
      snapshotCount = 1;
    }
    List<String> command = snapshotAndCommand.subList(snapshotCount, snapshotAndCommand.size());
    boolean needsCommand = recordsResult || separatorIndex >= 0;
    if (snapshotCount > 1 || (needsCommand && command.isEmpty())) {
      throw new InvalidInputException(
          "Invalid arguments",
          (recordsResult && command.isEmpty()
                  ? "--record needs a command to run as the test, so "
                  : "")
              + "put the command after --, for example: open %snewest -- vault kv get a/b"
                  .formatted(recordsResult ? "--record " : ""));
    }
    Optional<String> snapshot = snapshotAndCommand.stream().limit(snapshotCount).findFirst();
    return new Arguments(
        SnapshotArgument.requireValue(snapshot, snapshotOption, context.clock()), command);
  }

  /** Reports a typo before the snapshot is downloaded. */
  private void requireOnPath(List<String> command) throws InvalidInputException {
    if (!command.isEmpty()
        && ServerBinary.findProgram(pathVariable(), command.getFirst()).isEmpty()) {
      throw new InvalidInputException(
          "The command '%s' isn't a program on your PATH".formatted(command.getFirst()));
    }
  }

  private String pathVariable() {
    return context.variables().getOrDefault("PATH", "");
  }

  private TemporaryServer openSnapshot(String argument, Optional<RestoreTestRecorder> recorder)
      throws IOException, InterruptedException {
    Instant deadline = Deadlines.forTransfer();
    OnUnreadableFile onUnreadable = recordsResult ? OnUnreadableFile.FAIL : OnUnreadableFile.WARN;
    try (SelectedSnapshot selected = SnapshotSelector.select(context, argument, onUnreadable)) {
      context.printStderr("Snapshot: " + selected.location());
      if (recordsResult && !maxAge.isGiven()) {
        warnIfOld(argument, selected);
      }
      recorder.ifPresent(each -> each.trackSnapshot(selected));
      maxAge.requireRecentEnough(context, selected::takenAt);

      String reportedVersion = selected.serverVersion().orElse("");
      ServerVersion estimatedVersion =
          SnapshotOrigin.fromArchiveStart(selected.openArchive(deadline)).highestVersionRun();
      ServerBinary binary = findServer(estimatedVersion.withNumber(reportedVersion));
      recorder.ifPresent(each -> each.trackServer(binary));

      try (UnpackedSnapshot file =
              recorder.isPresent()
                  ? recorder.get().unpackAndHash(selected)
                  : UnpackedSnapshot.unpack(context, selected);
          UnsealedSnapshot source = spareKey.decrypt(context, file.skipRaftChecksIfOtherTool())) {
        checkStorageRecords(source, file.location());

        context.printStderr("Starting a temporary server.");
        TemporaryServer server = TemporaryServer.start(binary, context.temporaryDirectory());
        try {
          context.printStderr("Waiting until the server has loaded the snapshot.");
          ServerVersion version = ServerVersion.lastInstalled(source).withNumber(reportedVersion);
          printOpened(selected, server.load(source, version, deadline));
          return server;
        } catch (IOException | InterruptedException | RuntimeException failure) {
          server.close();
          throw failure;
        }
      }
    }
  }

  private ServerBinary findServer(ServerVersion version) throws IOException, InterruptedException {
    ServerBinary binary = ServerBinary.find(pathVariable(), version);
    context.printStderr("Server:   %s, %s".formatted(binary.version(), binary.program()));
    if (binary.version().isOpenBao() != version.isOpenBao()) {
      context.warn(
          "Warning: The snapshot comes from %s, but your PATH has no suitable '%s'. The CLI converts the data for %s instead, so this run doesn't test a restore into your cluster's product."
              .formatted(version, version.isOpenBao() ? "bao" : "vault", binary.version()));
    }
    return binary;
  }

  /** Decrypts every record, because the server gets no leases and reads few others at startup. */
  private void checkStorageRecords(UnsealedSnapshot source, String location) throws IOException {
    DecryptionScan decryptionScan = DecryptionScan.of(source);
    if (recordsResult) {
      decryptionScan.requireIntact();
    } else if (!decryptionScan.damagedRecords().isEmpty()) {
      context.warn(DamageFilter.messageForSnapshot(location, decryptionScan.damagedRecords()));
    }
  }

  private void printOpened(SelectedSnapshot selected, RewriteReport report)
      throws InterruptedException {
    RestoreWarningTexts.formatRewriteReport(report, ListLimit.UNLIMITED)
        .lines()
        .forEach(context::printStderr);
    context.printStderr(
        "Warning: Old credentials work on the temporary server. Other users of this machine can log in with any password or secret ID from the snapshot, even if you have since revoked it.");
    String time = selected.takenAt().map(at -> " (taken " + at + ")").orElse("");
    context.printStderr(
        selected.displayName()
            + time
            + " is open on a temporary server. Its writes and tokens don't reach your cluster. But its secrets, passwords and secret IDs are real, and so are its transit, CA and signing keys: your systems trust what it signs.");
  }

  /** A job that still names an abandoned bucket would otherwise pass forever without a word. */
  private void warnIfOld(String argument, SelectedSnapshot selected) throws InterruptedException {
    if (List.of(SnapshotSelector.NEWEST, "latest").contains(argument)) {
      selected
          .takenAt()
          .map(time -> Duration.between(time, context.clock().instant()))
          .filter(age -> age.compareTo(MAX_AGE_OF_NEWEST) > 0)
          .ifPresent(age ->
              context.warn(
                  "Warning: The newest snapshot is %d days old, so this test says nothing about current backups. Check that backups still run, and that this job names their bucket."
                      .formatted(age.toDays())));
    }
  }

  private int keepOpen(TemporaryServer server) throws IOException, InterruptedException {
    context.printRaw(new ClientVariables(server).exportCommands(context.variables()));
    if (server.hasWebUi(Deadlines.forRequest())) {
      context.print("Web UI: " + server.address() + "/ui");
    }
    context.print("Press Ctrl-C to stop the server and delete its data.");
    try {
      server.awaitExit();
      return ExitCode.FAILED; // The server only ends by itself after an error.
    } catch (InterruptedException interruption) {
      throw new InterruptedException("Stopped the temporary server and deleted its data.");
    }
  }

  private int runCommand(List<String> command, TemporaryServer server)
      throws IOException, InterruptedException {
    boolean inheritsInput =
        TerminalProbe.isTerminal(TerminalProbe.STDIN) || !input.isMeantFor(command);
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .inheritIO()
            .redirectInput(inheritsInput ? Redirect.INHERIT : Redirect.PIPE);
    builder.environment().clear();
    builder.environment().putAll(new ClientVariables(server).applyTo(context.variables()));
    Process process = builder.start();
    if (!inheritsInput) {
      input.startForwardingTo(process.getOutputStream());
    }
    try {
      int exitCode = process.waitFor();
      reportWithheldLines();
      if (exitCode == ExitCode.SUCCESS && input.hasWithheldStepOf(command)) {
        throw new ExplainedException(
            "The script ran without a withheld line, so its result proves nothing. Pass the script as a file instead.");
      }
      return exitCode;
    } catch (InterruptedException interruption) {
      process.destroy();
      if (!process.waitFor(EXIT_GRACE_SECONDS, TimeUnit.SECONDS)) {
        process.destroyForcibly();
      }
      throw interruption;
    }
  }

  private void reportWithheldLines() {
    List<String> numbers = input.withheldLineNumbers().stream().map(String::valueOf).toList();
    if (!numbers.isEmpty()) {
      context.printStderr(
          "The command didn't get these lines of standard input, because they seem to contain a key or a token: "
              + InputProblems.joinFirstTen(numbers, ", "));
    }
  }
}
