package vaultsnapshot.cli.recover;

import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import vaultsnapshot.cli.advice.SafeText;
import vaultsnapshot.cli.approval.PathList;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.cli.terminal.TextTable;
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.recovery.plan.FieldDiff;
import vaultsnapshot.recovery.recover.NearestNames;

/**
 * Lists the fields in which a KV secret differs from its recovered value, and asks which to
 * recover.
 *
 * @param allNames reads the names in the recovered value, including those that don't differ
 */
record FieldPicker(CommandContext context, List<FieldDiff> edits, Task<Set<String>> allNames) {

  /** Returns all missing fields without asking. Someone may have added them since the plan. */
  List<String> allMissing() {
    List<String> missing = FieldDiff.Edit.ADD.namesIn(edits);
    if (missing.isEmpty()) {
      context.warn("No field is missing anymore. The secret has changed since the plan was made.");
    }
    return missing;
  }

  /** Returns the chosen names, or an empty list if the user goes back to the plan. */
  List<String> ask(String typed) throws IOException, InterruptedException {
    List<String> missing = FieldDiff.Edit.ADD.namesIn(edits);
    List<String> offered =
        Stream.concat(missing.stream(), FieldDiff.Edit.CHANGE.namesIn(edits).stream()).toList();
    if (offered.isEmpty()) {
      context.warn(
          "No field of the recovered value is missing or different, so there is none to choose.");
      return List.of();
    }
    List<String> names = namesIn(typed, offered);
    if (!names.isEmpty() && offered.containsAll(names)) {
      return names;
    }
    show(offered, missing);
    if (!names.isEmpty()) {
      warnOfUnknown(names, offered);
    }
    while (true) {
      String answer =
          context.askForLine(
              "Recover which fields? Type their names, or Enter to go back: ", "an answer");
      names = namesIn(answer, offered);
      if (offered.containsAll(names)) {
        return names;
      }
      if (answer.matches("(?i)q|quit")) {
        return List.of();
      }
      warnOfUnknown(names, offered);
    }
  }

  private void show(List<String> offered, List<String> missing) {
    TextTable table = new TextTable().row("FIELD", "NOW");
    offered.forEach(name ->
        table.row(SafeText.word(name), missing.contains(name) ? "missing" : "has another value"));
    context.printData(table.text());
    List<String> added = FieldDiff.Edit.REMOVE.namesIn(edits);
    context.print(
        "The fields that you don't choose stay as they are now%s."
            .formatted(added.isEmpty() ? "" : ", including " + SafeText.words(added)));
  }

  /** The warning omits the typed text, because the user may have pasted a secret. */
  private void warnOfUnknown(List<String> names, List<String> offered)
      throws IOException, InterruptedException {
    String unknown =
        names.stream().filter(name -> !offered.contains(name)).findFirst().orElseThrow();
    // Among only the offered fields, the nearest to "port" could be "password".
    Set<String> known = new HashSet<>(allNames.run());
    edits.forEach(field -> known.add(field.name()));
    context.warn(
        "Name %d of your answer isn't in the list. %s"
            .formatted(
                names.indexOf(unknown) + 1,
                known.contains(unknown)
                    ? "That field has nothing to recover."
                    : "The nearest field is %s."
                        .formatted(SafeText.word(NearestNames.nearest(unknown, known)))));
  }

  /** Splits an answer at spaces, and at the commas that aren't part of a name. */
  static List<String> namesIn(String answer, List<String> offered) {
    List<String> words = PathList.words(answer);
    if (offered.containsAll(words)) {
      return words;
    }
    // A plan lists quoted names with commas.
    return PathList.words(answer.replaceAll("(['\"]),(\\s|$)", "$1 ")).stream()
        .flatMap(word ->
            offered.contains(word)
                ? Stream.of(word)
                : Stream.of(word.split(",", -1)).filter(name -> !name.isEmpty()))
        .toList();
  }
}
