package vaultsnapshot.cli.recover;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import vaultsnapshot.cli.inspect.DiffTexts;
import vaultsnapshot.cli.terminal.CommandContext;
import vaultsnapshot.cli.terminal.Folding;
import vaultsnapshot.core.text.Amounts;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.recovery.inspect.diff.Change;
import vaultsnapshot.recovery.merge.Leftover;
import vaultsnapshot.recovery.merge.Reason;
import vaultsnapshot.recovery.snapshot.FullPath;
import vaultsnapshot.recovery.snapshot.ServerVersion;
import vaultsnapshot.recovery.undo.Verdict;
import vaultsnapshot.recovery.undo.plan.PlannedWrite;
import vaultsnapshot.recovery.undo.plan.UndoPlan;
import vaultsnapshot.recovery.write.api.SecretLimits;

/**
 * The plan and the last lines of {@code undo}. They show no secrets.
 *
 * @param from the time of the first snapshot
 * @param to that of the second
 * @param askedFrom the start time, if the user has typed one
 * @param versions that of the server, or those of both snapshots if they differ
 * @param listsAll whether the output is for a script, or the user has asked for each item
 */
record UndoTexts(
    Instant from,
    Instant to,
    Optional<Instant> askedFrom,
    List<ServerVersion> versions,
    LeftoverTexts leftovers,
    boolean listsAll) {

  private static final String CONFLICTS =
      "Conflicts: not undone, because that would lose later work";
  private static final String IMPOSSIBLE = "Can't be undone";

  /**
   * What the command has written.
   *
   * @param failures why some writes through the API weren't made
   * @param works whether all that the pause has written works, on each node
   */
  record Written(UndoPlan plan, Map<FullPath, String> failures, boolean works) {}

  String show(String path) {
    return leftovers.show(new FullPath(path));
  }

  /**
   * Returns the plan, for any folding. Each path stands once, in the first section that fits it.
   *
   * @param later the last snapshot that has a deleted engine or key, by the path of that
   * @param differing all paths at which the cluster differs from the first snapshot
   */
  Function<Folding, String> plan(
      UndoPlan plan, List<FullPath> added, Map<String, String> later, List<FullPath> differing) {
    Section access = Section.ofAccess(true);
    Section comesBack = new Section("Comes back");
    Section goesBack = new Section("Goes back");
    Section conflicts = new Section(CONFLICTS);
    Section impossible = new Section(IMPOSSIBLE);
    Section kept = new Section("Doesn't get its old password or keys back");
    Section leftOut = new Section("Doesn't come back");
    Section stays = new Section("Added, and stays");

    Map<FullPath, Section> homes = new HashMap<>();
    plan.writes().stream()
        .filter(write -> plan.access().has(leftovers.show(write.path())))
        .forEach(write -> homes.put(write.path(), access));
    plan.leftovers().stream()
        .filter(leftover -> leftover.reason().protectsAccess())
        .forEach(leftover -> homes.put(leftover.item().path(), access));
    pathsOf(plan.leftovers(), Reason.Kind.CONFLICT)
        .forEach(path -> homes.putIfAbsent(path, conflicts));
    pathsOf(plan.leftovers(), Reason.Kind.IMPOSSIBLE)
        .forEach(path -> homes.putIfAbsent(path, impossible));
    plan.writes().stream()
        .filter(PlannedWrite::comesBack)
        .forEach(write -> homes.putIfAbsent(write.path(), comesBack));

    // An original stands before the successor that gives way to it.
    for (PlannedWrite write :
        plan.writes().stream().sorted(Comparator.comparing(each -> !each.comesBack())).toList()) {
      String path = leftovers.show(write.path());
      Section section = homes.computeIfAbsent(write.path(), _ -> goesBack);
      boolean saysIt = section.equals(comesBack) || !write.comesBack();
      section.add(path, saysIt ? List.of() : List.of("comes back")).add(path, write.remarks());
      section.add(path, plan.access().describe(path, listsAll()));
      section.add(path, plan.warnings().getOrDefault(write.path(), List.of()));
      if (write.remarks().contains(SecretLimits.LOSES_VALUE)) {
        section.markIrreversible(path);
      }
      if (later.containsKey(path)) {
        section.advise(
            path,
            List.of(
                "A later snapshot has newer data of it. Exclude it here, and undo it from: "
                    + later.get(path)));
      }
    }
    for (Leftover leftover : plan.leftovers()) {
      Section own = leftover.reason().keepsCredentials() ? kept : leftOut;
      Section home = homes.computeIfAbsent(leftover.item().path(), _ -> own);
      if (home.equals(access) && leftover.reason().kind() == Reason.Kind.CONFLICT) {
        home.add(leftovers.show(leftover.item().path()), List.of("conflict"));
      }
      add(leftover, home);
    }
    adviseOnConflicts(plan.leftovers(), homes::get, differing);
    added.stream()
        .filter(path -> !homes.containsKey(path))
        .forEach(path -> stays.add(leftovers.show(path), List.of()));

    return folding ->
        (introduction()
                + text(
                    folding,
                    access,
                    conflicts,
                    impossible,
                    comesBack,
                    goesBack,
                    kept,
                    leftOut,
                    stays)
                + RecoverTexts.wholeEngineWarnings(plan.pause().engines()))
            .strip();
  }

  private String introduction() {
    String scope =
        leftovers.namespace().isEmpty()
            ? ""
            : "Only the namespace %s is undone, because VAULT_NAMESPACE selects it.\n"
                .formatted(Printable.line(leftovers.namespace()));
    String upgrade =
        versions.size() == 1
            ? ""
            : "The server went from %s to %s in this time. What an upgrade is known to change stays. If the plan has other changes that nobody made, add --exclude.\n"
                .formatted(versions.getFirst(), versions.getLast());
    String older =
        askedFrom
            .filter(from::isBefore)
            .map(asked ->
                " The first snapshot is older than your start time, %s, so the changes in between go back too."
                    .formatted(asked))
            .orElse("");
    return "Undoing the changes between %s and %s.%s What was written and destroyed between two snapshots is in neither, and can't come back.\n%s%s"
        .formatted(from, to, older, scope, upgrade);
  }

  private void add(Leftover leftover, Section section) {
    section.add(leftovers.show(leftover.item().path()), List.of(leftovers.reason(leftover)));
  }

  private void adviseOnConflicts(
      List<Leftover> all,
      Function<FullPath, @Nullable Section> sections,
      List<FullPath> differing) {
    all.stream()
        .filter(leftover -> leftover.reason().kind() == Reason.Kind.CONFLICT)
        .collect(Collectors.groupingBy(conflict -> conflict.item().path()))
        .forEach((path, conflicts) ->
            Objects.requireNonNull(sections.apply(path))
                .advise(leftovers.show(path), leftovers.waysOut(conflicts, differing)));
  }

  /** Returns the last line of a run that has no write, or may make none. */
  String withoutWriting(UndoPlan plan) {
    if (!plan.writes().isEmpty()) {
      return (plan.isComplete()
              ? ""
              : "Not everything would be undone: %s. ".formatted(countFailures(plan.leftovers())))
          + CommandContext.DRY_RUN;
    }
    return (plan.isComplete()
            ? "There is nothing to undo between %s and %s.".formatted(from, to)
            : "Nothing was changed. Not everything is undone: %s."
                .formatted(countFailures(plan.leftovers())))
        + countKept(plan.leftovers());
  }

  /** Returns the line that scripts read for the writes through the API. */
  Optional<String> recovered(Written written) {
    List<String> paths =
        written.plan().throughApi().stream()
            .map(write -> write.item().path())
            .filter(path -> !written.failures().containsKey(path))
            .map(leftovers::show)
            .toList();
    return listsAll() && !paths.isEmpty()
        ? Optional.of(
            "Recovered %s%s."
                .formatted(
                    written.plan().pause().isEmpty() || paths.size() == 1 ? "" : "the other ",
                    RecoverTexts.subject(paths)))
        : Optional.empty();
  }

  /** Says what an attacker could still use. */
  String whatStayed(Verdict verdict) {
    String issued =
        "Issued since, and still there: secret IDs (%d) and tokens (%d). 'undo' doesn't lock an attacker out."
            .formatted(verdict.since().newSecretIds(), verdict.since().newTokens());
    if (listsAll()) {
      return text(
              Folding.NONE,
              changes("Added since %s, and still there".formatted(from), verdict.added()),
              changes("Credentials that were changed since, and stay", verdict.newCredentials()))
          + issued;
    }
    return verdict.added().isEmpty() && verdict.newCredentials().isEmpty()
        ? issued
        : "Left as they are, in the whole cluster: %s added since the first snapshot, and %d with newer credentials. To list them, run: vault-snapshot diff %s%s\n%s"
            .formatted(
                Amounts.count(verdict.added().size(), "item"),
                verdict.newCredentials().size(),
                Printable.shellWord(leftovers.from()),
                leftovers.sharedOptions(),
                issued);
  }

  private static Section changes(String title, List<Change> changes) {
    Section section = new Section(title);
    changes.forEach(change -> section.add(change.path(), DiffTexts.details(change)));
    return section;
  }

  String success(Written written, Verdict verdict) {
    return "Undone. %s went back to %s.%s"
        .formatted(countBack(written, verdict), from, countKept(verdict.merge().leftovers()));
  }

  /** Names only what isn't back. */
  Function<Folding, String> failure(Written written, Verdict verdict) {
    Section conflicts = new Section(CONFLICTS);
    Section impossible = new Section(IMPOSSIBLE);
    Section differ = new Section("These still differ from " + from);
    Set<Leftover> known = new LinkedHashSet<>(verdict.merge().leftovers());
    // The merge still wants what the plan has refused, and only the plan knows why.
    Set<FullPath> wanted =
        verdict.merge().wanted().stream()
            .map(write -> write.item().path())
            .collect(Collectors.toSet());
    written.plan().leftovers().stream()
        .filter(leftover -> leftover.isFailure() && wanted.contains(leftover.item().path()))
        .forEach(known::add);
    List<Leftover> all = List.copyOf(known);
    Set<FullPath> conflicting = pathsOf(all, Reason.Kind.CONFLICT);
    // On a terminal, the plan is still in sight.
    List<Leftover> shown = new ArrayList<>(all);
    shown.removeAll(listsAll ? Set.of() : Set.copyOf(written.plan().leftovers()));
    shown.stream()
        .filter(Leftover::isFailure)
        .forEach(
            each -> add(each, conflicting.contains(each.item().path()) ? conflicts : impossible));
    Set<FullPath> failed = pathsOf(all, Reason.Kind.IMPOSSIBLE);
    failed.addAll(conflicting);
    adviseOnConflicts(shown, _ -> conflicts, LeftoverTexts.pathsOf(verdict.since()));
    for (FullPath path :
        Stream.concat(wanted.stream(), written.failures().keySet().stream()).toList()) {
      if (!failed.contains(path)) {
        differ.add(
            leftovers.show(path),
            written.failures().getOrDefault(path, "Run the command again.").lines().toList());
      }
    }
    List<String> counts = new ArrayList<>(List.of(countBack(written, verdict) + " went back"));
    if (!failed.isEmpty()) {
      counts.add(countFailures(all));
    }
    if (differ.size() > 0) {
      counts.add("%s still not back".formatted(Amounts.count(differ.size(), "item")));
    }
    if (!written.works()) {
      counts.add("and something above doesn't work yet");
    }
    String plan =
        conflicts.size() + impossible.size() < failed.size()
            ? " The plan above says what you can do."
            : "";
    return folding ->
        text(folding, conflicts, impossible, differ)
            + "Not everything is undone: %s.%s%s"
                .formatted(String.join(", ", counts), plan, countKept(all));
  }

  private static String countBack(Written written, Verdict verdict) {
    Set<FullPath> back =
        written.plan().writes().stream()
            .map(PlannedWrite::path)
            .collect(Collectors.toCollection(HashSet::new));
    back.removeAll(written.failures().keySet());
    verdict.merge().wanted().forEach(write -> back.remove(write.item().path()));
    verdict.merge().leftovers().stream()
        .filter(Leftover::isFailure)
        .forEach(each -> back.remove(each.item().path()));
    return Amounts.count(back.size(), "item");
  }

  private static String countFailures(List<Leftover> all) {
    Set<FullPath> conflicts = pathsOf(all, Reason.Kind.CONFLICT);
    Set<FullPath> impossible = pathsOf(all, Reason.Kind.IMPOSSIBLE);
    impossible.removeAll(conflicts);
    List<String> counts = new ArrayList<>();
    if (!conflicts.isEmpty()) {
      counts.add(Amounts.count(conflicts.size(), "conflict"));
    }
    if (!impossible.isEmpty()) {
      counts.add(Amounts.count(impossible.size(), "item") + " that can't be undone");
    }
    return String.join(", ", counts);
  }

  /** Repeats the notes that somebody could miss who reads only the last line. */
  private static String countKept(List<Leftover> all) {
    long kept = all.stream().filter(leftover -> leftover.reason().keepsCredentials()).count();
    long shortened =
        all.stream().filter(leftover -> leftover.reason() == Reason.REMOVED_VERSIONS).count();
    String credentials =
        " %s %s, which changed between the snapshots."
            .formatted(
                Amounts.count(kept, "item"),
                kept == 1 ? "keeps its credentials" : "keep their credentials");
    String versions =
        " Older versions of %s stay lost, and the plan says how to read them."
            .formatted(Amounts.count(shortened, "secret"));
    return (kept == 0 ? "" : credentials) + (shortened == 0 ? "" : versions);
  }

  private static Set<FullPath> pathsOf(List<Leftover> all, Reason.Kind kind) {
    return all.stream()
        .filter(leftover -> leftover.reason().kind() == kind)
        .map(leftover -> leftover.item().path())
        .collect(Collectors.toCollection(HashSet::new));
  }

  private static String text(Folding folding, Section... sections) {
    return Stream.of(sections).map(section -> section.text(folding)).collect(Collectors.joining());
  }
}
