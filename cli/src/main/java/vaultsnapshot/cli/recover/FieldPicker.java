package vaultsnapshot.cli.recover;

import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import vaultsnapshot.cli.advice.ShellText;
import vaultsnapshot.cli.approval.PathsFile;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.cli.terminal.TextTable;
import vaultsnapshot.core.tasks.IoSupplier;
import vaultsnapshot.recovery.plan.FieldDiff;
import vaultsnapshot.recovery.recover.NearestNames;

/**
 * Lists the fields in which a KV secret differs from its recovered value, and asks which to
 * recover. {@code allNamesReader} reads all field names of that value, even those that match.
 */
record FieldPicker(
    CommandContext context, List<FieldDiff> diffs, IoSupplier<Set<String>> allNamesReader) {

  /** Returns the missing fields. Warns if there are none, as the secret has changed since. */
  List<String> missingFieldsOrWarn() {
    List<String> missing = FieldDiff.Edit.ADD.fieldNamesIn(diffs);
    if (missing.isEmpty()) {
      context.warn("No field is missing anymore. The secret has changed since the plan was made.");
    }
    return missing;
  }

  /** Returns no names to go back to the plan. {@code typedNames} is what followed "f", or "". */
  List<String> askForFields(String typedNames) throws IOException, InterruptedException {
    List<String> missing = FieldDiff.Edit.ADD.fieldNamesIn(diffs);
    List<String> offered =
        Stream.concat(missing.stream(), FieldDiff.Edit.CHANGE.fieldNamesIn(diffs).stream())
            .toList();
    if (offered.isEmpty()) {
      context.warn(
          "No field of the recovered value is missing or different, so there is none to choose.");
      return List.of();
    }
    List<String> names = parseFieldNames(typedNames, offered);
    if (!names.isEmpty() && offered.containsAll(names)) {
      return names;
    }
    printFieldTable(offered, missing);
    if (!names.isEmpty()) {
      warnOfUnknownField(names, offered);
    }
    while (true) {
      String answer =
          context.askForLine(
              "Recover which fields? Type their names, or Enter to go back: ", "an answer");
      names = parseFieldNames(answer, offered);
      if (names.isEmpty() || offered.containsAll(names)) {
        return names;
      }
      if (answer.matches("(?i)q|quit")) {
        return List.of();
      }
      warnOfUnknownField(names, offered);
    }
  }

  private void printFieldTable(List<String> offered, List<String> missing) {
    TextTable table = new TextTable().addRow("FIELD", "NOW");
    offered.forEach(name ->
        table.addRow(
            ShellText.quote(name), missing.contains(name) ? "missing" : "has another value"));
    context.printRaw(table.text());
    List<String> newer = FieldDiff.Edit.REMOVE.fieldNamesIn(diffs);
    context.print(
        "The fields that you don't choose stay as they are now%s."
            .formatted(newer.isEmpty() ? "" : ", including " + ShellText.quoteAndJoin(newer)));
  }

  /** The warning omits the typed text, because the user may have pasted a secret. */
  private void warnOfUnknownField(List<String> names, List<String> offered)
      throws IOException, InterruptedException {
    String unknown =
        names.stream().filter(name -> !offered.contains(name)).findFirst().orElseThrow();
    // Include the fields that don't differ, or a typed "port" could be corrected to "password".
    Set<String> knownNames = new HashSet<>(allNamesReader.get());
    diffs.forEach(field -> knownNames.add(field.name()));
    String advice =
        knownNames.contains(unknown)
            ? "That field has nothing to recover."
            : "The nearest field is %s."
                .formatted(ShellText.quote(NearestNames.nearest(unknown, knownNames)));
    int position = names.indexOf(unknown) + 1;
    context.warn("Name %d of your answer isn't in the list. %s".formatted(position, advice));
  }

  /** Splits an answer at spaces, and at the commas that aren't part of a name. */
  static List<String> parseFieldNames(String answer, List<String> offered) {
    List<String> words = PathsFile.splitWords(answer);
    if (offered.containsAll(words)) {
      return words;
    }
    // The user may have pasted a list from the plan, such as 'a b', 'c d'.
    return PathsFile.splitWords(answer.replaceAll("(['\"]),(\\s|$)", "$1 ")).stream()
        .flatMap(word ->
            offered.contains(word)
                ? Stream.of(word)
                : Stream.of(word.split(",", -1)).filter(name -> !name.isEmpty()))
        .toList();
  }
}
