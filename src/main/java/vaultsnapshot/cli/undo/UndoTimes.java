package vaultsnapshot.cli.undo;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.cli.plan.PlanReport;
import vaultsnapshot.cli.selection.SelectedSnapshot;
import vaultsnapshot.cli.selection.TimeConverter;
import vaultsnapshot.cli.selection.UncoveredTime;
import vaultsnapshot.cli.terminal.CommandContext;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.core.errors.Problems;
import vaultsnapshot.core.text.Amounts;
import vaultsnapshot.core.text.Printable;

/**
 * The start and end of an undo: the arguments FROM and TO as the user typed them, and the snapshots
 * that they select.
 *
 * @param second the snapshot that TO selects; empty for the running cluster
 * @param uncovered the gap between that snapshot and the typed end time, if the end time is later.
 *     The snapshot then may not show the incident
 * @param command the words of the command line, from which suggested commands are derived
 */
record UndoTimes(
    String typedFrom,
    SelectedSnapshot first,
    Optional<String> typedTo,
    Optional<SelectedSnapshot> second,
    Optional<UncoveredTime> uncovered,
    List<String> command) {

  /**
   * The secrets that a plan would revert, although they were written only outside the period that
   * the user typed.
   *
   * @param secrets the secrets' paths, as the user would type them
   * @param canExclude whether {@code --exclude} can name exactly these secrets
   */
  record WritesOutside(List<String> secrets, boolean canExclude) {
    static final WritesOutside NONE = new WritesOutside(List.of(), true);

    private String describe() {
      return "%s that %s only written outside your times (%s)"
          .formatted(
              Amounts.count(secrets.size(), "secret"),
              secrets.size() == 1 ? "was" : "were",
              Problems.firstOf(secrets.stream().map(Printable::shellWord).toList(), ", "));
    }

    private List<String> excludeFrom(List<String> command) {
      List<String> words = new ArrayList<>(command);
      words.addAll(
          command.contains("--") ? command.indexOf("--") : command.size(),
          secrets.stream().flatMap(path -> Stream.of("--exclude", path)).toList());
      return words;
    }
  }

  /** Validates FROM and TO, so that a mistake is reported before the user enters any unseal key. */
  static UndoTimes of(
      String typedFrom,
      SelectedSnapshot first,
      Optional<String> typedTo,
      Optional<SelectedSnapshot> second,
      List<String> command)
      throws IOException, InterruptedException {
    Optional<UncoveredTime> uncovered =
        second.isEmpty() ? Optional.empty() : UncoveredTime.of(typedTo.orElseThrow(), second.get());
    Optional<Instant> start = TimeConverter.timeOfDay(typedFrom);
    if (start.isPresent()
        && uncovered.filter(end -> end.asked().isBefore(start.get())).isPresent()) {
      throw new InvalidInputException(
          "Invalid arguments", "FROM is later than TO. Specify the time before the incident first");
    }
    UndoTimes times = new UndoTimes(typedFrom, first, typedTo, second, uncovered, command);
    if (uncovered.isEmpty() && times.selectsOneSnapshot()) {
      throw new InvalidInputException(
          "Invalid arguments",
          "FROM and TO select the same snapshot, %s, so nothing differs. Specify one snapshot from before the incident and one from after it. 'vault-snapshot list' shows them"
              .formatted(Printable.line(first.location())));
    }
    return times;
  }

  boolean selectsOneSnapshot() {
    return second.map(SelectedSnapshot::location).equals(Optional.of(first.location()));
  }

  /**
   * Returns a message that explains which longer period would be reverted, because no snapshot
   * matches the end time. That period ends at the next snapshot, or at the running cluster.
   *
   * @param firstTime when the FROM snapshot was taken
   */
  String offer(Instant firstTime) {
    UncoveredTime end = uncovered.orElseThrow();
    String asked =
        TimeConverter.timeOfDay(typedFrom)
            .map(
                start -> "You asked to revert changes from %s to %s.".formatted(start, end.asked()))
            .orElse("You asked to revert changes up to %s.".formatted(end.asked()));
    return end.next()
        .map(next ->
            "%s 'undo' can only compare snapshots, and the nearest ones cover a longer period: %s to %s. Every change between them would be reverted, including intended ones."
                .formatted(asked, firstTime, next.time()))
        .orElse(
            "%s There is no snapshot at or after that end time, so 'undo' can't stop there. Every change from %s until now would be reverted, including work done after the incident."
                .formatted(asked, firstTime));
  }

  /**
   * Returns the commands to suggest if no snapshot matches the end time. One ends at the next
   * snapshot or the running cluster. The other ends at the snapshot before the end time, and is
   * omitted if that is the FROM snapshot.
   */
  String commands(Instant firstTime, WritesOutside outside) {
    UncoveredTime end = uncovered.orElseThrow();
    List<String> words = endingAt(end.next().map(UncoveredTime.Next::key));
    // The suggested command no longer has the typed end time, so it won't flag the writes after
    // that time. Exclude those secrets now if possible, or else say that they will be reverted.
    String exception =
        outside.secrets().isEmpty()
            ? ""
            : (outside.canExclude() ? ", except " : ", including ") + outside.describe();
    String later =
        "To revert all of those changes%s, run:\n  %s"
            .formatted(exception, line(outside.canExclude() ? outside.excludeFrom(words) : words));
    return selectsOneSnapshot()
        ? later
        : "%s\nIf the incident was over by %s, this command reverts every change from %s until then:\n  %s"
            .formatted(
                later,
                end.snapshotTime(),
                firstTime,
                line(endingAt(Optional.of(end.snapshotTime().toString()))));
  }

  InvalidInputException refusalOf(WritesOutside outside, List<PlanReport.Snapshot> snapshots) {
    List<String> wider =
        endingAt(snapshots.stream().skip(1).map(PlanReport.Snapshot::location).findFirst());
    wider.set(wider.indexOf(typedFrom), first.location());
    return new InvalidInputException(
        "The plan would revert %s, so the cluster was not changed.\n%s\nTo revert those writes too, start at the snapshot of %s:\n  %s"
            .formatted(
                outside.describe(),
                outside.canExclude()
                    ? "To keep those writes, run:\n  " + line(outside.excludeFrom(command))
                    : "To keep those writes, list the other changes in a file, and pass it to --paths.",
                snapshots.getFirst().takenAt(),
                line(wider)));
  }

  private List<String> endingAt(Optional<String> end) {
    List<String> words = new ArrayList<>(command);
    if (typedTo.isPresent()) {
      int index = words.lastIndexOf(typedTo.get());
      words.remove(index);
      end.ifPresent(word -> words.add(index, word));
    }
    return words;
  }

  private static String line(List<String> words) {
    return words.stream()
        .map(Printable::shellWord)
        .collect(Collectors.joining(" ", CommandContext.program() + " ", ""));
  }
}
