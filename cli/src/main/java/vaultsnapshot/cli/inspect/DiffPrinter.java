package vaultsnapshot.cli.inspect;

import static java.time.ZoneOffset.UTC;
import static java.time.temporal.ChronoUnit.DAYS;

import com.google.gson.JsonObject;
import java.nio.file.Path;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import vaultsnapshot.cli.advice.CommandRenderer;
import vaultsnapshot.cli.advice.ShellText;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.cli.plan.policy.PolicyDiff;
import vaultsnapshot.cli.plan.suggest.SuggestedCommand;
import vaultsnapshot.cli.plan.suggest.SuggestedCommand.Flag;
import vaultsnapshot.cli.plan.suggest.SuggestedRecover;
import vaultsnapshot.cli.plan.suggest.SuggestedUndo;
import vaultsnapshot.cli.plan.text.IntervalSummary;
import vaultsnapshot.cli.selection.SnapshotGap;
import vaultsnapshot.cli.selection.SnapshotHistory.Entry;
import vaultsnapshot.cli.terminal.DisplayNames;
import vaultsnapshot.cli.terminal.Layout;
import vaultsnapshot.cli.terminal.Line;
import vaultsnapshot.cli.terminal.TextTable;
import vaultsnapshot.core.errors.InputProblems;
import vaultsnapshot.core.text.Amounts;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.text.JsonMapper;
import vaultsnapshot.core.text.TerminalText;
import vaultsnapshot.recovery.inspect.diff.Change;
import vaultsnapshot.recovery.inspect.diff.Change.Kind;
import vaultsnapshot.recovery.inspect.diff.ChangedItem;
import vaultsnapshot.recovery.inspect.diff.DiffScope;
import vaultsnapshot.recovery.inspect.diff.SnapshotDiff;
import vaultsnapshot.recovery.plan.FieldDiff;
import vaultsnapshot.recovery.snapshot.items.ApiFields;
import vaultsnapshot.recovery.snapshot.items.FieldChange;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.snapshot.paths.PathCorrection;
import vaultsnapshot.recovery.tasks.ParallelCalls;

