package vaultsnapshot.cli.recover;

import java.io.IOException;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.cli.approval.Answer;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.cli.plan.Hint;
import vaultsnapshot.cli.plan.PlanReport;
import vaultsnapshot.cli.plan.text.PlanTimes;
import vaultsnapshot.cli.recover.SearchPolicy.Event;
import vaultsnapshot.cli.recover.SearchPolicy.NoPlanFound;
import vaultsnapshot.cli.recover.SearchPolicy.Reason;
import vaultsnapshot.cli.recover.SearchPolicy.Remark;
import vaultsnapshot.cli.recover.SearchPolicy.Search;
import vaultsnapshot.cli.recover.SearchPolicy.SearchFailed;
import vaultsnapshot.cli.selection.ExternalHistoryHints;
import vaultsnapshot.cli.selection.OlderSnapshots;
import vaultsnapshot.cli.selection.SnapshotHistory.Entry;
import vaultsnapshot.cli.selection.SnapshotSelector;
import vaultsnapshot.recovery.recover.model.RecoveryRequest;
import vaultsnapshot.recovery.recover.model.RequestedPath;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.snapshot.names.PathPrefixes;
import vaultsnapshot.recovery.snapshot.names.PolicyName;

/**
 * Chooses the questions and remarks to print while {@link SnapshotWalk} moves from the first
 * snapshot to older ones. {@link SearchTexts} has most of their wording.
 */
final class WalkMessages {
  private final RecoverSession session;
  private final CommandContext context;
  private final SearchableHistory history;
  private final SearchTexts texts;
  private final Set<String> namespaces;

  /** Set by {@link #initAbsenceExplainer}, before any question or remark about absent paths. */
  private Optional<AbsentPathExplainer> absenceExplainer = Optional.empty();

  /** For each path, the time of the snapshot whose plan for it has ended last. */
  private final Map<RequestedPath, Instant> comparedSnapshotTimes = new HashMap<>();

  /** Whether a search has blamed an upgrade to KV v2, which makes other guesses misleading. */
  private boolean hasFoundKvUpgrade;

  /** Whether some path had nothing to recover in any snapshot that was read. */
  private boolean hasFruitlessPath;

  /** {@code namespaces} has the path prefix of each namespace in the first snapshot. */
  WalkMessages(
      RecoverSession session,
      SearchableHistory history,
      RecoveryRequest typedRequest,
      Set<String> namespaces) {
    this.session = session;
    this.context = session.context();
    this.history = history;
    this.texts =
        new SearchTexts(
            context, typedRequest, session.execution().options().showsFullLists(context));
    this.namespaces = namespaces;
  }

  void recordComparison(PlanFromSnapshot plan) throws IOException, InterruptedException {
    Instant takenAt = plan.source().takenAt();
    plan.plannedRun()
        .details()
        .selectedPaths()
        .forEach(path -> comparedSnapshotTimes.put(path, takenAt));
  }

  /** Names the snapshot that had nothing at these paths. A search for others may have left it. */
  private String snapshotComparedAt(List<RequestedPath> paths, PlanFromSnapshot current) {
    Instant takenAt = comparedSnapshotTimes.get(paths.getFirst());
    return takenAt == null
            || current.plannedRun().details().selectedPaths().contains(paths.getFirst())
        ? "This snapshot"
        : "The snapshot of " + PlanTimes.formatWithoutZone(takenAt) + " UTC";
  }

  void initAbsenceExplainer(PlanReport report) {
    if (absenceExplainer.isEmpty()) {
      absenceExplainer =
          Optional.of(new AbsentPathExplainer(session.execution(), report, !namespaces.isEmpty()));
    }
  }

  /**
   * Returns whether the first snapshot's plan has so little to say that the search question can
   * replace it, as in "This already matches the newest snapshot. Search 40 older ones?"
   */
  boolean canOmitPlan(Search search, WalkPosition current, RecoveryRequest request) {
    PlanFromSnapshot plan = current.plan();
    if (!context.outputMode().isCompact() || !plan.searchContext().isFirstSnapshot()) {
      return false;
    }
    return switch (search.reason()) {
      case EMPTY_PLAN ->
          plan.matchesCluster()
              && current.planWithResult().report().hints().isEmpty()
              && current.planWithResult().report().excludedPaths().isEmpty();
      case PATHS_ABSENT ->
          request.selection().paths().size() == 1
              && absenceExplainer.orElseThrow().hasNothingToExplain();
      case PATHS_UNCHANGED, OLDER_REQUESTED -> false;
    };
  }

