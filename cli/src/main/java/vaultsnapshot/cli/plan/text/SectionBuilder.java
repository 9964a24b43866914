package vaultsnapshot.cli.plan.text;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.cli.advice.ShellText;
import vaultsnapshot.cli.advice.VaultCommands;
import vaultsnapshot.cli.plan.Hint;
import vaultsnapshot.cli.plan.PlanReport;
import vaultsnapshot.cli.plan.notes.AccessTexts;
import vaultsnapshot.cli.plan.notes.AddedAccessTexts;
import vaultsnapshot.cli.plan.notes.MergeSkipTexts;
import vaultsnapshot.cli.plan.notes.MergeSkipTexts.Remedy;
import vaultsnapshot.cli.plan.notes.NoteRenderer;
import vaultsnapshot.cli.plan.suggest.SuggestedCommand;
import vaultsnapshot.cli.plan.text.Row.Marker;
import vaultsnapshot.cli.terminal.ArgumentRedactor;
import vaultsnapshot.cli.terminal.OutputMode;
import vaultsnapshot.core.errors.InputProblems;
import vaultsnapshot.core.vault.http.DeniedRequest;
import vaultsnapshot.recovery.access.AccessChange;
import vaultsnapshot.recovery.plan.MergeSkipReason;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.NoteValues.RetainedVersionNote;
import vaultsnapshot.recovery.plan.OmissionReason;
import vaultsnapshot.recovery.plan.PlanNotice;
import vaultsnapshot.recovery.plan.PlannedChange;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.plan.Skip;
import vaultsnapshot.recovery.plan.Skip.Category;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/** Sorts a plan's items into sections. Each change appears once, under its greatest risk. */
record SectionBuilder(PlanReport report, OutputMode outputMode, Map<FullPath, Hint> hintsByPath) {

  /** Limits the paragraphs of each skip category, as even a shortened plan prints every one. */
  private static final int MAX_SHARED_REASON_SECTIONS = 3;

  /** The notes to omit if the row shows how the item differs from the one that it replaces. */
  private static final Set<Note.Code> CODES_SHOWN_IN_DIFF =
      Set.of(SideEffect.LOSES_POLICIES, SideEffect.JOINS_GROUPS, SideEffect.REGAINS_SUBGROUPS);

  private static final Set<Note.Code> CODES_SHOWN_IN_HEADING =
      Set.of(OmissionReason.ADDED, OmissionReason.DIFFERS, MergeSkipReason.ADDED_ACCESS);

  private enum Risk {
    IRREVERSIBLE,
    IRREVERSIBLE_WITHOUT_BACKUP,
    OUTSIDE_WINDOW, // Written outside the incident's times, as the user gave them to undo.
    CHANGES_ACCESS,
    NONE
  }

  SectionBuilder(PlanReport report, OutputMode outputMode) {
    this(
        report,
        outputMode,
        report.hints().stream()
            .filter(hint -> hint.item().isPresent())
            .collect(
                Collectors.toMap(
                    hint -> hint.item().orElseThrow(), hint -> hint, (first, _) -> first)));
  }

  List<Section> planSections(Predicate<FullPath> isShown) {
    Map<Risk, List<Row>> rows =
        report.plan().changes().stream()
            .filter(change -> isShown.test(change.path()))
            .collect(
                Collectors.groupingBy(
                    this::riskOf, Collectors.mapping(this::changeRow, Collectors.toList())));
    List<Skip> skipped =
        report.plan().skipped().stream().filter(skip -> isShown.test(skip.path())).toList();
    List<Section> sections = new ArrayList<>();
    sections.add(section("Irreversible changes", Risk.IRREVERSIBLE, rows));
    sections.add(
        section("Irreversible without the backup", Risk.IRREVERSIBLE_WITHOUT_BACKUP, rows));
    String outside = "Written " + PlanTimes.describeOutside(report.incidentWindow());
    sections.add(section(outside + ", but will be reverted too", Risk.OUTSIDE_WINDOW, rows));
    sections.add(section("Access changes", Risk.CHANGES_ACCESS, rows));
    sections.addAll(sectionsForSkips(skipped.stream().filter(Skip::isFailure).toList()));
    sections.add(section(rows.size() > 1 ? "Other changes" : "Changes", Risk.NONE, rows));
    sections.addAll(sectionsForSkips(skipped.stream().filter(skip -> !skip.isFailure()).toList()));
    sections.addAll(excludedSections());
    sections.removeIf(section -> section.rows().isEmpty());
    return sections;
  }