/** Prints the changes of {@code diff} to standard output, and notes to standard error. */
record DiffPrinter(
    CommandContext context,
    DiffScope scope,
    boolean printsJson,
    boolean showsPatch,
    Optional<Path> spareKeyFile,
    Set<PathCorrection> corrections) {
  /** Longer paths overflow the column, so that one doesn't push all details to the right. */
  private static final int MAX_PATH_COLUMN_WIDTH = 48;

  private static final int MAX_LISTED_NAMES = 20;

  /** With more changes, 'undo' is suggested instead of 'recover'. */
  private static final int MAX_SUGGESTED_PATHS = 3;

  /**
   * Two compared snapshots and their differences. A location is an S3 URI, a file path, or the
   * running cluster's address. In a history, the interval has the times that {@code list} shows.
   * They can differ from the times in {@code diff}, which come from the Vault server's clock.
   *
   * @param secretFields the changed fields of KV secrets, by path
   * @param gap the gap between the second snapshot and the later end time that the user asked for,
   *     if any. Changes in that gap aren't shown
   */
  record Comparison(
      String fromLocation,
      String toLocation,
      Instant intervalStart,
      Instant intervalEnd,
      SnapshotDiff diff,
      Map<String, List<FieldDiff>> secretFields,
      Optional<SnapshotGap> gap) {
    Comparison withGap(Optional<SnapshotGap> newGap) {
      return new Comparison(
          fromLocation, toLocation, intervalStart, intervalEnd, diff, secretFields, newGap);
    }
  }

  static String downloadMessage(List<Entry> snapshots) {
    long bytes = snapshots.stream().mapToLong(Entry::sizeBytes).sum();
    return "Downloading %d snapshots (%s).".formatted(snapshots.size(), Amounts.formatSize(bytes));
  }

  /** {@code typedFrom} is the command's FROM argument, which suggested commands repeat. */
  void printChanges(Comparison comparison, String typedFrom) {
    SnapshotDiff diff = comparison.diff();
    if (printsJson) {
      context.printRaw(JsonMapper.format(toJson(comparison)).strip());
    } else {
      int width =
          diff.changes().stream()
              .mapToInt(change -> IntervalSummary.pathWithSign(change).length())
              .filter(length -> length <= MAX_PATH_COLUMN_WIDTH)
              .max()
              .orElse(1);
      for (ChangedItem item : diff.items()) {
        String path = IntervalSummary.pathWithSign(item.change());
        String details = formatDetails(item.change(), diff);
        context.printRaw(("%-" + width + "s  %s").formatted(path, details).strip());
        // Details are printed as comments, so that the output can be passed to --paths.
        fieldLines(comparison, item).forEach(line -> context.printRaw("#   " + line));
        Layout layout = context.layouts().out();
        if (showsPatch && item.policyTexts().isPresent()) {
          var policy = item.policyTexts().get();
          List<Line> lines = PolicyDiff.render("#   ", policy.before(), policy.after(), layout);
          Line.print(lines, context.out(), layout);
        }
      }
    }
    notes(diff).forEach(context::printStderr);
    context.printStderr(summary(diff));
    explainScope(List.of(comparison));
    comparison.gap().ifPresent(gap -> context.warn(describeGap(gap, typedFrom)));
  }

  private String describeGap(SnapshotGap gap, String typedFrom) {
    String advice =
        gap.nextSnapshot()
            .map(next ->
                "The next snapshot is from %s. To compare with that snapshot"
                    .formatted(next.time()))
            .orElse("There is no later snapshot yet. To compare with the running cluster");
    Optional<String> to = gap.nextSnapshot().map(SnapshotGap.NextSnapshot::name);
    List<String> options = new ArrayList<>(pathOptions());
    if (showsPatch) {
      options.add("--patch");
    }
    String command = commandRenderer().diffCommandLine(typedFrom, to, options);
    return "Changes between %s and %s aren't shown, because the diff stops at the last snapshot before your end time. %s, run:%s"
        .formatted(gap.snapshotTime(), gap.requestedTime(), advice, command);
  }

  private CommandRenderer commandRenderer() {
    return CommandRenderer.of(context, ParallelCalls.DEFAULT_THREADS, spareKeyFile);
  }

  /** Scripts read this table, so it includes the intervals without changes. */
  private String countsTable(List<Comparison> comparisons) {
    boolean showsWhatColumn = !scope.paths().isEmpty();
    TextTable table =
        new TextTable(/* rightAlignedColumns...= */ 2, 3, 4)
            .addRow("FROM", "UNTIL", "ADDED", "CHANGED", "DELETED", showsWhatColumn ? "WHAT" : "");
    for (Comparison comparison : comparisons) {
      SnapshotDiff diff = comparison.diff();
      List<Change> changes = diff.changes();
      table.addRow(
          comparison.intervalStart().toString(),
          comparison.intervalEnd().toString(),
          Long.toString(diff.count(Kind.ADDED)),
          Long.toString(diff.count(Kind.CHANGED)),
          Long.toString(diff.count(Kind.DELETED)),
          showsWhatColumn && changes.size() == 1
              ? IntervalSummary.pathWithSign(changes.getFirst())
                  + "  "
                  + formatDetails(changes.getFirst(), diff)
              : "");
    }
    return table.text();
  }

  private String detailsOfOnlyChange(SnapshotDiff diff) {
    return scope.paths().isEmpty() || diff.items().size() != 1
        ? ""
        : formatDetails(diff.changes().getFirst(), diff);
  }

  void printHistory(List<Comparison> comparisons, List<Entry> skippedSnapshots) {
    if (printsJson) {
      List<JsonObject> rows = comparisons.stream().map(this::toJson).toList();
      List<String> leftOut = skippedSnapshots.stream().map(Entry::name).toList();
      context.printRaw(JsonMapper.format(Json.of("intervals", rows, "leftOut", leftOut)).strip());
    } else if (context.isInteractive()) {
      List<Instant> unreadableTimes = skippedSnapshots.stream().map(Entry::time).toList();
      Layout layout = context.layouts().out();
      context.printRaw(
          HistoryTable.render(layout, comparisons, unreadableTimes, this::detailsOfOnlyChange));
    } else {
      context.printRaw(countsTable(comparisons));
      if (scope.paths().isEmpty()) {
        context.printStderr(
            "This table has only counts. To see which items changed, add --path PATH or --json.");
      }
    }
    Map<String, List<String>> endsByNote = new LinkedHashMap<>();
    for (Comparison comparison : comparisons) {
      for (String note : notes(comparison.diff())) {
        endsByNote
            .computeIfAbsent(note, _ -> new ArrayList<>())
            .add(comparison.intervalEnd().toString());
      }
    }
    endsByNote.forEach((note, ends) -> {
      String noun = ends.size() == 1 ? "Interval" : "Intervals";
      context.printStderr(
          "%s ending %s: %s".formatted(noun, InputProblems.joinFirstTen(ends, ", "), note));
    });
    explainScope(comparisons);
    suggestNextStep(comparisons);
    if (!skippedSnapshots.isEmpty()) {
      context.printStderr(
          "Warning: Some changes may be missing, because %s couldn't be read. The lines above say why."
              .formatted(Amounts.pluralize(skippedSnapshots.size(), "snapshot")));
    }
    if (!scope.paths().isEmpty()) {
      comparisons.reversed().stream()
          .flatMap(comparison -> revertPathsAdvice(comparison).stream())
          .findFirst()
          .ifPresent(context::printStderr);
    }
  }

  /** Never chooses among several intervals, because only the user knows which change was bad. */
  private void suggestNextStep(List<Comparison> comparisons) {
    List<Comparison> revertible = comparisons.stream().filter(DiffPrinter::isRevertible).toList();
    if (revertible.size() == 1) {
      suggestCommands(revertible.getFirst());
    } else if (comparisons.stream()
        .anyMatch(comparison -> !comparison.diff().changes().isEmpty())) {
      context.printStderr(
          "'diff' and 'undo' take any row's FROM and UNTIL%s."
              .formatted(scope.paths().isEmpty() ? "" : ", with the same --path"));
    }
    if (revertible.size() > 1 && scope.paths().isEmpty() && context.isInteractive()) {
      context.printStderr(
          "To pick the changes to revert from a list, run:" + commandRenderer().onNewLine("undo"));
    }
  }

  private static boolean isRevertible(Comparison comparison) {
    return comparison.diff().changes().stream().anyMatch(change -> change.kind() != Kind.ADDED);
  }

  private void suggestCommands(Comparison comparison) {
    String from = comparison.fromLocation();
    Optional<String> to = Optional.of(comparison.toLocation());
    context.printStderr(
        "To list the changes in the interval ending %s, run:%s"
            .formatted(
                comparison.intervalEnd(),
                commandRenderer().diffCommandLine(from, to, pathOptions())));
    // With --path, the user gets a command for those paths instead.
    if (scope.paths().isEmpty() && !comparison.diff().comparesDifferentClusters()) {
      commandRenderer()
          .render(SuggestedUndo.of(from, to, List.of()))
          .ifPresent(undo ->
              context.printStderr("To review and apply a plan that reverts them, run:" + undo));
    }
  }

  /** Says how to revert what an interval changed or deleted. Additions get no advice. */
  private Optional<String> revertPathsAdvice(Comparison comparison) {
    List<ChangedItem> items =
        comparison.diff().items().stream()
            .filter(item -> item.change().kind() != Kind.ADDED)
            .toList();
    List<String> paths = items.stream().map(item -> item.change().path()).toList();
    if (paths.isEmpty()) {
      return Optional.empty();
    }
    if (items.stream().anyMatch(item -> item.change().changesCredentials())) {
      // Don't suggest a command if passwords or keys have changed. The user must first see in a
      // plan what the old credentials would overwrite, and decide whether to revert them.
      return Optional.of(
          "The last edit changed passwords or keys, in the interval ending %s. 'recover' and 'undo' only revert those with --old-credentials. The snapshot before it is %s"
              .formatted(comparison.intervalEnd(), ShellText.quote(comparison.fromLocation())));
    }
    // Suggest 'recover --overwrite' only for a few single items, and 'undo' otherwise. For a path
    // prefix or a mount, --overwrite would also revert later work.
    boolean areFewItems =
        paths.size() <= MAX_SUGGESTED_PATHS && paths.stream().noneMatch(path -> path.endsWith("/"));
    SuggestedCommand command =
        areFewItems
            ? SuggestedRecover.of(comparison.fromLocation(), toFullPaths(paths), Flag.OVERWRITE)
            : SuggestedUndo.of(
                comparison.fromLocation(),
                Optional.of(comparison.toLocation()),
                toFullPaths(scope.pathsWithChanges(items)));
    return commandRenderer()
        .render(command)
        .map(line ->
            "To revert the last edit or deletion (in the interval ending %s)%s, run:%s"
                .formatted(
                    comparison.intervalEnd(),
                    areFewItems ? ", and any later writes to the same items" : "",
                    line));
  }

  private List<FullPath> toFullPaths(List<String> paths) {
    return paths.stream().map(path -> FullPath.of(context.namespace(), path)).toList();
  }

  private List<String> pathOptions() {
    return scope.paths().stream().flatMap(path -> Stream.of("--path", path)).toList();
  }

  private static List<String> fieldLines(Comparison comparison, ChangedItem item) {
    List<String> lines = new ArrayList<>();
    for (FieldDiff field :
        comparison.secretFields().getOrDefault(item.change().path(), List.of())) {
      if (field instanceof FieldDiff.Sensitive secret) {
        String sign =
            switch (secret.edit()) {
              case ADD -> "+ ";
              case CHANGE -> "~ ";
              case REMOVE -> "- ";
            };
        lines.add(sign + ShellText.quote(secret.name()) + " (sensitive)");
      }
    }
    return lines;
  }

  /** A mistyped path or a forgotten VAULT_NAMESPACE must not be mistaken for "no changes". */
  private void explainScope(List<Comparison> comparisons) {
    if (!scope.namespace().isEmpty()) {
      context.printStderr(
          "Only the namespace %s is shown, because VAULT_NAMESPACE selects it."
              .formatted(TerminalText.escapeLine(scope.namespace())));
    }
    if (comparisons.stream().anyMatch(comparison -> !comparison.diff().damagedItems().isEmpty())) {
      return; // A path that seems unchanged may only be unreadable.
    }
    List<ChangedItem> changedItems =
        comparisons.stream().flatMap(comparison -> comparison.diff().items().stream()).toList();
    List<String> unchangedPaths = new ArrayList<>(scope.paths());
    unchangedPaths.removeAll(scope.pathsWithChanges(changedItems));
    for (String path : unchangedPaths) {
      String advice =
          corrections.stream()
              .filter(each -> each.typedPath().equals(path))
              .findFirst()
              .map(each -> each.advice(context.namespace()))
              .orElse("If you expected some, check the path.");
      context.printStderr(
          "No changes found under %s. %s".formatted(TerminalText.shellQuote(path), advice));
    }
  }

  private static List<String> detailPhrases(Change change) {
    List<String> details = new ArrayList<>();
    if (change.createdAgain()) {
      details.add("created again");
    }
    long entries = change.entries().orElse(0L);
    switch (change.subject()) {
      case EXPIRED_SECRET -> details.add("expired");
      case RECORD -> details.add("record in the storage");
      case LOCKED_NAMESPACE ->
          details.add(
              Amounts.pluralize(entries, "record") + " in a namespace with its own unseal keys");
      case ENGINE, LOGIN_METHOD, ITEM ->
          change.fields().forEach(field -> details.add(describe(field)));
    }
    if (change.kind() != Kind.CHANGED && change.entries().isPresent()) {
      String mount = change.subject() == Change.Subject.ENGINE ? "engine" : "login method";
      details.add(mount + " with " + Amounts.pluralize(entries, "entry"));
    }
    change
        .secretIds()
        .map(number -> Amounts.pluralize(number, "secret ID"))
        .map(ids -> change.kind() == Kind.CHANGED ? ids + " destroyed" : "with " + ids)
        .ifPresent(details::add);
    return details;
  }

  private static String formatDetails(Change change, SnapshotDiff diff) {
    List<String> details = detailPhrases(change);
    boolean isSameDay = diff.from().truncatedTo(DAYS).equals(diff.to().truncatedTo(DAYS));
    DateTimeFormatter format =
        isSameDay ? DateTimeFormatter.ISO_LOCAL_TIME : DateTimeFormatter.ISO_INSTANT;
    change.at().ifPresent(time -> details.add("at " + format.format(time.atOffset(UTC))));
    return TerminalText.escapeLine(String.join(", ", details));
  }

  private static String describe(FieldChange field) {
    String name = ApiFields.apiNameOf(field.name());
    if (field.from().isPresent()) {
      return "%s %s -> %s".formatted(name, field.from().get(), field.to().orElseThrow());
    }
    List<String> members =
        Stream.concat(
                field.removed().stream().map("-"::concat), field.added().stream().map("+"::concat))
            .toList();
    return (name + " " + joinShortened(members, " ")).strip();
  }

  private static List<String> notes(SnapshotDiff diff) {
    List<String> notes = new ArrayList<>();
    if (diff.from().isAfter(diff.to())) {
      notes.add(
          "The first snapshot is the newer one, so the diff is reversed: + marks what was deleted. Swap the two snapshots for the usual order.");
    }
    if (!diff.damagedItems().isEmpty()) {
      List<String> paths =
          diff.damagedItems().stream().map(item -> item.path()).distinct().toList();
      notes.add(
          "Not compared, because of damaged records: "
              + TerminalText.escapeLine(joinShortened(paths, ", ")));
    }
    if (diff.comparesDifferentClusters()) {
      notes.add("The snapshots come from different clusters.");
    }
    if (diff.wasRekeyed()) {
      notes.add("The cluster was rekeyed, or its seal changed.");
    }
    if (diff.wasBarrierKeyRotated()) {
      notes.add("The cluster's encryption key was rotated.");
    }
    if (diff.involvesPause()) {
      notes.add(
          "Rate limit quotas aren't compared. One snapshot was taken while 'recover' or 'undo' had changed the quotas to block clients.");
    }
    if (!diff.changedCoreRecords().isEmpty()) {
      notes.add(
          "Also changed by Vault's own housekeeping: "
              + TerminalText.escapeLine(joinShortened(diff.changedCoreRecords(), ", ")));
    }
    return notes;
  }

  private static String summary(SnapshotDiff diff) {
    List<String> hidden = new ArrayList<>();
    if (diff.outOfScopeCount() > 0) {
      hidden.add(Amounts.pluralize(diff.outOfScopeCount(), "change") + " at other paths");
    }
    if (!diff.routineChangeCounts().isEmpty()) {
      long records = diff.routineChangeCounts().values().stream().mapToLong(Long::longValue).sum();
      List<String> kinds =
          diff.routineChangeCounts().entrySet().stream()
              .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
              .map(kind -> DisplayNames.fromJsonValue(kind.getKey()))
              .toList();
      hidden.add(
          "%s in storage (%s)"
              .formatted(Amounts.pluralize(records, "routine change"), String.join(", ", kinds)));
    }
    return "%d added, %d changed, %d deleted.%s"
        .formatted(
            diff.count(Kind.ADDED),
            diff.count(Kind.CHANGED),
            diff.count(Kind.DELETED),
            hidden.isEmpty() ? "" : " Not shown: " + String.join("; ", hidden) + ".");
  }

  private JsonObject toJson(Comparison comparison, ChangedItem item) {
    JsonObject change = JsonMapper.toObject(item.change());
    Optional<List<String>> policyLines =
        item.policyTexts()
            .filter(_ -> showsPatch)
            .map(policy -> PolicyDiff.diffLines(policy.before(), policy.after()));
    List<String> secretLines = fieldLines(comparison, item);
    Optional<List<String>> lines = secretLines.isEmpty() ? policyLines : Optional.of(secretLines);
    change.asMap().putAll(Json.of("diff", lines).asMap());
    return change;
  }

  private JsonObject toJson(Comparison comparison) {
    SnapshotDiff diff = comparison.diff();
    List<JsonObject> unreadable =
        diff.damagedItems().stream()
            .map(item ->
                Json.of("path", item.path(), "in", item.isInCluster() ? "cluster" : "snapshot"))
            .toList();
    return Json.of(
        "from", Json.of("location", comparison.fromLocation(), "takenAt", diff.from().toString()),
        "to", Json.of("location", comparison.toLocation(), "takenAt", diff.to().toString()),
        "until", comparison.intervalEnd().toString(),
        "added", diff.count(Kind.ADDED),
        "changed", diff.count(Kind.CHANGED),
        "deleted", diff.count(Kind.DELETED),
        "changes", diff.items().stream().map(item -> toJson(comparison, item)).toList(),
        "unreadable", unreadable,
        "changesAtOtherPaths", diff.outOfScopeCount(),
        "noise", JsonMapper.toObject(diff.routineChangeCounts()),
        "notes", notes(diff));
  }

  private static String joinShortened(List<String> names, String separator) {
    int omittedCount = names.size() - MAX_LISTED_NAMES;
    return String.join(separator, names.stream().limit(MAX_LISTED_NAMES).toList())
        + (omittedCount > 0 ? " and %d more".formatted(omittedCount) : "");
  }
}