  /** Returns the search question that replaces a plan, and drops that plan's pending header. */
  String questionInsteadOfPlan(Search search, WalkPosition current)
      throws IOException, InterruptedException {
    context.outputState().drainHeaderLines();
    Instant takenAt = current.planWithResult().report().snapshots().getFirst().takenAt();
    String time = PlanTimes.formatWithAge(takenAt, context.clock().instant());
    String snapshot =
        history.snapshotArgument().equals(SnapshotSelector.NEWEST)
            ? "the newest snapshot (" + time + ")"
            : "the snapshot of " + time;
    return texts.questionInsteadOfPlan(
        search, history.snapshotsFrom(search.startNumber()), snapshot);
  }

  /** Reports any paths that the snapshot lacks, and returns the search question. */
  String questionAfterPlan(Search search, PlanFromSnapshot plan)
      throws IOException, InterruptedException {
    if (search.reason() == Reason.PATHS_ABSENT) {
      absenceExplainer.orElseThrow().reportBeforeSearch(search.paths());
    }
    // In an empty plan, the only paths left to recover are those whose credentials were kept.
    boolean credentialsDiffer = !plan.plannedRun().pathsToRecover().isEmpty();
    return texts.question(
        search,
        history.snapshotsFrom(search.startNumber()),
        snapshotComparedAt(search.paths(), plan),
        credentialsDiffer);
  }

  /** Reports a search that found no plan, and returns whether it has failed or merely ended. */
  Event reportNoPlanFound(
      Search search, SearchResult result, RecoveryRequest searchRequest, PlanFromSnapshot shownPlan)
      throws IOException, InterruptedException {
    // After [o]lder, the user still has a usable plan, so skipped snapshots are no failure.
    boolean hasPlanToReturnTo = search.reason() == Reason.OLDER_REQUESTED;
    boolean hasFailed = result.hasSkippedAll() && !hasPlanToReturnTo;
    if (hasFailed) {
      NothingToRecoverAdvice.reportAllSnapshotsSkipped(session);
    } else {
      texts.reportNotFound(search, result.describeComparedCount());
    }
    if (!hasPlanToReturnTo && result.newestOtherClusterLocation().isPresent()) {
      NothingToRecoverAdvice.suggestOtherClusterSnapshot(
          session, searchRequest, result.newestOtherClusterLocation().get());
    }

    OlderSnapshots candidates = result.candidates();
    candidates
        .firstBeyondLimit()
        .ifPresent(entry ->
            texts.warnStoppedAtLimit(candidates.history().maxSnapshotsPerSearch(), entry.time()));
    List<String> kvUpgradeAdvice = result.unseenKvUpgradeAdvice(shownPlan);
    kvUpgradeAdvice.forEach(context::print);
    hasFoundKvUpgrade |= !kvUpgradeAdvice.isEmpty();
    hasFruitlessPath = true;
    return hasFailed ? new SearchFailed() : new NoPlanFound();
  }

  /** Says so if {@code o TIME} has led to an older snapshot than the one for that time. */
  void reportIfOlderThanAsked(Answer.SearchOlder answer, PlanFromSnapshot foundPlan)
      throws IOException, InterruptedException {
    Optional<Entry> requested = answer.snapshotAtTypedTime();
    if (requested.isPresent() && !foundPlan.location().equals(requested.get().location())) {
      texts.reportWentFurtherBack(requested.get().time(), foundPlan.source().takenAt());
    }
  }

  SearchFindings findingsAbout(Search search, SearchResult result, PlanFromSnapshot foundPlan)
      throws IOException, InterruptedException {
    if (search.reason() != Reason.PATHS_ABSENT) {
      return new SearchFindings(changeTimeHints(search, result, foundPlan), Set.of());
    }
    Set<RequestedPath> absentPaths = Set.copyOf(search.paths());
    Set<FullPath> matchedPaths =
        foundPlan.plannedRun().typedRequest().selection().paths().stream()
            .filter(path -> !absentPaths.contains(path))
            .map(path -> new FullPath(path.target()))
            .collect(Collectors.toSet());
    return new SearchFindings(List.of(), matchedPaths);
  }