  private static Section section(String title, Risk risk, Map<Risk, List<Row>> rows) {
    return new Section(title, /* isRisky= */ risk != Risk.NONE, rows.getOrDefault(risk, List.of()));
  }

  List<Section> sectionsForSkips(List<Skip> skipped) {
    return skipped.stream()
        .collect(Collectors.groupingBy(Skip::category, TreeMap::new, Collectors.toList()))
        .values()
        .stream()
        .flatMap(skips ->
            switch (skips.getFirst().category()) {
              case ABSENT -> Stream.of(absentSection(skips));
              case ADDED -> sectionsForAdded(skips).stream();
              case OMITTED -> sectionsForOmitted(skips).stream();
              case ADDED_ACCESS -> Stream.of(addedAccessSection(skips));
              default -> sectionsByReason(skips).stream();
            })
        .toList();
  }

  private Section addedAccessSection(List<Skip> skips) {
    List<Row> rows =
        skips.stream().map(skip -> skipRow(skip, () -> skipNotes(skip, List.of()))).toList();
    List<Note> reasons = skips.stream().flatMap(skip -> skip.reasons().stream()).toList();
    return new Section(
        title(Category.ADDED_ACCESS),
        /* isRisky= */ true,
        rows,
        List.of(AddedAccessTexts.advice(report, reasons)));
  }

  private List<Section> sectionsForAdded(List<Skip> skips) {
    VaultCommands commands = new VaultCommands(report.cluster().address());
    List<Row> restrictions = new ArrayList<>();
    List<Skip> otherSkips = new ArrayList<>();
    for (Skip skip : skips) {
      ClientRestriction.ofPath(skip.path().text())
          .map(restriction ->
              skipRow(skip, () -> List.of(restriction.advice(skip.path(), commands))))
          .ifPresentOrElse(restrictions::add, () -> otherSkips.add(skip));
    }

    List<Section> sections = new ArrayList<>();
    if (!restrictions.isEmpty()) {
      sections.add(
          new Section("Added and kept, but can block clients", /* isRisky= */ true, restrictions));
    }
    if (!otherSkips.isEmpty()) {
      sections.addAll(sectionsByReason(otherSkips));
    }
    return sections;
  }

  /** A busy cluster has many secrets that aren't part of the incident, so they share a section. */
  private List<Section> sectionsForOmitted(List<Skip> skips) {
    Map<Boolean, List<Skip>> byIsKept =
        skips.stream().collect(Collectors.partitioningBy(Skip::isKeptForItsTimes));
    List<Skip> kept = byIsKept.getOrDefault(true, List.of());
    List<Skip> others = byIsKept.getOrDefault(false, List.of());

    List<Section> sections =
        new ArrayList<>(others.isEmpty() ? List.of() : sectionsByReason(others));
    if (!kept.isEmpty()) {
      String title =
          "Written %s, and kept".formatted(PlanTimes.describeOutside(report.incidentWindow()));
      Section section =
          new Section(title, /* isRisky= */ false, kept.stream().map(this::keptRow).toList());
      sections.add(outputMode.isCompact() ? section.inline() : section);
    }
    return sections;
  }

  private Row keptRow(Skip skip) {
    List<String> times = skip.reasons().getFirst().values();
    String note =
        "written "
            + InputProblems.joinFirstTen(times.stream().map(ShellText::quote).toList(), ", ");
    return skipRow(skip, () -> List.of(note));
  }

