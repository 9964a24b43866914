package vaultsnapshot.cli.recover;

import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.IntConsumer;
import vaultsnapshot.cli.options.HostConfirmation;
import vaultsnapshot.cli.selection.SelectedSnapshot;
import vaultsnapshot.cli.selection.SnapshotSelector;
import vaultsnapshot.cli.selection.TemporarySnapshot;
import vaultsnapshot.cli.selection.TimeConverter;
import vaultsnapshot.cli.selection.UncoveredTime;
import vaultsnapshot.cli.terminal.CommandContext;
import vaultsnapshot.cli.terminal.Folding;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.recovery.inspect.diff.Scope;
import vaultsnapshot.recovery.inspect.diff.SnapshotDiff;
import vaultsnapshot.recovery.merge.Choice;
import vaultsnapshot.recovery.merge.Leftover;
import vaultsnapshot.recovery.merge.Reason;
import vaultsnapshot.recovery.snapshot.FullPath;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.undo.Accident;
import vaultsnapshot.recovery.undo.ChoiceCheck;
import vaultsnapshot.recovery.undo.LostOriginal;
import vaultsnapshot.recovery.undo.Verdict;
import vaultsnapshot.recovery.undo.plan.UndoPlan;
import vaultsnapshot.recovery.undo.write.ApiWrites;
import vaultsnapshot.recovery.write.pause.PausePlan;
import vaultsnapshot.recovery.write.pause.PresentCluster;

/**
 * Opens the snapshots of an undo, shows its plan, asks one question, writes, and gives the verdict.
 */