  /**
   * Returns a hint with the time of the change that {@code foundPlan} reverts. The search stops at
   * the latest change, which can be a good edit that followed the incident.
   */
  private List<Hint> changeTimeHints(Search search, SearchResult result, PlanFromSnapshot foundPlan)
      throws IOException, InterruptedException {
    if (search.reason() != Reason.EMPTY_PLAN && search.reason() != Reason.PATHS_UNCHANGED) {
      return List.of();
    }
    String period =
        PlanTimes.describeInterval(foundPlan.source().takenAt(), result.oldestRuledOutTime());
    String advice =
        history.findOlder(foundPlan.location()).isPresent() ? " Type o for an earlier one." : "";
    return List.of(Hint.general("Reverts a change made %s.%s".formatted(period, advice)));
  }

  /** Prints a remark. For an empty plan, this also finishes the run with its result. */
  void print(Remark remark, WalkPosition current, RecoveryRequest request)
      throws IOException, InterruptedException {
    switch (remark.kind()) {
      case EXPLAIN_ABSENT -> {
        if (!remark.paths().isEmpty()) {
          hasFruitlessPath = true;
          absenceExplainer.orElseThrow().explainOnce(remark.paths());
          suggestPreviousVersion(current, request);
        }
      }
      case NO_SEARCH_IN_DRY_RUN ->
          texts.explainNoSearchInDryRun(
              history.snapshotsFrom(history.readNextOlderNumber(current)));
      case RESULT_OF_EMPTY_PLAN -> {
        hasFruitlessPath = true;
        suggestCheckingAccess(current.plan(), request);
        suggestPreviousVersion(current, request);
        RecoverSession.PlanWithResult emptyPlan = current.planWithResult();
        session.execution().recordAndPrint(emptyPlan.report(), emptyPlan.result());
      }
      case NOTHING_AT_PATHS -> {
        hasFruitlessPath = true;
        texts.reportNothingAtPaths(
            snapshotComparedAt(remark.paths(), current.plan()), remark.paths());
      }
      case INCIDENT_MAY_BE_OLDER -> {
        hasFruitlessPath = true;
        texts.suggestIncidentIsOlder(
            current.plan().plannedRun().plan(), diffSinceCommand(current.plan()));
        suggestCheckingAccess(current.plan(), request);
        suggestPreviousVersion(current, request);
      }
      case RUN_AGAIN_FOR_DELETIONS -> texts.suggestRerunForDeletions();
      case CHOOSE_SNAPSHOT_FOR_DELETIONS -> texts.suggestSnapshotForDeletions();
    }
  }

  /** Points to another tool's snapshots, if ours had nothing for some path. */
  void printClosingHint() throws IOException, InterruptedException {
    if (hasFruitlessPath && history.isStartSelectedByTime()) {
      ExternalHistoryHints.printHintIfAny(context);
    }
  }

  private void suggestPreviousVersion(WalkPosition current, RecoveryRequest request)
      throws IOException, InterruptedException {
    if (current.secret().isPresent() && current.plan().plannedRun().typedRequest().isForOneItem()) {
      NothingToRecoverAdvice.suggestPreviousVersion(session, current.secret().get(), request);
    }
  }

  private void suggestCheckingAccess(PlanFromSnapshot plan, RecoveryRequest request) {
    if (!plan.matchesCluster() || hasFoundKvUpgrade) {
      return;
    }
    // Access can come from an item's namespace, or from one above it.
    String userPrefix = FullPath.namespacePrefix(context.namespace());
    Stream<String> innerPrefixes =
        request.selection().paths().stream()
            .flatMap(path -> PathPrefixes.selfAndParents(path.path()).stream())
            .filter(prefix -> namespaces.contains(prefix) && prefix.startsWith(userPrefix));
    List<FullPath> accessPaths =
        Stream.concat(Stream.of(userPrefix), innerPrefixes)
            .distinct()
            .flatMap(prefix ->
                Stream.of("auth/", "identity/", PolicyName.SYS_ACL_PREFIX).map(prefix::concat))
            .map(FullPath::new)
            .toList();
    texts.suggestCheckingAccess(session.commandRenderer(), plan.source().file(), accessPaths);
  }

  private Optional<String> diffSinceCommand(PlanFromSnapshot plan) {
    if (!plan.source().file().isInHistory()) {
      return Optional.empty();
    }
    List<FullPath> paths =
        plan.plannedRun().details().selectedPaths().stream()
            .map(path -> new FullPath(path.path()))
            .toList();
    return Optional.of(session.commandRenderer().diffSinceLine(paths));
  }
}
