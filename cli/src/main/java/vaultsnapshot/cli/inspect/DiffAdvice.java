package vaultsnapshot.cli.inspect;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import vaultsnapshot.cli.advice.CommandRenderer;
import vaultsnapshot.cli.advice.ShellText;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.cli.plan.suggest.SuggestedCommand;
import vaultsnapshot.cli.plan.suggest.SuggestedCommand.Flag;
import vaultsnapshot.cli.plan.suggest.SuggestedRecover;
import vaultsnapshot.cli.plan.suggest.SuggestedUndo;
import vaultsnapshot.cli.selection.SnapshotGap;
import vaultsnapshot.core.text.TerminalText;
import vaultsnapshot.recovery.inspect.diff.Change.Kind;
import vaultsnapshot.recovery.inspect.diff.ChangedItem;
import vaultsnapshot.recovery.inspect.diff.DiffScope;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.snapshot.paths.PathCorrection;
import vaultsnapshot.recovery.tasks.ParallelCalls;

/** Prints what a diff leaves out, and which command to run next, to standard error. */
record DiffAdvice(
    CommandContext context,
    DiffScope scope,
    Optional<Path> spareKeyFile,
    Set<PathCorrection> corrections) {
  /** With more changes, 'undo' is suggested instead of 'recover'. */
  private static final int MAX_SUGGESTED_PATHS = 3;

  /** A mistyped path or a forgotten VAULT_NAMESPACE must not be mistaken for "no changes". */
  void explainScope(List<Comparison> comparisons) {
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

  String describeGap(SnapshotGap gap, String typedFrom, boolean showsPatch) {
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

  /** Never chooses among several intervals, because only the user knows which change was bad. */
  void suggestNextStep(List<Comparison> comparisons) {
    List<Comparison> revertible = comparisons.stream().filter(DiffAdvice::isRevertible).toList();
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

  void suggestRevertOfPaths(List<Comparison> comparisons) {
    if (!scope.paths().isEmpty()) {
      comparisons.reversed().stream()
          .flatMap(comparison -> revertPathsAdvice(comparison).stream())
          .findFirst()
          .ifPresent(context::printStderr);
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

  private CommandRenderer commandRenderer() {
    return CommandRenderer.of(context, ParallelCalls.DEFAULT_THREADS, spareKeyFile);
  }

  private List<FullPath> toFullPaths(List<String> paths) {
    return paths.stream().map(path -> FullPath.of(context.namespace(), path)).toList();
  }

  private List<String> pathOptions() {
    return scope.paths().stream().flatMap(path -> Stream.of("--path", path)).toList();
  }
}
