package vaultsnapshot.cli.approval;

import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.Spec;
import vaultsnapshot.cli.advice.RawCommandLine;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.cli.options.ClusterLogin;
import vaultsnapshot.cli.plan.PlanReport.Operation;
import vaultsnapshot.cli.plan.saved.SavedPlan;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.core.vault.VaultClient;
import vaultsnapshot.core.vault.http.HttpTransport;
import vaultsnapshot.recovery.tasks.ParallelCalls;

/** The options of {@code recover} and {@code undo} for showing, saving and applying a plan. */
public final class PlanOptions {
  /**
   * The options that can accompany {@code --plan}, because they don't select what to write. A saved
   * plan would silently ignore any other.
   */
  private static final Set<String> OPTIONS_ALLOWED_WITH_PLAN =
      Set.of(
          "--plan",
          "--dry-run",
          "--all",
          "--json",
          "--parallelism",
          "--no-backup",
          "--yes",
          "--confirm",
          "--allow-lost-writes",
          "--spare-key",
          "--cluster",
          "--history",
          "--profile",
          "--region");

  @Option(names = "--dry-run", description = "Show the plan, and change nothing.")
  private boolean dryRun;

  @Option(names = "--all", description = "Show a long plan in full instead of shortening it.")
  private boolean all;

  @Option(names = "--json", description = "Print the plan and the result as JSON.")
  private boolean json;

  @Option(
      names = "--out",
      paramLabel = "FILE",
      description = "Save the plan to FILE, and change nothing.")
  private Optional<Path> out = Optional.empty();

  @Option(
      names = "--plan",
      paramLabel = "FILE",
      description = "Apply a saved plan. Changes nothing if the plan is out of date.")
  private Optional<Path> plan = Optional.empty();

  @Option(
      names = "--parallelism",
      paramLabel = "N",
      description =
          "Send up to N reads and writes to Vault at once, from 1 to 64 (default: 8). More is faster over a slow link, but can trip a rate limit quota.")
  private int parallelism = ParallelCalls.DEFAULT_THREADS;

  @Option(
      names = "--no-backup",
      description =
          "Skip the two local snapshots with which you could revert this run. A pause still takes its own backup.")
  private boolean noBackup;

  @Spec(Spec.Target.MIXEE)
  private CommandSpec command = CommandSpec.create();

  /** Creates the run's Vault client, which the caller closes. */
  public VaultClient connect(CommandContext context) throws InvalidInputException {
    if (parallelism < 1 || parallelism > HttpTransport.MAX_PARALLELISM) {
      throw new InvalidInputException(
          "--parallelism must be from 1 to %d".formatted(HttpTransport.MAX_PARALLELISM));
    }
    return ClusterLogin.newRetryingClient(context, parallelism);
  }

  RawCommandLine typedCommand() {
    return RawCommandLine.of(command);
  }

  boolean skipsBackup() {
    return noBackup;
  }

  boolean hasAllOption() {
    return all;
  }

  public boolean hasJsonOption() {
    return json;
  }

  public boolean isDryRun() {
    return dryRun || out.isPresent();
  }

  public Optional<Path> outFile() {
    return out;
  }

  /** Prints less, if a person reads the output on a terminal and will be asked every question. */
  public void useCompactModeIfAttended(CommandContext context, ParseResult arguments) {
    if (Stream.of("--all", "--yes", "--confirm", "--json", "--dry-run", "--out")
        .noneMatch(arguments::hasMatchedOption)) {
      context.useCompactModeOnTerminal();
    }
  }

  public PromptPolicy promptPolicy(
      CommandContext context, boolean hasYesOption, PauseOptions pauseOptions) {
    return new PromptPolicy(
        context.isInteractive(),
        isDryRun(),
        hasYesOption,
        /* hasConfirmOption= */ pauseOptions.confirmedHost().isPresent(),
        /* hasJsonOption= */ json,
        /* hasOutOption= */ out.isPresent(),
        /* appliesSavedPlan= */ plan.isPresent());
  }

  /** Returns whether to print lists in full: with {@code --all}, or for a script. */
  public boolean showsFullLists(CommandContext context) {
    return all || context.layouts().out().isPlain();
  }

  /** Call this before the user enters any unseal key. Returns nothing without {@code --plan}. */
  public Optional<SavedPlan> checkOutFileAndReadPlan(Operation operation, ParseResult arguments)
      throws InvalidInputException {
    if (out.isPresent()) {
      SavedPlan.requireWritable(out.get());
    }
    if (plan.isEmpty()) {
      return Optional.empty();
    }
    Optional<String> conflict =
        arguments.matchedOptions().stream()
            .map(OptionSpec::longestName)
            .filter(name -> !OPTIONS_ALLOWED_WITH_PLAN.contains(name))
            .findFirst()
            .or(() -> arguments.matchedPositionals().stream().map(ArgSpec::paramLabel).findFirst());
    if (conflict.isPresent()) {
      throw new InvalidInputException(
          "--plan can't be combined with %s, because the saved plan already defines what to write"
              .formatted(conflict.get()));
    }
    return Optional.of(SavedPlan.read(plan.get(), operation));
  }
}
