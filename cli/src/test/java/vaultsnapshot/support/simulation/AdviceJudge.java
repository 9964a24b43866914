package vaultsnapshot.support.simulation;

import com.google.gson.JsonObject;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.plan.FieldDiff;
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.recovery.plan.MergeSkipReason;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.OmissionReason;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.plan.Skip;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.JsonPlan;
import vaultsnapshot.support.commands.PrintedCommand;

/**
 * Runs the commands that a run suggests in its plan, its result or a refusal as dry runs, and
 * judges their plans. It runs one command for each plan, preferring a code that it hasn't seen.
 * {@code -Dadvice=all} runs them all.
 *
 * @param screen the text that the run printed beside its JSON
 * @param quotaPaths the mount that each quota limits in the snapshot
 * @param cli runs a command as a JSON dry run, with the keys on standard input
 */
public record AdviceJudge(
    JsonPlan first,
    String screen,
    Map<String, String> quotaPaths,
    Function<PrintedCommand, Result> cli) {
  private static final String REFUSAL = "refusal";

  /**
   * A command that only the text has. It joins those of several items, so only its excess is
   * judged.
   */
  private static final String SUMMARY = "summary";

  private static final Set<String> SEEN = ConcurrentHashMap.newKeySet();

  /** These commands only work after a step that their sentence asks for. */
  private static final Set<String> AFTER_MANUAL_STEP =
      Set.of(
          "name-taken",
          "alias-taken",
          "cycle",
          "engine-elsewhere",
          "quota-mount-moved",
          "retry-with-overwrite");

  /**
   * Only the second plan can find these obstacles. It writes nothing there, and names the next
   * step.
   */
  private static final Set<Note.Code> LATER_OBSTACLES =
      Set.of(ItemProblem.ID_IN_USE, ItemProblem.ISSUER_NAME_IN_USE, MergeSkipReason.LINK_LEFT_OUT);

  /** The mount's sentence asks for a missing or empty mount. */
  private static final Pattern NEEDS_ROOM = Pattern.compile("without-.*|mount-replaced");

  /**
   * @param item empty for a notice
   * @param overrides whether its sentence says "anyway", so that it may revert later work too
   */
  private record Advice(
      String code, String item, List<String> paths, PrintedCommand command, boolean overrides) {}

  public List<String> findFaults() {
    List<Advice> all = adviceIn(first);
    Set<PrintedCommand> known = new HashSet<>(all.stream().map(Advice::command).toList());
    // RevertTrial judges the command that reverts the run.
    PrintedCommand.reverting(first).ifPresent(known::add);
    String error = text(Json.objectOrEmpty(first.json(), "error"), "message");
    boolean isRefusal = !PrintedCommand.allIn(error).isEmpty();
    List<String> listed =
        Stream.concat(
                first.changes().keySet().stream(),
                Stream.of(Skip.Category.values())
                    .flatMap(category -> first.skipped(category).stream()))
            .toList();
    List<String> named =
        Stream.concat(listed.stream(), all.stream().flatMap(advice -> advice.paths().stream()))
            .toList();
    // The text has one command for all items with the same conflict.
    List<String> overridden =
        all.stream()
            .filter(Advice::overrides)
            .flatMap(advice -> advice.command().valueOf("--path").stream())
            .toList();
    PrintedCommand.allIn(error + "\n" + screen).stream()
        .filter(known::add)
        .forEach(command ->
            all.add(
                new Advice(
                    isRefusal ? REFUSAL : SUMMARY,
                    "",
                    named,
                    command,
                    command.valueOf("--path").filter(overridden::contains).isPresent())));
    Stream<Advice> chosen =
        "all".equals(System.getProperty("advice")) || isRefusal
            ? all.stream()
            : all.stream()
                .sorted(Comparator.comparing(advice -> SEEN.contains(advice.code())))
                .limit(1);
    return chosen.flatMap(advice -> judge(advice).stream()).toList();
  }

  private static List<Advice> adviceIn(JsonPlan plan) {
    List<Advice> all = new ArrayList<>();
    for (JsonObject change : Json.objects(plan.json(), "changes")) {
      Json.objects(change, "notes")
          .forEach(note -> all.addAll(adviceIn(note, "code", text(change, "path"))));
    }
    Stream.concat(
            Json.objects(plan.json(), "skipped").stream(),
            Json.objects(plan.result(), "remaining").stream())
        .distinct()
        .forEach(skip -> all.addAll(adviceIn(skip, "reason", text(skip, "path"))));
    Json.objects(plan.json(), "notices").forEach(note -> all.addAll(adviceIn(note, "code", "")));
    return all;
  }

  private static List<Advice> adviceIn(JsonObject note, String codeField, String item) {
    String texts =
        text(note, "message") + "\n" + String.join("\n", Json.textList(note, "remedies"));
    return PrintedCommand.allIn(texts).stream()
        .map(command ->
            new Advice(
                text(note, codeField),
                item,
                Json.textList(note, "paths"),
                command,
                texts.contains(" anyway")))
        .toList();
  }

  private List<String> judge(Advice advice) {
    SEEN.add(advice.code());
    Result result = cli.apply(advice.command());
    JsonPlan second = JsonPlan.parse(result.out());
    List<String> faults = new ArrayList<>(findExcess(advice, second));
    if (!second.json().has("changes") || result.exitCode() == 2) {
      faults.add("is refused");
    } else if (!needsManualStep(advice) && !advice.code().equals(SUMMARY)) {
      faults.addAll(findShortfall(advice, second));
    }
    System.out.printf("Advice for %s: %s%n", advice.code(), faults.isEmpty() ? "works" : faults);
    return faults.isEmpty()
        ? List.of()
        : List.of("%s %s:\n%s%s".formatted(advice, faults, result.out(), result.err()));
  }

  private static boolean needsManualStep(Advice advice) {
    boolean followsRename =
        advice.code().equals("identity-recreated")
            && !advice.command().arguments().containsAll(List.of("--exact", "--overwrite"));
    return followsRename || AFTER_MANUAL_STEP.contains(advice.code());
  }

  /** The command must do what its sentence says. */
  private List<String> findShortfall(Advice advice, JsonPlan second) {
    if (!second.skipped(Skip.Category.BLOCKER).isEmpty()) {
      boolean replacesAuthMethod =
          advice.overrides() && advice.command().valueOf("--path").orElse("").matches("auth/.+/");
      return NEEDS_ROOM.matcher(advice.code()).matches() || replacesAuthMethod
          ? List.of()
          : List.of("is blocked");
    }
    if (Stream.concat(Stream.of(advice.item()), advice.paths().stream())
        .anyMatch(path -> !Collections.disjoint(second.codes(path), LATER_OBSTACLES))) {
      return List.of();
    }
    List<String> faults = new ArrayList<>();
    boolean isCopy = advice.command().valueOf("--to").isPresent();
    if (!isCopy
        && adviceIn(second).stream()
            .anyMatch(again ->
                again.code().equals(advice.code())
                    && again.item().equals(advice.item())
                    && again.paths().equals(advice.paths()))) {
      faults.add("gets the same advice again");
    }
    if (!advice.code().equals("exact-keeps-ids")
        && !waitsForFirstPlan(advice, second)
        && second.changes().keySet().stream().noneMatch(path -> isNamed(advice, path))) {
      faults.add("changes none of its paths");
    }
    return faults;
  }

  /** Advice is also tried before the first plan has brought back the item's restrictions. */
  private boolean waitsForFirstPlan(Advice advice, JsonPlan second) {
    List<String> missing =
        second.notes(advice.item()).stream()
            .filter(note -> note.is(ItemProblem.RESTRICTION_MISSING))
            .flatMap(note -> note.paths().stream())
            .map(FullPath::text)
            .toList();
    return !missing.isEmpty()
        && first.changes().keySet().containsAll(missing)
        && Collections.disjoint(first.written(), missing);
  }

  /** The command must do nothing else. */
  private List<String> findExcess(Advice advice, JsonPlan second) {
    List<String> faults = new ArrayList<>();
    List<String> excluded = Json.textList(first.json(), "excluded");
    for (String path : second.changes().keySet()) {
      if (excluded.stream().anyMatch(exclusion -> isAtOrUnder(path, exclusion))) {
        faults.add("changes the excluded " + path);
      }
      if (!first.changes().containsKey(path)
          && !isNamed(advice, path)
          && !isImplied(advice, second, path)) {
        faults.add("also changes " + path);
      }
      String action = second.changes().get(path);
      // After a real run, the item exists, so only a dry run's plan can be compared.
      if ("create".equals(first.changes().get(path))
          && !first.written().contains(path)
          && !action.equals("create")) {
        faults.add("replaces %s instead of creating it".formatted(path));
      }
      if (advice
          .command()
          .valueOf("--to")
          .filter(copy -> !path.endsWith(copy) || !action.equals("create"))
          .isPresent()) {
        faults.add("overwrites %s with a copy".formatted(path));
      }
    }
    List<JsonObject> snapshots = Json.objects(second.json(), "snapshots");
    List<JsonObject> original = Json.objects(first.json(), "snapshots");
    if (!advice.code().matches("newer-snapshot|" + REFUSAL) && !original.containsAll(snapshots)) {
      faults.add("reads other snapshots");
    }

    if (advice.command().arguments().getFirst().equals("undo")
        && snapshots.size() < original.size()
        && !advice.overrides()) {
      faults.add("drops the end of the period");
    }
    if (!Objects.equals(first.json().get("cluster"), second.json().get("cluster"))) {
      faults.add("has another target");
    }
    return faults;
  }

  /**
   * A plan also lists the other end of a membership, a recreated mount's quotas, the default that a
   * recreated CA regains, and a whole mount instead of its items.
   */
  private boolean isImplied(Advice advice, JsonPlan second, String path) {
    if (advice.code().equals("exact-keeps-ids")) {
      return hadOtherId(path)
          || onlyRejoinsOriginals(second, path)
          || onlyRelinks(second, path)
          || first.changes().keySet().stream().anyMatch(item -> isAtOrUnder(item, path));
    }
    if (path.startsWith("sys/quotas/")) {
      return second.changes().get(path).equals("create")
          && quotaPaths.getOrDefault(path, "").equals(advice.item())
          && !advice.item().isEmpty();
    }
    if (path.equals(advice.item().replaceFirst("/issuer/[^/]+$", "/config/issuers"))) {
      return "create".equals(second.changes().get(advice.item()))
          && second.fields(path).size() == 1
          && second.fields(path).getFirst() instanceof FieldDiff.Value setting
          && setting.name().equals("default")
          && setting.before().equals("none");
    }
    if (path.startsWith("identity/entity/")) {
      return onlyReturnsAliases(second, path, advice.item());
    }
    List<String> names =
        Stream.concat(Stream.of(advice.item()), advice.paths().stream())
            .map(named -> named.replaceFirst("^identity/(entity|group)/name/", ""))
            .toList();
    return path.startsWith("identity/group/")
        && !second.fields(path).isEmpty()
        && second.fields(path).stream()
            .allMatch(field ->
                field instanceof FieldDiff.ListDiff members
                    && names.containsAll(members.added())
                    && names.containsAll(members.removed()));
  }

  private boolean hadOtherId(String path) {
    return !Collections.disjoint(
        first.codes(path), Set.of(OmissionReason.ID_OF_COPY, ItemProblem.IDENTITY_RECREATED));
  }

  /** A group that gets its original ID back also gets its members back. */
  private boolean onlyRejoinsOriginals(JsonPlan second, String entity) {
    return second.fields(entity).isEmpty()
        && second.codes(entity).equals(List.of(SideEffect.JOINS_GROUPS))
        && second.notes(entity).getFirst().values().stream()
            .allMatch(name -> hadOtherId("identity/group/name/" + name));
  }

  /** A group loses its link to what is replaced, or regains the original or an exact copy. */
  private boolean onlyRelinks(JsonPlan second, String group) {
    return !second.fields(group).isEmpty()
        && second.fields(group).stream().allMatch(field -> isRelink(second, group, field));
  }

  private boolean isRelink(JsonPlan second, String group, FieldDiff field) {
    String folder =
        field.name().equals("members") ? "identity/entity/name/" : "identity/group/name/";
    return field instanceof FieldDiff.ListDiff links
        && links.name().matches("members|parent_groups")
        && links.removed().stream().map(folder::concat).allMatch(this::hadOtherId)
        && links.added().stream()
            .map(folder::concat)
            .allMatch(end -> hadOtherId(end) || becomesCopy(second, group, new FullPath(end)));
  }

  /** A namesake becomes an exact copy if the only group that set it apart is replaced. */
  private boolean becomesCopy(JsonPlan second, String group, FullPath entity) {
    return first
            .notes(group)
            .contains(
                MergeSkipReason.LINK_TO_NAMESAKE.noteAbout(
                    List.of(entity, new FullPath(group), entity)))
        && second.notes(group).contains(MergeSkipReason.LINKED_TO_COPY.noteAbout(entity));
  }

  /** An alias has one owner, so another entity loses each one that the named entity gets back. */
  private static boolean onlyReturnsAliases(JsonPlan plan, String other, String named) {
    return plan.changes().containsKey(named)
        && plan.fields(other).size() == 1
        && plan.fields(other).getFirst() instanceof FieldDiff.ListDiff lost
        && lost.name().equals("aliases")
        && lost.added().isEmpty()
        && plan.fields(named).stream()
            .anyMatch(field ->
                field instanceof FieldDiff.ListDiff gained
                    && gained.added().containsAll(lost.removed()));
  }

  private static boolean isNamed(Advice advice, String path) {
    return Stream.concat(
            Stream.of(advice.item(), advice.item() + "-recovered", advice.item() + "-untrimmed"),
            advice.paths().stream())
        .anyMatch(named -> isAtOrUnder(path, named));
  }

  private static boolean isAtOrUnder(String path, String named) {
    return new FullPath(named).covers(new FullPath(path));
  }

  private static String text(JsonObject object, String name) {
    return Json.text(object, name).orElse("");
  }
}
