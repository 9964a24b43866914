package vaultsnapshot.cli;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.channels.ClosedByInterruptException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.RunLast;
import picocli.CommandLine.UnmatchedArgumentException;
import vaultsnapshot.cli.backups.ListCommand;
import vaultsnapshot.cli.backups.SnapshotCommand;
import vaultsnapshot.cli.backups.SpareKeyCommand;
import vaultsnapshot.cli.backups.VerifyCommand;
import vaultsnapshot.cli.inspect.DiffCommand;
import vaultsnapshot.cli.inspect.KvCommand;
import vaultsnapshot.cli.inspect.OpenCommand;
import vaultsnapshot.cli.inspect.UsageCommand;
import vaultsnapshot.cli.recover.EndPauseCommand;
import vaultsnapshot.cli.recover.RecoverCommand;
import vaultsnapshot.cli.recover.UndoCommand;
import vaultsnapshot.cli.restore.RaftCommand;
import vaultsnapshot.cli.restore.RestoreCommand;
import vaultsnapshot.cli.stack.BackupCommand;
import vaultsnapshot.cli.stack.CheckCommand;
import vaultsnapshot.cli.stack.SetupCommand;
import vaultsnapshot.cli.stack.StatusCommand;
import vaultsnapshot.cli.terminal.CommandContext;
import vaultsnapshot.cli.terminal.ExitCode;
import vaultsnapshot.core.archive.DamagedArchiveException;
import vaultsnapshot.core.backup.BackupException;
import vaultsnapshot.core.config.StorageSettings;
import vaultsnapshot.core.config.VaultVariables;
import vaultsnapshot.core.config.Version;
import vaultsnapshot.core.errors.Failures;
import vaultsnapshot.core.errors.InvalidInputException;

/** Runs the subcommands of {@code vault-snapshot} and reports their failures. */
@Command(
    name = "vault-snapshot",
    mixinStandardHelpOptions = true,
    description = "Take, check and restore snapshots of Vault and OpenBao clusters.",
    synopsisSubcommandLabel = "COMMAND",
    footer = {
      "Variables: SNAPSHOT_BUCKET, CLUSTER_NAME, AWS_REGION, AWS_PROFILE, VAULT_ADDR,",
      "VAULT_TOKEN, VAULT_CACERT, VAULT_TLS_SERVER_NAME, VAULT_CLIENT_CERT and _KEY",
      "(also with BAO_), HTTPS_PROXY, NO_PROXY, S3_PATH_STYLE, TMPDIR, STAGING.",
      "Exit codes: 0 success, 1 a damaged snapshot, a missing receipt or a failed",
      "check, 2 wrong arguments or settings, 3 any other failure, 130 Ctrl-C."
    })
public record Commands(CommandContext context) implements Callable<Integer> {
  /**
   * These commands change no cluster, so they run also if VAULT_ADDR and BAO_ADDR differ. All
   * others, and so each new one, refuse to guess which cluster the user means.
   */
  private static final Set<String> READ_ONLY =
      Set.of(
          "",
          "list",
          "verify",
          "snapshot",
          "open",
          "raft",
          "raft peers",
          "kv",
          "kv list",
          "kv get",
          "diff",
          "usage",
          "check",
          "status",
          "backup",
          "spare-key",
          "generate-completion");

  /** These commands need neither a bucket nor a stack. All others have the option --cluster. */
  private static final Set<String> WITHOUT_CLUSTER =
      Set.of("setup", "raft", "end-pause", "generate-completion");

  /** These commands store a backup in the bucket if they have one. */
  private static final Set<String> STORE_BACKUPS = Set.of("snapshot", "restore");

  /** Runs the command that the arguments name and returns its exit code. */
  public int run(String... arguments) {
    return withVersion(commandLine()).execute(arguments);
  }

  /** Prints the help, because no subcommand was given. */
  @Override
  public Integer call() {
    withVersion(commandLine()).usage(context.err());
    return ExitCode.USAGE;
  }

  /** Without a version, the option --version of a subcommand prints nothing. */
  private static CommandLine withVersion(CommandLine command) {
    command.getCommandSpec().version("vault-snapshot " + Version.NUMBER);
    command.getSubcommands().values().forEach(Commands::withVersion);
    return command;
  }

  CommandLine commandLine() {
    // An early version had this command. "verify" does the same.
    CommandLine inspect = new CommandLine(new VerifyCommand(context));
    inspect.getCommandSpec().usageMessage().hidden(true);
    // tools/release writes the output of this command into the archive.
    CommandLine completion = new CommandLine(new AutoComplete.GenerateCompletion());
    completion.getCommandSpec().usageMessage().hidden(true);
    // A command that changes no cluster also belongs in READ_ONLY.
    CommandLine root =
        new CommandLine(this)
            .addSubcommand(new ListCommand(context))
            .addSubcommand(new VerifyCommand(context))
            .addSubcommand(new SnapshotCommand(context))
            .addSubcommand(new RestoreCommand(context))
            .addSubcommand(new OpenCommand(context))
            .addSubcommand(new RaftCommand(context))
            .addSubcommand(new KvCommand(context))
            .addSubcommand(new RecoverCommand(context))
            .addSubcommand(new UndoCommand(context))
            .addSubcommand(new DiffCommand(context))
            .addSubcommand(new EndPauseCommand(context))
            .addSubcommand(new UsageCommand(context))
            .addSubcommand(new SetupCommand(context))
            .addSubcommand(new CheckCommand(context))
            .addSubcommand(new BackupCommand(context))
            .addSubcommand(new StatusCommand(context))
            .addSubcommand(new SpareKeyCommand(context))
            .addSubcommand("inspect", inspect)
            .addSubcommand(completion);
    addClusterOption(root);
    return root.setOut(new PrintWriter(context.out(), true, StandardCharsets.UTF_8))
        .setErr(new PrintWriter(context.err(), true, StandardCharsets.UTF_8))
        .setColorScheme(CommandLine.Help.defaultColorScheme(Ansi.OFF))
        .setExecutionStrategy(this::execute)
        .setParameterExceptionHandler((failure, _) -> reportUsageError(failure))
        .setExecutionExceptionHandler((failure, _, _) -> reportFailure(failure));
  }

