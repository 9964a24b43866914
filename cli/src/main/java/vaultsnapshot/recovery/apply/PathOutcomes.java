package vaultsnapshot.recovery.apply;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntConsumer;
import java.util.stream.Stream;
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.RunResult;
import vaultsnapshot.recovery.plan.Skip;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/**
 * Tracks the result for each item path. It is thread-safe, because a step can write in parallel.
 *
 * <p>Each write begins with {@link #markSending}. Then {@link #markEffectKnown} and {@link
 * #markWriteRefused} may each follow once, independently. A path counts as failed until {@link
 * #markStepSucceeded} was called for all of its steps, so {@link #markFailed} only adds a reason.
 */
final class PathOutcomes {
  private final IntConsumer progress;

  private final Map<FullPath, Integer> remainingStepCounts = new HashMap<>();

  private final List<FullPath> completedPaths = new ArrayList<>();
  private final Map<FullPath, Note> failures = new HashMap<>();
  private final Map<FullPath, ItemProblem> explanations = new HashMap<>();
  private final Map<FullPath, Advice> adviceByPath = new HashMap<>();

  private final Set<FullPath> changedPaths = new HashSet<>();

  private final Map<FullPath, Integer> unknownEffectCounts = new HashMap<>();

  private final List<Skip> skips = new ArrayList<>();
  private boolean hasSentWrites;

  /** For each path, the number of sent writes that Vault hasn't refused. */
  private final Map<FullPath, Integer> possibleWriteCounts = new HashMap<>();

  /** How to repair an item, which the result shows if its path stays unfinished. */
  record Advice(Note note, boolean appliesIfUntouched) {}

  PathOutcomes(List<WriteStep> steps, IntConsumer progress) {
    this.progress = progress;
    steps.forEach(
        step -> step.paths().forEach(path -> remainingStepCounts.merge(path, 1, Integer::sum)));
  }

  synchronized boolean hasSentWrites() {
    return hasSentWrites;
  }

  synchronized void markSending(List<FullPath> paths) {
    hasSentWrites = true;
    paths.forEach(path -> unknownEffectCounts.merge(path, 1, Integer::sum));
    paths.forEach(path -> possibleWriteCounts.merge(path, 1, Integer::sum));
  }

  synchronized void markWriteRefused(List<FullPath> paths) {
    paths.forEach(path -> countDown(possibleWriteCounts, path));
  }

  synchronized Set<FullPath> possiblyWrittenPaths() {
    return Set.copyOf(possibleWriteCounts.keySet());
  }

  synchronized void markEffectKnown(List<FullPath> paths, boolean hasEffect) {
    paths.forEach(path -> countDown(unknownEffectCounts, path));
    if (hasEffect) {
      changedPaths.addAll(paths);
    }
  }

  synchronized void markStepSucceeded(List<FullPath> paths) {
    for (FullPath path : paths) {
      countDown(remainingStepCounts, path);
      if (!remainingStepCounts.containsKey(path)) {
        completedPaths.add(path);
        progress.accept(completedPaths.size());
      }
    }
  }

  private static void countDown(Map<FullPath, Integer> counts, FullPath path) {
    counts.merge(path, -1, Integer::sum);
    counts.remove(path, 0);
  }

  /** Keeps only a path's first reason, because later failures are its consequences. */
  synchronized void markFailed(Collection<FullPath> paths, Note reason) {
    paths.forEach(path -> failures.putIfAbsent(path, reason));
  }

  /** Adds a detail to a failure, such as a concurrent write, or a request still in flight. */
  synchronized void addExplanation(List<FullPath> paths, ItemProblem explanation) {
    paths.forEach(path -> explanations.put(path, explanation));
  }

  synchronized boolean isMarkedFailed(FullPath path) {
    return failures.containsKey(path);
  }

  synchronized int markedFailedCount() {
    return failures.size();
  }

  synchronized void setAdvice(FullPath path, Advice advice) {
    adviceByPath.put(path, advice);
  }

  synchronized void clearAdvice(FullPath path) {
    adviceByPath.remove(path);
  }

  synchronized void addSkip(Skip skip) {
    skips.add(skip);
  }

  synchronized RunResult result() {
    List<Skip> allSkips = new ArrayList<>(skips);
    for (FullPath path : remainingStepCounts.keySet()) {
      allSkips.add(new Skip(path, Skip.Category.FAILED, reasonsOf(path)));
    }
    return RunResult.of(completedPaths, allSkips, /* notices= */ List.of());
  }

  private ItemProblem stateOf(FullPath path) {
    if (unknownEffectCounts.containsKey(path)) {
      return ItemProblem.STATE_UNKNOWN;
    }
    return changedPaths.contains(path) ? ItemProblem.PARTLY_WRITTEN : ItemProblem.UNTOUCHED;
  }

  private List<Note> reasonsOf(FullPath path) {
    ItemProblem state = stateOf(path);
    Optional<ItemProblem> explanation = Optional.ofNullable(explanations.get(path));
    Optional<Note> advice =
        Optional.ofNullable(adviceByPath.get(path))
            .filter(pathAdvice -> pathAdvice.appliesIfUntouched() || state != ItemProblem.UNTOUCHED)
            // The advice overwrites or deletes the item, which would lose another client's write.
            .filter(_ -> !explanation.equals(Optional.of(ItemProblem.WRITTEN_MEANWHILE)))
            .map(Advice::note);
    return Stream.of(
            Optional.ofNullable(failures.get(path)),
            Optional.of(state.note()),
            explanation.map(ItemProblem::note),
            advice)
        .flatMap(Optional::stream)
        .toList();
  }
}