  /**
   * Lists the paths without explanations, because a search of older snapshots may still find them.
   * They are the user's own input, so anything that looks like a token or key is masked.
   */
  private Section absentSection(List<Skip> skips) {
    return new Section(
        title(Category.ABSENT),
        /* isRisky= */ true,
        skips.stream()
            .map(skip -> relativePath(skip.path()))
            .map(ArgumentRedactor::redactPath)
            .map(path -> Row.withoutDetails(Marker.FAILURE, path))
            .toList());
  }

  /** Items of one category that share a reason get their own paragraph, which states it once. */
  private List<Section> sectionsByReason(List<Skip> skips) {
    String title = title(skips.getFirst().category());
    boolean isRisky = skips.getFirst().isFailure();
    Map<List<String>, List<Skip>> skipsByMessages = new LinkedHashMap<>();
    for (Skip skip : skips) {
      // Without paths, the messages of items with the same reason are equal.
      List<String> messages =
          skipNotes(skip, List.of()).stream().map(DeniedRequest::withoutItemPath).toList();
      // The commands that bring a version back differ too, but need a path to be shown.
      Stream<String> versionValues =
          skip.reasons().stream()
              .filter(Note::saysNewerVersion)
              .map(note -> RetainedVersionNote.of(note).toString());
      if (!messages.isEmpty()) {
        List<String> key = Stream.concat(messages.stream(), versionValues).toList();
        skipsByMessages.computeIfAbsent(key, _ -> new ArrayList<>()).add(skip);
      }
    }
    List<List<Skip>> groups =
        skipsByMessages.values().stream()
            .filter(group -> group.size() > 1)
            .sorted(Comparator.comparingInt(group -> -group.size()))
            .limit(MAX_SHARED_REASON_SECTIONS)
            .toList();
    Set<Skip> groupedSkips = groups.stream().flatMap(List::stream).collect(Collectors.toSet());
    List<Skip> otherSkips = skips.stream().filter(skip -> !groupedSkips.contains(skip)).toList();

    List<Section> sections = new ArrayList<>(List.of(ungroupedSection(title, isRisky, otherSkips)));
    for (List<Skip> group : groups) {
      List<Row> rows = group.stream().map(skip -> skipRow(skip, /* notes= */ List::of)).toList();
      List<String> notes = skipNotes(group.getFirst(), group.stream().map(Skip::path).toList());
      List<String> messages =
          new ArrayList<>(notes.stream().map(DeniedRequest::rewordAsExample).toList());
      messages.set(0, "For each of these: " + messages.getFirst());
      sections.add(new Section(title, isRisky, rows, messages));
    }
    sections.removeIf(section -> section.rows().isEmpty());
    return Section.underOneHeading(sections.stream().map(this::condenseIfCompact).toList());
  }

  /** In compact output, a few conflicts that need only a command each share their advice. */
  private Section ungroupedSection(String title, boolean isRisky, List<Skip> skips) {
    List<Row> rows =
        skips.stream()
            .map(skip -> skipRow(skip, () -> skipNotes(skip, List.of(skip.path()))))
            .toList();
    Section section = new Section(title, isRisky, rows);
    if (!outputMode.isCompact() || rows.size() < 2 || rows.size() > Section.MAX_ROWS_TO_CONDENSE) {
      return section;
    }
    List<String> commands =
        skips.stream().flatMap(skip -> lastRevertCommand(skip).stream()).toList();
    return commands.size() == rows.size() ? section.withCommandsInFooter(commands) : section;
  }

  /** Returns the command of the remedy that ends the skip's row, if no other note follows. */
  private Optional<String> lastRevertCommand(Skip skip) {
    List<Remedy> remedies = remedies(skip, renderers(skip, List.of(skip.path())));
    return remedies.isEmpty() || skip.mountNeedsManualStep() || hintFor(skip.path()).isPresent()
        ? Optional.empty()
        : remedies.getLast().revertCommand();
  }

