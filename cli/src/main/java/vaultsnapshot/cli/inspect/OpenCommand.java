package vaultsnapshot.cli.inspect;

import java.io.File;
import java.io.IOException;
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
import vaultsnapshot.cli.cluster.WarningTexts;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.cli.context.Deadlines;
import vaultsnapshot.cli.context.ExitCode;
import vaultsnapshot.cli.context.Trait;
import vaultsnapshot.cli.context.Traits;
import vaultsnapshot.cli.options.MaxAgeOption;
import vaultsnapshot.cli.options.SnapshotArgument;
import vaultsnapshot.cli.options.SpareKeyOption;
import vaultsnapshot.cli.selection.DamageWarning;
import vaultsnapshot.cli.selection.SelectedSnapshot;
import vaultsnapshot.cli.selection.SnapshotSelector;
import vaultsnapshot.cli.selection.TemporarySnapshot;
import vaultsnapshot.cli.terminal.ListLimit;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.recovery.server.InstalledServer;
import vaultsnapshot.recovery.server.ServerVariables;
import vaultsnapshot.recovery.server.TemporaryServer;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.ServerVersion;
import vaultsnapshot.recovery.snapshot.damage.RecordCheck;
import vaultsnapshot.recovery.snapshot.edit.RewriteReport;
import vaultsnapshot.recovery.snapshot.origin.SnapshotOrigin;

