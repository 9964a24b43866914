package vaultsnapshot.cli.approval;

import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.text.TerminalText;
import vaultsnapshot.recovery.plan.DroppedPaths;
import vaultsnapshot.recovery.plan.Plan;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/**
 * A run without the paths that the user has excluded at the prompt. Most become {@code --exclude}
 * arguments. The {@code droppedPaths} don't, because they were removed from the plan directly.
 */
record NarrowedRun(ReviewableRun run, Set<FullPath> droppedPaths) {

  /** Replans as with {@code --exclude}. If a path matches nothing, warns and returns nothing. */
  static Optional<NarrowedRun> withoutTypedPaths(
      CommandContext context, ReviewableRun original, List<FullPath> typed)
      throws IOException, InterruptedException {
    Plan plan = original.plan();
    List<FullPath> paths = typed.stream().map(path -> addSlashIfPrefix(path, plan)).toList();

    ReviewableRun narrowed = original;
    for (FullPath path : paths) {
      Optional<ReviewableRun> runWithoutPath = tryToExclude(narrowed, path);
      if (runWithoutPath.isPresent()) {
        narrowed = runWithoutPath.get();
      } else if (plan.changeAndFailurePaths().noneMatch(path::covers)) {
        String subject = paths.size() == 1 ? "That path" : "Path " + (paths.indexOf(path) + 1);
        context.warn(noMatchMessage(subject, plan, context.namespace()));
        return Optional.empty();
      }
    }

    // --exclude can't match every path in a plan, such as the items of a mount that has moved since
    // the snapshot. So drop what remains under the typed paths directly.
    Set<FullPath> remaining =
        narrowed
            .plan()
            .changeAndFailurePaths()
            .filter(path -> !Collections.disjoint(paths, path.selfAndParents()))
            .collect(Collectors.toSet());
    return Optional.of(
        remaining.isEmpty()
            ? new NarrowedRun(narrowed, remaining)
            : new NarrowedRun(
                narrowed.replanWithout(DroppedPaths.ofExcluded(remaining)), remaining));
  }

  /** Returns nothing after a permanent failure, which is taken as a refusal of the path. */
  private static Optional<ReviewableRun> tryToExclude(ReviewableRun run, FullPath path)
      throws IOException, InterruptedException {
    try {
      return Optional.of(run.replanWithExclusion(path));
    } catch (ExplainedException failure) {
      if (failure.canRetry()) {
        throw failure;
      }
      return Optional.empty();
    }
  }

  /** Reads {@code secret/app} as {@code secret/app/} if the plan only has items below it. */
  private static FullPath addSlashIfPrefix(FullPath typed, Plan plan) {
    boolean meansPrefix =
        plan.changeAndFailurePaths().noneMatch(typed::equals)
            && plan.changeAndFailurePaths().anyMatch(typed.asPrefix()::covers);
    return meansPrefix ? typed.asPrefix() : typed;
  }

  private static String noMatchMessage(String subject, Plan plan, String namespace) {
    String example = plan.changes().getFirst().path().relativeTo(namespace);
    return "%s matches nothing in this plan, so nothing was excluded. Type the full path, such as %s"
        .formatted(subject, TerminalText.shellQuote(example));
  }
}