  private Section condenseIfCompact(Section section) {
    return outputMode.isCompact() ? section.condensed(outputMode) : section;
  }

  List<Section> excludedSections() {
    List<Row> rows =
        report.excludedPaths().stream()
            .map(path -> Row.withoutDetails(Marker.UNTOUCHED, relativePath(path)))
            .toList();
    return rows.isEmpty()
        ? List.of()
        : List.of(condenseIfCompact(new Section("Excluded", /* isRisky= */ false, rows)));
  }

  private String title(Category category) {
    // KEPT items differ from the snapshot, and OMITTED parts are left out by design.
    return switch (category) {
      case BLOCKER -> "Must be fixed before anything is written";
      case ADDED_ACCESS -> "Added access that still exists";
      case CONFLICT -> "Conflicts, skipped";
      case FAILED ->
          report.operation() == PlanReport.Operation.UNDO ? "Not reverted" : "Not recovered";
      case NEEDS_REPAIR -> "Needs manual repair";
      case ABSENT -> "Not in the snapshot";
      case KEPT -> "Skipped unless you add --overwrite";
      case OMITTED -> "Left as is";
      case ADDED -> "Added in this period, and kept";
    };
  }

  private Risk riskOf(PlannedChange change) {
    if (change.needsDataLossWarning()) {
      return report.backsUpFirst()
              && change.sideEffects().noneMatch(SideEffect::isIrreversibleEvenWithBackup)
          ? Risk.IRREVERSIBLE_WITHOUT_BACKUP
          : Risk.IRREVERSIBLE;
    }
    if (change.writeTimes().areAllOutsideWindow()) {
      return Risk.OUTSIDE_WINDOW;
    }
    return change.accessChange().isPresent() ? Risk.CHANGES_ACCESS : Risk.NONE;
  }

  private Row changeRow(PlannedChange change) {
    Marker marker =
        switch (change.action()) {
          case CREATE -> Marker.CREATE;
          case UPDATE, MOVE -> Marker.UPDATE;
          case REPLACE -> Marker.REPLACE;
          case DELETE -> Marker.DELETE;
        };
    return new Row(
        marker,
        relativePath(change.path()),
        change.needsPause(),
        change.diffFromCurrent(),
        PlanTimes.formatWriteTimes(change.writeTimes().instants(), report),
        () -> changeNotes(change),
        describeSourceVersion(change));
  }

  /** Returns a text such as "back to version 3 (TIME)" for a KV version from the cluster, or "". */
  private String describeSourceVersion(PlannedChange change) {
    // A plan that chose a KV version by date has only one change, so its notice applies to it.
    return Stream.concat(
            change.notes().stream(),
            report.plan().changes().size() == 1 ? report.plan().notices().stream() : Stream.empty())
        .filter(note ->
            note.is(SideEffect.FROM_LIVE_VERSION)
                || note.is(SideEffect.FROM_START_VERSION)
                || note.is(PlanNotice.VERSION_CHOSEN_BY_DATE))
        .findFirst()
        .map(note ->
            "%s version %s (%s)"
                .formatted(
                    change.hasNote(SideEffect.ONLY_FIELDS) ? "from" : "back to",
                    ShellText.quote(note.valueAt(0)),
                    PlanTimes.formatWithZone(note.valueAt(1))))
        .orElse("");
  }

