package vaultsnapshot.cli.recover;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import vaultsnapshot.cli.inspect.DiffTexts;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.recovery.inspect.diff.Change;
import vaultsnapshot.recovery.recover.RecoveryPlan;
import vaultsnapshot.recovery.recover.plan.Decision.Action;
import vaultsnapshot.recovery.recover.plan.Difference;
import vaultsnapshot.recovery.snapshot.items.FieldChange;
import vaultsnapshot.recovery.undo.Undo;
import vaultsnapshot.recovery.undo.UndoResult;

/**
 * The plan and the last lines of {@code undo}. They show no secrets.
 *
 * @param from the time of the first snapshot
 * @param to that of the second
 */
record UndoTexts(Undo undo, Instant from, Instant to) {
  /** One long path mustn't push the details of all lines to the right. */
  private static final int MAX_ALIGNED = 48;

  private static final int MAX_LINE = 120;

  private static final String NOT_UNDONE =
      "Not undone, because that would lose later work. To undo one anyway, leave out TO, and add --path PATH";

  String nothingToUndo() {
    if (!editedAgain().isEmpty()) {
      return editedAgain() + "Nothing was changed.";
    }
    return section("Stays", staying())
        + "There is nothing to undo between %s and %s.".formatted(from, to);
  }

  /**
   * @param later the last snapshot that has a deleted engine or key, by the path of that
   */
  String plan(RecoveryPlan plan, Map<String, String> later, FolderCounts folders) {
    Map<String, List<String>> comesBack = new TreeMap<>();
    Map<String, List<String>> goesBack = new TreeMap<>();
    Map<String, List<String>> stays = staying();
    plan.decisions()
        .forEach((path, decision) -> {
          Difference difference = decision.difference();
          if (decision.writes()) {
            boolean wasGone =
                decision.action() == Action.ADD
                    || difference.marks().contains(Difference.Mark.CREATED_AGAIN);
            (wasGone ? comesBack : goesBack).put(path, remarksOf(plan, path, difference));
          }
        });
    plan.lostFields()
        .forEach((path, parts) -> stays.put(path, parts.stream().map("without "::concat).toList()));
    plan.items(Action.EXPIRES).forEach((path, difference) -> stays.put(path, difference.remarks()));

    Map<String, List<String>> impossible = new TreeMap<>();
    plan.refusals().forEach((path, reason) -> impossible.put(path, reason.lines().toList()));
    plan.absent()
        .forEach(
            (path, reason) -> impossible.put(plan.request().show(path.path()), List.of(reason)));
    FolderCounts.Summary summary =
        folders.summarize(
            comesBack.entrySet().stream()
                .filter(item -> item.getValue().isEmpty())
                .map(Map.Entry::getKey)
                .toList());
    comesBack.keySet().removeAll(summary.replaced());
    String returning =
        comesBack.isEmpty() && !summary.replaced().isEmpty()
            ? "Comes back\n"
            : section("Comes back", comesBack);
    Map<String, List<String>> newer = new TreeMap<>();
    later.forEach((path, snapshot) -> newer.put(path, List.of(snapshot)));
    return ("Undoing the changes between %s and %s.\n".formatted(from, to)
            + section("Gets access again. Exclude what was removed on purpose", access(plan))
            + returning
            + summary.lines()
            + section("Goes back", goesBack)
            + section("Stays, or comes back only in part", stays)
            + section("Can't be undone", impossible)
            + section("Won't work afterwards", plan.problems())
            + section(
                "A later snapshot has newer data of these. Undo them from there, and exclude them here",
                newer)
            + RecoverTexts.engines(plan, folders)
            + RecoverTexts.wholeEngineWarnings(plan)
            + (plan.same() == 0 ? "" : "Already as before: %d\n".formatted(plan.same())))
        .strip();
  }

  private static List<String> remarksOf(RecoveryPlan plan, String path, Difference difference) {
    List<String> remarks = new ArrayList<>(difference.remarks());
    if (path.endsWith("/") && plan.paused().contains(path)) {
      remarks.addFirst("as a whole");
    }
    return remarks;
  }