/** Opens a snapshot in a temporary server. */
@Traits({Trait.CHANGES_NO_CLUSTER, Trait.READS_HISTORY, Trait.MAY_GUESS_STACK})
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
  private static final int COMMAND_TIMEOUT_SECONDS = 5;

  private static final Duration MAX_AGE_OF_NEWEST = Duration.ofDays(7);

  private final CommandContext context;

  @Spec private CommandSpec specification = CommandSpec.create();

  @Parameters(
      paramLabel = "SNAPSHOT -- COMMAND",
      hideParamSyntax = true,
      description = {
        SnapshotSelector.DESCRIPTION,
        "COMMAND runs with the temporary server's address and token in its environment,"
            + " and its exit code is passed through. Without a command, the server runs until"
            + " you press Ctrl-C."
      })
  private List<String> words = List.of();

  @Option(names = "--snapshot", paramLabel = "SNAPSHOT", description = "The same as SNAPSHOT.")
  private Optional<String> option = Optional.empty();

  private String argument = "";
  private List<String> command = List.of();

  @Option(
      names = "--record",
      description =
          "Save COMMAND's success or failure in CloudWatch, so that 'status' shows it as the latest restore test. With --history, only print it.")
  private boolean record;

  @Mixin private final MaxAgeOption maxAge = new MaxAgeOption();

  @Mixin private final SpareKeyOption spareKey = new SpareKeyOption();

  public OpenCommand(CommandContext context) {
    this.context = context;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    splitWords();
    if (record) {
      RestoreTestRecorder test = RestoreTestRecorder.forSnapshot(context, argument);
      return test.run(() -> openAndRun(Optional.of(test)), this::report);
    }
    return openAndRun(Optional.empty());
  }

  /** Prints a failure as if the command had thrown it, and returns its exit code. */
  private int report(Exception failure) {
    CommandLine commandLine = specification.commandLine();
    try {
      return commandLine
          .getExecutionExceptionHandler()
          .handleExecutionException(failure, commandLine, commandLine.getParseResult());
    } catch (Exception unreported) { // Picocli declares it, but our handler throws nothing.
      throw new IllegalStateException(unreported);
    }
  }

  private int openAndRun(Optional<RestoreTestRecorder> test)
      throws IOException, InterruptedException {
    requireProgram();
    try (TemporaryServer server = open(test)) {
      return command.isEmpty() ? keepOpen(server) : run(server);
    }
  }

  /**
   * Splits the positional arguments into the snapshot and the command to run. Picocli drops the
   * {@code --} between them, so its position is taken from the original arguments.
   */
  private void splitWords() throws InvalidInputException {
    List<String> typed = specification.commandLine().getParseResult().expandedArgs();
    int separator = typed.indexOf("--");
    int before = words.size() - (separator < 0 ? 0 : typed.size() - separator - 1);
    // If -- comes first, as in "open -- FILE COMMAND", the next word is still the snapshot. This
    // allows a file name that begins with a dash.
    if (before == 0 && option.isEmpty() && !words.isEmpty()) {
      before = 1;
    }
    command = words.subList(before, words.size());
    if (before > 1 || (command.isEmpty() && (record || separator >= 0))) {
      throw new InvalidInputException(
          "Invalid arguments",
          (record && command.isEmpty() ? "--record needs a command to run as the test, so " : "")
              + "put the command after --, for example: open %snewest -- vault kv get a/b"
                  .formatted(record ? "--record " : ""));
    }
    argument =
        SnapshotArgument.required(
            words.stream().limit(before).findFirst(), option, context.clock());
  }

  /**
   * Fails if the command to run isn't on the PATH, so that a typo is reported before the snapshot
   * is downloaded.
   */
  private void requireProgram() throws InvalidInputException {
    if (!command.isEmpty() && InstalledServer.findProgram(path(), command.getFirst()).isEmpty()) {
      throw new InvalidInputException(
          "The command '%s' isn't a program on your PATH".formatted(command.getFirst()));
    }
  }

  private String path() {
    return context.variables().getOrDefault("PATH", "");
  }

  private TemporaryServer open(Optional<RestoreTestRecorder> test)
      throws IOException, InterruptedException {
    Instant deadline = Deadlines.forTransfer();
    try (SelectedSnapshot selected =
        SnapshotSelector.select(
            context,
            argument,
            record
                ? SnapshotSelector.OnUnreadableMatch.FAILS
                : SnapshotSelector.OnUnreadableMatch.WARNS)) {
      context.inform("Snapshot: " + selected.location());
      if (record && !maxAge.isGiven()) {
        warnIfOld(selected);
      }
      SelectedSnapshot watched = test.map(running -> running.watch(selected)).orElse(selected);
      maxAge.require(context, selected::takenAt);
      String reported = selected.reportedVersion().orElse("");
      ServerVersion version =
          SnapshotOrigin.readBeginning(selected.openArchive(deadline))
              .newestVersion()
              .withReportedVersion(reported);
      InstalledServer program = InstalledServer.find(path(), version);
      context.inform("Server:   %s, %s".formatted(program.version(), program.program()));
      if (program.version().isOpenBao() != version.isOpenBao()) {
        context.warn(
            "Warning: The snapshot comes from %s, but your PATH has no suitable '%s'. The CLI converts the data for %s instead, so this run doesn't test a restore into your cluster's product."
                .formatted(version, version.isOpenBao() ? "bao" : "vault", program.version()));
      }
      test.ifPresent(running -> running.noteServer(program));
      try (TemporarySnapshot file = TemporarySnapshot.unpack(context, watched);
          OpenSnapshot source = spareKey.open(context, file.postponeRaftIndexCheckIfExternal())) {
        // Decrypt every storage record to find damage. The temporary server gets no leases and
        // reads few records, so a successful start proves little.
        RecordCheck records = RecordCheck.of(source);
        if (record) {
          records.requireIntact();
        } else if (!records.damaged().isEmpty()) {
          context.warn(DamageWarning.ofSnapshot(file.location(), records.damaged()));
        }
        context.inform("Starting a temporary server.");
        TemporaryServer server = TemporaryServer.start(program, context.temporaryDirectory());
        try {
          context.inform("Waiting until the server has loaded the snapshot.");
          RewriteReport report =
              server.load(source, ServerVersion.of(source).withReportedVersion(reported), deadline);
          WarningTexts.report(report, ListLimit.NONE).lines().forEach(context::inform);
          context.inform(
              "Warning: Old credentials work on the temporary server. Other users of this machine can log in with any password or secret ID from the snapshot, even if you have since revoked it.");
          String time = selected.takenAt().map(" (taken %s)"::formatted).orElse("");
          context.inform(
              selected.title()
                  + time
                  + " is open on a temporary server. Its writes and tokens don't reach your cluster. But its secrets, passwords and secret IDs are real, and so are its transit, CA and signing keys: your systems trust what it signs.");
          return server;
        } catch (IOException | InterruptedException | RuntimeException failure) {
          server.close();
          throw failure;
        }
      }
    }
  }

  /** A job that still names an abandoned bucket would otherwise pass forever without a word. */
  private void warnIfOld(SelectedSnapshot selected) throws InterruptedException {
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

  /** Shows how to use the server, and waits for Ctrl-C. */
  private int keepOpen(TemporaryServer server) throws IOException, InterruptedException {
    context.printData(new ServerVariables(server).exports(context.variables()));
    if (server.hasWebUi(Deadlines.forLookup())) {
      context.print("Web UI: " + server.address() + "/ui");
    }
    context.print("Press Ctrl-C to stop the server and delete its data.");
    try {
      server.awaitEnd();
      return ExitCode.FAILED;
    } catch (InterruptedException closed) {
      throw new InterruptedException("Stopped the temporary server and deleted its data.");
    }
  }

  private int run(TemporaryServer server) throws IOException, InterruptedException {
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .inheritIO()
            .redirectInput(ProcessBuilder.Redirect.from(new File("/dev/null")));
    builder.environment().clear();
    builder.environment().putAll(new ServerVariables(server).replaceIn(context.variables()));
    Process process = builder.start();
    try {
      return process.waitFor();
    } catch (InterruptedException closed) {
      process.destroy();
      if (!process.waitFor(COMMAND_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
        process.destroyForcibly();
      }
      throw closed;
    }
  }
}
