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
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.Problem;
import vaultsnapshot.recovery.plan.RunResult;
import vaultsnapshot.recovery.plan.Skip;
import vaultsnapshot.recovery.snapshot.FullPath;

/**
 * Tracks the result for each item path while a plan is applied. It is thread-safe, because a step
 * can write its items in parallel.
 */
final class Outcomes {
  private final IntConsumer progress;

  /**
   * For each item path that isn't completely written yet, the number of its steps that still have
   * to succeed.
   */
  private final Map<FullPath, Integer> open = new HashMap<>();

  private final List<FullPath> written = new ArrayList<>();
  private final Map<FullPath, Note> failures = new HashMap<>();
  private final Map<FullPath, Problem> explanations = new HashMap<>();
  private final Map<FullPath, Remedy> remedies = new HashMap<>();

  /** The paths at which a write is known to have had an effect. */
  private final Set<FullPath> touched = new HashSet<>();

  /** For each path, the number of sent requests whose effect hasn't been confirmed by a read. */
  private final Map<FullPath, Integer> unverified = new HashMap<>();

  private final List<Skip> remarks = new ArrayList<>();
  private boolean hasSent;

  /** For each path, the number of sent writes that Vault hasn't refused. */
  private final Map<FullPath, Integer> unrefused = new HashMap<>();

  record Remedy(Note note, boolean evenIfUntouched) {}

  Outcomes(List<WriteStep> steps, IntConsumer progress) {
    this.progress = progress;
    steps.forEach(step -> step.paths().forEach(path -> open.merge(path, 1, Integer::sum)));
  }

  synchronized boolean hasSent() {
    return hasSent;
  }

  /**
   * Records a write that is about to be sent. Until more is known, it counts as unverified and as
   * possibly applied.
   */
  synchronized void sending(List<FullPath> paths) {
    hasSent = true;
    paths.forEach(path -> unverified.merge(path, 1, Integer::sum));
    paths.forEach(path -> unrefused.merge(path, 1, Integer::sum));
  }

  /** Records that Vault refused a write, so it no longer counts as possibly applied. */
  synchronized void refused(List<FullPath> paths) {
    paths.forEach(path -> countDown(unrefused, path));
  }

  synchronized Set<FullPath> possiblyWritten() {
    return Set.copyOf(unrefused.keySet());
  }

  /** Records that the effect of a write is known, so it no longer counts as unverified. */
  synchronized void readBack(List<FullPath> paths, boolean hasEffect) {
    paths.forEach(path -> countDown(unverified, path));
    if (hasEffect) {
      touched.addAll(paths);
    }
  }

  synchronized void succeed(List<FullPath> paths) {
    for (FullPath path : paths) {
      countDown(open, path);
      if (!open.containsKey(path)) {
        written.add(path);
        progress.accept(written.size());
      }
    }
  }

  private static void countDown(Map<FullPath, Integer> counts, FullPath path) {
    counts.merge(path, -1, Integer::sum);
    counts.remove(path, 0);
  }

  /**
   * Records why the paths have failed. Only a path's first reason is kept, because later failures
   * are its consequences.
   */
  synchronized void fail(Collection<FullPath> paths, Note reason) {
    paths.forEach(path -> failures.putIfAbsent(path, reason));
  }

  /**
   * Records a further explanation for a failed write, such as that somebody else wrote meanwhile,
   * or that the request may still arrive.
   */
  synchronized void explain(List<FullPath> paths, Problem explanation) {
    paths.forEach(path -> explanations.put(path, explanation));
  }

  synchronized boolean hasFailed(FullPath path) {
    return failures.containsKey(path);
  }

  synchronized int failureCount() {
    return failures.size();
  }

  synchronized void remedy(FullPath path, Remedy remedy) {
    remedies.put(path, remedy);
  }

  synchronized void withdrawRemedy(FullPath path) {
    remedies.remove(path);
  }

  synchronized void remark(Skip skip) {
    remarks.add(skip);
  }

  synchronized RunResult result() {
    List<Skip> remaining = new ArrayList<>(remarks);
    for (FullPath path : open.keySet()) {
      remaining.add(new Skip(path, Skip.Category.FAILED, reasonsOf(path)));
    }
    return RunResult.of(written, remaining, List.of());
  }

  private List<Note> reasonsOf(FullPath path) {
    Problem state =
        unverified.containsKey(path)
            ? Problem.STATE_UNKNOWN
            : touched.contains(path) ? Problem.PARTLY_WRITTEN : Problem.UNTOUCHED;
    Optional<Problem> explanation = Optional.ofNullable(explanations.get(path));
    Optional<Note> remedy =
        Optional.ofNullable(remedies.get(path))
            .filter(each -> each.evenIfUntouched() || state != Problem.UNTOUCHED)
            // A remedy overwrites or deletes the item, which would lose the other version.
            .filter(_ -> !explanation.equals(Optional.of(Problem.WRITTEN_MEANWHILE)))
            .map(Remedy::note);
    return Stream.of(
            Optional.ofNullable(failures.get(path)),
            Optional.of(state.note()),
            explanation.map(Problem::note),
            remedy)
        .flatMap(Optional::stream)
        .toList();
  }
}