  private List<String> changeNotes(PlannedChange change) {
    List<String> notes = new ArrayList<>();
    // A change is in only one section, so its row must name its other risks.
    if (change.writeTimes().areAllOutsideWindow() && change.needsDataLossWarning()) {
      notes.add(PlanTimes.describeOutside(report.incidentWindow()));
    }
    if (change.writeTimes().arePartlyOutsideWindow(report.incidentWindow())) {
      notes.add(
          "also reverts what was written " + PlanTimes.describeOutside(report.incidentWindow()));
    }
    if (change.accessChange().isPresent() && change.needsDataLossWarning()) {
      notes.add("access change");
    }
    for (Note note : change.notes()) {
      boolean isRepeated =
          note.is(SideEffect.FROM_LIVE_VERSION)
              || note.is(SideEffect.FROM_START_VERSION)
              || (!change.diffFromReplacedItem().isEmpty()
                  && CODES_SHOWN_IN_DIFF.contains(note.code()));
      boolean isHarmless = note.is(SideEffect.LOSES_VALUE) && change.onlyAddsFields();
      if (!isRepeated && !isHarmless) {
        notes.add(new NoteRenderer(report, change.path(), withShortTimes(note)).rowText());
      }
    }
    change
        .accessChange()
        .filter(access -> !isNewPolicyWithoutHolders(change, access))
        .ifPresent(access ->
            notes.addAll(
                AccessTexts.describe(change.path(), access, /* listsAll= */ true, outputMode)));
    hintFor(change.path())
        .filter(hint -> hint.policyDiff().isEmpty())
        .map(Hint::text)
        .ifPresent(notes::add);
    return notes;
  }

  /** Its holders often return in the same plan, so "attached to no role" would mislead. */
  private static boolean isNewPolicyWithoutHolders(PlannedChange change, AccessChange access) {
    return change.action() == PlannedChange.Action.CREATE
        && access
            .holderCounts()
            .filter(each -> each.counts().isEmpty() && each.gap().isEmpty())
            .isPresent();
  }

  private Note withShortTimes(Note note) {
    if (!outputMode.isCompact()
        || !note.is(SideEffect.REVERTS_WRITES)
        || report.snapshots().isEmpty()) {
      return note;
    }
    Instant headerTime = report.snapshots().getFirst().takenAt();
    return SideEffect.REVERTS_WRITES.noteWithValues(
        note.values().stream()
            .map(value -> PlanTimes.shortenIfSameDay(value, headerTime))
            .toList());
  }

  private Optional<Hint> hintFor(FullPath path) {
    return Optional.ofNullable(hintsByPath.get(path));
  }

  private Row skipRow(Skip skip, Supplier<List<String>> notes) {
    Optional<Hint> hint = hintFor(skip.path()).filter(_ -> skip.category() == Category.CONFLICT);
    return new Row(
        skip.isFailure() ? Marker.FAILURE : Marker.UNTOUCHED,
        relativePath(skip.path()),
        /* needsPause= */ false,
        Stream.concat(skip.fields().stream(), hint.flatMap(Hint::policyDiff).stream()).toList(),
        List.of(),
        () -> Stream.concat(notes.get().stream(), hint.map(Hint::text).stream()).toList(),
        /* sourceVersionText= */ "");
  }

  /** The {@code paths} are those of all items that share these notes, for suggested commands. */
  private List<String> skipNotes(Skip skip, List<FullPath> paths) {
    List<NoteRenderer> renderers = renderers(skip, paths);
    List<String> notes = new ArrayList<>(renderers.stream().map(NoteRenderer::rowText).toList());
    remedies(skip, renderers).forEach(remedy -> notes.add(remedy.text()));
    // The user must first fix what blocks the mount, for example by registering a plugin or moving
    // another mount. Suggest repeating the command afterwards.
    if (skip.mountNeedsManualStep()) {
      report
          .suggester()
          .adjustedCommand(SuggestedCommand::tryRepeat)
          .ifPresent(command -> notes.add("Then run:" + command));
    }
    return notes;
  }

  private List<NoteRenderer> renderers(Skip skip, List<FullPath> paths) {
    return skip.reasons().stream()
        .filter(note -> !CODES_SHOWN_IN_HEADING.contains(note.code()))
        .map(note ->
            new NoteRenderer(report.operation(), report.suggester(), skip.path(), paths, note))
        .toList();
  }

  private List<Remedy> remedies(Skip skip, List<NoteRenderer> renderers) {
    return skip.outdatesSavedPlan() ? List.of() : MergeSkipTexts.remedies(renderers, outputMode);
  }

  private String relativePath(FullPath path) {
    return path.relativeTo(report.cluster().namespace());
  }
}
