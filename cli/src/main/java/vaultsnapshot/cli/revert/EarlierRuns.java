package vaultsnapshot.cli.revert;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import vaultsnapshot.cli.advice.ShellText;
import vaultsnapshot.cli.cluster.StateDirectory;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.core.text.Amounts;
import vaultsnapshot.core.text.TerminalText;
import vaultsnapshot.files.TextFile;
import vaultsnapshot.recovery.merge.UndoSelection;

/**
 * Reminds the user of their own runs in an undo's period. If a run replaced a value that no
 * scheduled snapshot has, the undo finds nothing to revert, and the run's backup has the only copy.
 *
 * <p>A reminder only quotes a run's {@code revert.txt}. The user decides whether to follow it.
 */
public final class EarlierRuns {
  private static final int MAX_SHOWN = 3;
  private static final int MAX_FILE_BYTES = 1 << 20;

  /** A snapshot's time is rounded to seconds. */
  private static final Duration ROUNDING_TOLERANCE = Duration.ofMillis(500);

  /**
   * Matches the rest of the line "To revert this run…:" (group 1), and the command below it (group
   * 2). The command must have its {@code --paths}, or it would revert others' work too.
   */
  private static final Pattern REVERT_COMMAND_PATTERN =
      Pattern.compile(
          "(?m)^" + RevertInstructions.UNDO_INTRODUCTION + "(.*:)\\h*\\R\\h+(.* --paths \\S.*)\\R");

  private EarlierRuns() {}

  /** What an undo covers. {@code fromFile} is the FROM snapshot, if that is a local file. */
  public record UndoScope(
      String clusterId,
      Instant from,
      Instant to,
      Optional<Path> fromFile,
      UndoSelection selection) {}

  private record Run(
      RunDirectory directory,
      String clusterId,
      Instant startedAt,
      String reminder,
      String revertAdvice) {}

  /** Returns a paragraph for each of the latest runs on this cluster between two snapshots. */
  public static List<String> reminders(CommandContext context, UndoScope undoScope) {
    return reminders(context, undoScope, /* withCommands= */ true);
  }

  /** Only names the files, because a script may run the first command that a refusal prints. */
  public static List<String> remindersWithoutCommands(CommandContext context, UndoScope undoScope) {
    return reminders(context, undoScope, /* withCommands= */ false);
  }

  private static List<String> reminders(
      CommandContext context, UndoScope undoScope, boolean withCommands) {
    return StateDirectory.candidates(context).stream()
        .flatMap(stateDirectory -> reminders(stateDirectory, undoScope, withCommands).stream())
        .toList();
  }

  static List<String> reminders(Path stateDirectory, UndoScope undoScope, boolean withCommands) {
    List<String> reminders =
        Stream.ofNullable(stateDirectory.toFile().listFiles())
            .flatMap(Stream::of)
            .flatMap(directory -> read(new RunDirectory(directory.toPath())).stream())
            .filter(run -> run.clusterId().equals(undoScope.clusterId()))
            .filter(run -> undoScope.fromFile().filter(file -> startsFrom(run, file)).isEmpty())
            .filter(run ->
                run.startedAt().isAfter(undoScope.from().minus(ROUNDING_TOLERANCE))
                    && run.startedAt().isBefore(undoScope.to().plus(ROUNDING_TOLERANCE)))
            .filter(run -> PlannedPaths.mayOverlap(run.directory(), undoScope.selection()))
            .sorted(Comparator.comparing(Run::startedAt).reversed())
            .map(run -> run.reminder() + (withCommands ? run.revertAdvice() : ""))
            .toList();
    if (reminders.size() <= MAX_SHOWN) {
      return reminders;
    }
    String more = Amounts.pluralize(reminders.size() - MAX_SHOWN, "earlier run");
    String summary =
        "%s has %s from this period."
            .formatted(TerminalText.shellQuote(stateDirectory.toString()), more);
    return Stream.concat(reminders.stream().limit(MAX_SHOWN), Stream.of(summary)).toList();
  }

  /** An undo that starts from a run's backup is already reverting it, and needs no reminder. */
  private static boolean startsFrom(Run run, Path snapshot) {
    return Stream.of(snapshot, snapshot.toAbsolutePath().normalize())
        .anyMatch(
            path -> run.revertAdvice().contains(" undo " + ShellText.quote(path.toString()) + " "));
  }

  private static Optional<Run> read(RunDirectory directory) {
    Path file = directory.instructionsFile();
    if (!Files.isRegularFile(file)) {
      return Optional.empty();
    }
    try (InputStream in = Files.newInputStream(file)) {
      String text = TextFile.decode(in.readNBytes(MAX_FILE_BYTES));
      Instant startedAt = Instant.parse(valueOf(RevertInstructions.STARTED_LABEL, text).orElse(""));
      Matcher command = REVERT_COMMAND_PATTERN.matcher(text);
      String reminder =
          "If your run at %s%s was the mistake, follow %s instead."
              .formatted(
                  startedAt.truncatedTo(ChronoUnit.SECONDS),
                  valueOf(RevertInstructions.PATHS_LABEL, text)
                      .map(paths -> " for " + TerminalText.escapeLine(paths))
                      .orElse(""),
                  TerminalText.shellQuote(file.toString()));
      String commandText =
          command.find()
              ? " To revert that run%s\n  %s"
                  .formatted(
                      TerminalText.escapeLine(command.group(1)),
                      TerminalText.escapeLine(command.group(2).strip()))
              : "";
      return valueOf(RevertInstructions.CLUSTER_ID_LABEL, text)
          .map(id -> new Run(directory, id, startedAt, reminder, commandText));
    } catch (IOException | DateTimeException unreadable) {
      // A reminder must not stop the undo.
      return Optional.empty();
    }
  }

  private static Optional<String> valueOf(String label, String text) {
    return text.lines()
        .map(String::strip)
        .filter(line -> line.startsWith(label))
        .findFirst()
        .map(line -> line.substring(label.length()));
  }
}