  private void addClusterOption(CommandLine command) {
    if (WITHOUT_CLUSTER.contains(command.getCommandName())) {
      return;
    }
    if (command.getSubcommands().isEmpty()) {
      command.addMixin("cluster", context.cluster());
    }
    command.getSubcommands().values().forEach(this::addClusterOption);
  }

  private int execute(ParseResult arguments) {
    CommandLine command = arguments.asCommandLineList().getLast();
    if (mayChangeCluster(command) && !command.isUsageHelpRequested()) {
      VaultVariables.findConflict(context.environment())
          .ifPresent(message -> {
            throw new ParameterException(command, message);
          });
    }
    Optional<String> cluster = context.cluster().option();
    if (cluster.isPresent() && !StorageSettings.isValidClusterName(cluster.get())) {
      throw new ParameterException(
          command, "--cluster needs a cluster's name. 'vault-snapshot status' shows all names.");
    }
    if (cluster.isPresent()
        && STORE_BACKUPS.contains(command.getCommandName())
        && !command.isUsageHelpRequested()) {
      try {
        context.cluster().findBucket(context);
      } catch (IOException failure) {
        return reportFailure(failure);
      }
    }
    return new RunLast().execute(arguments);
  }

  static boolean mayChangeCluster(CommandLine command) {
    String words = command.getCommandSpec().qualifiedName().replaceFirst("^vault-snapshot ?", "");
    return !READ_ONLY.contains(words);
  }

  private int reportUsageError(ParameterException failure) {
    CommandLine command = failure.getCommandLine();
    List<String> subcommands =
        command.getSubcommands().values().stream()
            .map(CommandLine::getCommandSpec)
            .filter(subcommand -> !subcommand.usageMessage().hidden())
            .map(CommandSpec::name)
            .toList();
    context.note(
        failure instanceof UnmatchedArgumentException unmatched
            ? describeUnknown(unmatched, subcommands)
            : withoutValue(failure));
    if (!subcommands.isEmpty()) {
      context.note("Expected a command: " + String.join(", ", subcommands));
    }
    context.note("For help, run: " + command.getCommandSpec().qualifiedName() + " --help");
    return ExitCode.USAGE;
  }

  /** Shows no argument, because each can be a secret or end with one, as in --tokenSECRET. */
  private static String describeUnknown(
      UnmatchedArgumentException failure, List<String> subcommands) {
    String argument = failure.getUnmatched().getFirst();
    Optional<String> similar =
        subcommands.stream()
            .filter(name -> differentLetters(argument, name) <= 2)
            .min(Comparator.comparingInt(name -> differentLetters(argument, name)));
    if (similar.isPresent()) {
      return "Unknown command. Did you mean " + similar.get() + "?";
    }
    boolean option = argument.startsWith("-");
    return "Unknown %s (not shown, because it may contain a secret). %sNever pass a secret as an argument: other users can see it in the process list, and your shell saves it."
        .formatted(
            option ? "option" : "argument",
            option && !failure.getSuggestions().isEmpty()
                ? "Did you mean " + String.join(" or ", failure.getSuggestions()) + "? "
                : "");
  }

  /** Returns how many letters are only in one of the texts. Their order doesn't count. */
  private static int differentLetters(String typed, String name) {
    Collection<Integer> others =
        name.chars().boxed().collect(Collectors.toCollection(ArrayList::new));
    long added = typed.chars().boxed().filter(letter -> !others.remove(letter)).count();
    return (int) added + others.size();
  }

  /** Returns the message without the argument that isn't a number, a date or another known form. */
  private static String withoutValue(ParameterException failure) {
    String message = Optional.ofNullable(failure.getMessage()).orElse("Wrong arguments.");
    return Optional.ofNullable(failure.getValue())
        .filter(value -> !value.isEmpty())
        .map(value -> message.replaceAll("(?<!\\w)" + Pattern.quote(value) + "(?!\\w)", "..."))
        .orElse(message);
  }

  private int reportFailure(Exception failure) {
    if (failure instanceof InterruptedException || failure instanceof ClosedByInterruptException) {
      String message = Optional.ofNullable(failure.getMessage()).orElse("");
      context.note(message.matches("|sleep interrupted") ? "Interrupted." : message);
    } else if (failure instanceof BackupException backup
        ? backup.isExpected()
        : failure instanceof IOException) {
      context.note(Failures.message(failure));
    } else {
      context.note("Internal error. Please report it with this stack trace:");
      failure.printStackTrace(context.err());
    }
    return switch (failure) {
      case InvalidInputException _ -> ExitCode.USAGE;
      case DamagedArchiveException _ -> ExitCode.DAMAGED;
      default -> ExitCode.FAILED;
    };
  }
}