record UndoDialog(
    ClusterAccess access, PauseStep pause, PlanOptions options, UndoTimes times, Choice choice) {

  /** The other lines of a result say what has stayed. */
  private static final int FAILURE_LINES = Folding.RESULT_LINES - 8;

  /**
   * The accident with its end.
   *
   * @param location where the second snapshot is; nothing for the running cluster
   */
  private record Span(Accident accident, Instant end, Optional<String> location) {}

  /** Returns whether everything was taken back, or would be. */
  boolean run() throws IOException, InterruptedException {
    try (PresentClusterReader reader = new PresentClusterReader(access);
        TemporarySnapshot file = TemporarySnapshot.copy(context(), times.first());
        OpenSnapshot from =
            access.unsealer().unsealWith(file.read(), reader.readWithAnyToken().snapshot())) {
      Instant start = file.takenAt(from);
      Optional<Span> span = readAccident(from, start, reader.readWithAnyToken().snapshot());
      if (span.isEmpty()) {
        context().print("Nothing was changed.");
        return false;
      }
      Accident accident = span.get().accident();
      ChoiceCheck.require(choice, accident);

      // Colleagues went on working while the keys were entered.
      reader.forgetIfOutdated();
      PresentCluster cluster = reader.readWithAnyToken();
      UndoPlan plan = accident.plan(cluster, choice);
      Optional<PausePlan> paused =
          plan.pause().isEmpty() || !plan.obstacles().isEmpty()
              ? Optional.empty()
              : Optional.of(PausePlan.of(cluster, from, plan.pause()));
      UndoTexts texts = textsFor(span.get(), start);
      List<FullPath> differing = differingPaths(plan.leftovers(), accident, cluster.snapshot());
      reader.deleteData();

      Map<String, String> later =
          new LaterSnapshots(access, cluster.snapshot())
              .findLast(LostOriginal.in(plan, accident), times.first(), span.get().location());
      Function<Folding, String> changes =
          texts.plan(plan, accident.added(choice), later, differing);
      show(changes, paused, from.isAuthentic());
      if (options.dryRun() || !plan.obstacles().isEmpty() || plan.writes().isEmpty()) {
        return endWithoutWriting(plan, texts);
      }
      pause.confirm(
          cluster.target(),
          paused.isPresent() ? "undo this and pause the cluster" : "undo this in the cluster");
      boolean works =
          paused.isEmpty()
              || pause.run(access.logIn(), paused.get(), texts::show, Set.of(), !texts.listsAll());
      Map<FullPath, String> failures = writeThroughApi(plan, cluster, accident, file);
      return judge(accident, new UndoTexts.Written(plan, failures, works), texts);
    }
  }

  /** A pause that can't succeed is refused below the changes, so that these are still seen. */
  private void show(
      Function<Folding, String> changes, Optional<PausePlan> paused, boolean isAuthentic)
      throws ExplainedException {
    String cost = paused.map(plan -> PauseTexts.plan(plan, isAuthentic)).orElse("");
    Folding folding =
        options.folding(context(), Folding.PLAN_LINES, each -> changes.apply(each) + "\n" + cost);
    context().print(changes.apply(folding));
    if (paused.isPresent()) {
      context().print(PauseTexts.plan(pause.review(paused.get()), isAuthentic));
    }
  }

  private CommandContext context() {
    return access.context();
  }

  /**
   * Returns nothing if the user doesn't want the end that the snapshots allow.
   *
   * @param fresh the first snapshot of the running cluster. It has the keys for the others
   */
  private Optional<Span> readAccident(OpenSnapshot from, Instant start, OpenSnapshot fresh)
      throws IOException, InterruptedException {
    if (times.uncovered().isEmpty()) {
      return readUpTo(times.second(), from, fresh, _ -> true);
    }
    Optional<UncoveredTime.Next> next = times.uncovered().get().next();
    try (SelectedSnapshot end =
        next.isPresent() ? SnapshotSelector.select(context(), next.get().key()) : null) {
      context()
          .note(
              "To:   "
                  + (end == null ? "the running cluster at " + access.address() : end.location()));
      return readUpTo(
          Optional.ofNullable(end),
          from,
          fresh,
          to -> isSameAsSelected(to, from, fresh) || agreesToLaterEnd(start));
    }
  }

  @FunctionalInterface
  private interface EndCheck {
    boolean accepts(OpenSnapshot end) throws IOException, InterruptedException;
  }

  private Optional<Span> readUpTo(
      Optional<SelectedSnapshot> end, OpenSnapshot from, OpenSnapshot fresh, EndCheck check)
      throws IOException, InterruptedException {
    if (end.isEmpty()) {
      return check.accepts(fresh)
          ? Optional.of(
              new Span(
                  new Accident(from, fresh, choice.namespace()), fresh.takenAt(), Optional.empty()))
          : Optional.empty();
    }
    try (TemporarySnapshot file = TemporarySnapshot.copy(context(), end.get());
        OpenSnapshot to = access.unsealer().unsealWith(file.read(), fresh)) {
      return check.accepts(to)
          ? Optional.of(
              new Span(
                  new Accident(from, to, choice.namespace()),
                  file.takenAt(to),
                  Optional.of(file.location())))
          : Optional.empty();
    }
  }

  /** If nothing has changed around the end time, both ends give the same result. */
  private boolean isSameAsSelected(OpenSnapshot next, OpenSnapshot from, OpenSnapshot keys)
      throws IOException, InterruptedException {
    Scope scope = new Scope(FullPath.prefixOf(choice.namespace()), "");
    if (times.selectsOneSnapshot()) {
      return SnapshotDiff.between(from, next, scope).items().isEmpty();
    }
    try (TemporarySnapshot file = TemporarySnapshot.copy(context(), times.second().orElseThrow());
        OpenSnapshot selected = access.unsealer().unsealWith(file.read(), keys)) {
      return SnapshotDiff.between(selected, next, scope).items().isEmpty();
    }
  }

  private boolean agreesToLaterEnd(Instant start) throws IOException, InterruptedException {
    if (!context().terminal() || times.command().isConfirmed()) {
      context().note(times.offer(start) + "\n" + times.commands());
      throw HostConfirmation.refused(
          "TO", "no snapshot was taken at this time, so choose one as shown above");
    }
    context().print(times.offer(start));
    boolean agrees = context().confirms("Show the plan for these changes?");
    if (!agrees) {
      context().print(times.commands());
    }
    return agrees;
  }

  private UndoTexts textsFor(Span span, Instant start) {
    // In an hour, 'newest' is another snapshot.
    String from =
        SnapshotSelector.until(times.typedFrom()).isPresent()
            ? start.toString()
            : times.typedFrom();
    LeftoverTexts leftovers =
        new LeftoverTexts(
            choice.namespace(), from, span.location(), span.end(), context().sharedOptions());
    return new UndoTexts(
        start,
        span.end(),
        TimeConverter.timeOfDay(times.typedFrom()),
        span.accident().versions(),
        leftovers,
        options.listsAll(context()));
  }

  /** The command that takes a conflict back anyway mustn't take anything else along. */
  private List<FullPath> differingPaths(
      List<Leftover> leftovers, Accident accident, OpenSnapshot fresh) throws IOException {
    boolean hasConflict =
        leftovers.stream().anyMatch(each -> each.reason().kind() == Reason.Kind.CONFLICT);
    return hasConflict ? LeftoverTexts.pathsOf(accident.changesUntil(fresh)) : List.of();
  }

  private boolean endWithoutWriting(UndoPlan plan, UndoTexts texts) {
    if (!plan.obstacles().isEmpty()) {
      context()
          .fail(
              options.fit(
                  context(),
                  Folding.RESULT_LINES,
                  folding -> RecoverTexts.obstacles(plan.obstacles(), folding)));
    } else if (plan.isComplete()) {
      context().print(texts.withoutWriting(plan));
    } else {
      context().fail(texts.withoutWriting(plan));
    }
    return plan.isComplete();
  }

  private Map<FullPath, String> writeThroughApi(
      UndoPlan plan, PresentCluster cluster, Accident accident, TemporarySnapshot file)
      throws IOException, InterruptedException {
    IntConsumer progress = file.count("Writing", Optional.of(plan.throughApi().size()));
    try {
      return new ApiWrites(cluster, access.logIn().data(""), accident.older(), plan, progress)
          .run();
    } catch (InterruptedException | ClosedByInterruptException interrupted) {
      throw new InterruptedException(
          "Interrupted. The same command with the same times writes only what is still left.");
    } finally {
      file.endCount();
    }
  }

  private boolean judge(Accident accident, UndoTexts.Written written, UndoTexts texts)
      throws IOException, InterruptedException {
    texts.recovered(written).ifPresent(context()::print);
    context().print("Comparing the cluster with the first snapshot.");
    Verdict verdict;
    try (PresentClusterReader afterwards = new PresentClusterReader(access)) {
      verdict = Verdict.of(accident, choice, afterwards.readWithAnyToken());
    }
    written.plan().access().destroyAdvice().ifPresent(context()::print);
    context().print(texts.whatStayed(verdict));
    boolean isUndone = verdict.merge().isDone() && written.works() && written.failures().isEmpty();
    if (isUndone) {
      context().print(texts.success(written, verdict));
    } else {
      context().fail(options.fit(context(), FAILURE_LINES, texts.failure(written, verdict)));
    }
    return isUndone;
  }
}
