package vaultsnapshot.cli.recover;

import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import vaultsnapshot.cli.advice.SafeText;
import vaultsnapshot.cli.approval.PathsFile;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.cli.terminal.TextTable;
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.recovery.plan.FieldDiff;
import vaultsnapshot.recovery.recover.NearestNames;

/**
 * Lists the fields in which a KV secret differs from its recovered value, and asks which to
 * recover.
 *
 * @param allNamesReader reads the names in the recovered value, including those that don't differ
 */
record FieldPicker(
    CommandContext context, List<FieldDiff> edits, Task<Set<String>> allNamesReader) {

  /** Warns if none is missing, because someone has added them since the plan was made. */
  List<String> missingFieldsOrWarn() {
    List<String> missingFields = FieldDiff.Edit.ADD.namesIn(edits);
    if (missingFields.isEmpty()) {
      context.warn("No field is missing anymore. The secret has changed since the plan was made.");
    }
    return missingFields;
  }

  /** Returns the chosen names, or an empty list if the user goes back to the plan. */
  List<String> askForFields(String typedNames) throws IOException, InterruptedException {
    List<String> missingFields = FieldDiff.Edit.ADD.namesIn(edits);
    List<String> offeredFields =
        Stream.concat(missingFields.stream(), FieldDiff.Edit.CHANGE.namesIn(edits).stream())
            .toList();
    if (offeredFields.isEmpty()) {
      context.warn(
          "No field of the recovered value is missing or different, so there is none to choose.");
      return List.of();
    }
    List<String> names = parseFieldNames(typedNames, offeredFields);
    if (!names.isEmpty() && offeredFields.containsAll(names)) {
      return names;
    }
    printFieldTable(offeredFields, missingFields);
    if (!names.isEmpty()) {
      warnOfUnknownField(names, offeredFields);
    }
    while (true) {
      String answer =
          context.askForLine(
              "Recover which fields? Type their names, or Enter to go back: ", "an answer");
      names = parseFieldNames(answer, offeredFields);
      if (names.isEmpty() || offeredFields.containsAll(names)) {
        return names;
      }
      if (answer.matches("(?i)q|quit")) {
        return List.of();
      }
      warnOfUnknownField(names, offeredFields);
    }
  }

  private void printFieldTable(List<String> offeredFields, List<String> missingFields) {
    TextTable table = new TextTable().addRow("FIELD", "NOW");
    offeredFields.forEach(name ->
        table.addRow(
            SafeText.quote(name), missingFields.contains(name) ? "missing" : "has another value"));
    context.printData(table.text());
    List<String> newerFields = FieldDiff.Edit.REMOVE.namesIn(edits);
    context.print(
        "The fields that you don't choose stay as they are now%s."
            .formatted(
                newerFields.isEmpty() ? "" : ", including " + SafeText.quoteAndJoin(newerFields)));
  }

  /** The warning omits the typed text, because the user may have pasted a secret. */
  private void warnOfUnknownField(List<String> names, List<String> offeredFields)
      throws IOException, InterruptedException {
    String unknownName =
        names.stream().filter(name -> !offeredFields.contains(name)).findFirst().orElseThrow();
    // Include the fields that don't differ, or a typed "port" could be corrected to "password".
    Set<String> knownNames = new HashSet<>(allNamesReader.run());
    edits.forEach(field -> knownNames.add(field.name()));
    String advice =
        knownNames.contains(unknownName)
            ? "That field has nothing to recover."
            : "The nearest field is %s."
                .formatted(SafeText.quote(NearestNames.nearest(unknownName, knownNames)));
    int position = names.indexOf(unknownName) + 1;
    context.warn("Name %d of your answer isn't in the list. %s".formatted(position, advice));
  }

  /** Splits an answer at spaces, and at the commas that aren't part of a name. */
  static List<String> parseFieldNames(String answer, List<String> offeredFields) {
    List<String> words = PathsFile.splitPaths(answer);
    if (offeredFields.containsAll(words)) {
      return words;
    }
    // The user may have pasted a list from the plan, such as 'a b', 'c d'.
    return PathsFile.splitPaths(answer.replaceAll("(['\"]),(\\s|$)", "$1 ")).stream()
        .flatMap(word ->
            offeredFields.contains(word)
                ? Stream.of(word)
                : Stream.of(word.split(",", -1)).filter(name -> !name.isEmpty()))
        .toList();
  }
}