  private Map<String, List<String>> access(RecoveryPlan plan) {
    Map<String, List<String>> lines = new TreeMap<>();
    for (Change change : undo.regainingAccess(plan)) {
      List<String> details = new ArrayList<>();
      if (change.kind() == Change.Kind.DELETED) {
        change
            .entries()
            .ifPresent(count -> details.add("with its users and roles (%d)".formatted(count)));
        change
            .secretIds()
            .ifPresent(count -> details.add("with its secret IDs (%d)".formatted(count)));
      }
      for (FieldChange field : change.fields()) {
        if (!field.removed().isEmpty()) {
          details.add(field.name() + " +" + String.join(" +", field.removed()));
        }
      }
      lines.put(change.path(), details);
    }
    return lines;
  }

  private Map<String, List<String>> staying() {
    Map<String, List<String>> lines = new TreeMap<>();
    undo.staying().forEach((path, reason) -> lines.put(path, whyItStays(path, reason)));
    if (undo.added() > 0) {
      lines.put("(added items: %d)".formatted(undo.added()), List.of());
    }
    return lines;
  }

  private List<String> whyItStays(String path, Undo.Stay reason) {
    if (reason == Undo.Stay.ALREADY_DELETED) {
      return List.of("was already deleted at " + from);
    }
    List<String> remarks = new ArrayList<>(List.of("changed again after " + to));
    undo.remainingAt(path)
        .map(UndoTexts::detailsOf)
        .filter(details -> !details.isEmpty())
        .ifPresent(details -> remarks.add("still differs: " + String.join(", ", details)));
    if (reason == Undo.Stay.KEEPS_NEW_ID) {
      remarks.add(
          "it keeps its new ID, so MFA, policies and groups that name the old one don't apply");
    }
    return remarks;
  }

  /** Repeats the items that were edited again, because the accident's changes stay in them too. */
  String editedAgain() {
    Map<String, List<String>> lines = new TreeMap<>();
    undo.staying()
        .forEach((path, reason) -> {
          if (reason != Undo.Stay.ALREADY_DELETED) {
            lines.put(path, whyItStays(path, reason));
          }
        });
    return section(NOT_UNDONE, lines);
  }

  /** Says what an attacker could still use. */
  String whatStayed(UndoResult result) {
    return section("Added since %s, and still there".formatted(from), details(result.added()))
        + section("Credentials that were changed since, and stay", details(result.newCredentials()))
        + editedAgain()
        + "Issued since, and still there: secret IDs (%d) and tokens (%d). 'undo' doesn't lock an attacker out."
            .formatted(result.newSecretIds(), result.newTokens());
  }

  String success() {
    return "Undone. The chosen items are as they were at %s, apart from what is listed above."
        .formatted(from);
  }

  String failure(UndoResult result) {
    return section("These still differ from " + from, details(result.notBack()))
        + "Not everything is undone, or works. The lines above say what is left.";
  }

  private static Map<String, List<String>> details(List<Change> changes) {
    Map<String, List<String>> lines = new TreeMap<>();
    changes.forEach(change -> lines.put(change.path(), detailsOf(change)));
    return lines;
  }

  private static List<String> detailsOf(Change change) {
    List<String> details =
        new ArrayList<>(change.kind() == Change.Kind.DELETED ? List.of("missing") : List.of());
    details.addAll(DiffTexts.details(change));
    return details;
  }

  /** Returns a title and a line for each path, or an empty text if there is none. */
  private static String section(String title, Map<String, List<String>> lines) {
    int width =
        lines.keySet().stream()
            .mapToInt(String::length)
            .filter(length -> length <= MAX_ALIGNED)
            .max()
            .orElse(1);
    StringBuilder text = new StringBuilder(lines.isEmpty() ? "" : title + "\n");
    lines.forEach((path, remarks) -> {
      List<String> safe = remarks.stream().map(Printable::line).toList();
      String line =
          ("  %-" + width + "s  %s").formatted(Printable.line(path), String.join("; ", safe));
      if (line.length() > MAX_LINE) {
        line = "  " + Printable.line(path) + "\n      " + String.join("\n      ", safe);
      }
      text.append(line.stripTrailing()).append('\n');
    });
    return text.toString();
  }
}
