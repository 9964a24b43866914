package vaultsnapshot.cli.plan.text;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.cli.advice.ShellText;
import vaultsnapshot.cli.plan.policy.PolicyDiff;
import vaultsnapshot.cli.terminal.Layout;
import vaultsnapshot.cli.terminal.Layout.Colour;
import vaultsnapshot.cli.terminal.Line;
import vaultsnapshot.recovery.plan.FieldDiff;
import vaultsnapshot.recovery.snapshot.items.ApiFields;

/**
 * One path in a plan or a result, with its details.
 *
 * @param path the item's Vault path, relative to the user's namespace and without shell quoting
 * @param sourceVersionText a phrase for the KV version that the write takes its value from, or ""
 * @param notesSupplier builds the messages about the item, only if the row's details are rendered
 */
record Row(
    Marker marker,
    String path,
    boolean needsPause,
    List<FieldDiff> fields,
    List<PlanTimes.WriteTime> writeTimes,
    Supplier<List<String>> notesSupplier,
    String sourceVersionText) {
  static final String DETAIL_INDENT = "      ";

  /** The width of output for scripts, which has no terminal to measure. */
  private static final int SCRIPT_WIDTH = 100;

  /** For text that may be cut off or long, so that a lost value is hard to miss. */
  private static final List<FieldDiff.Edit> LOSSES_FIRST =
      List.of(FieldDiff.Edit.CHANGE, FieldDiff.Edit.REMOVE, FieldDiff.Edit.ADD);

  private static final List<FieldDiff.Edit> ADDITIONS_FIRST =
      List.of(FieldDiff.Edit.ADD, FieldDiff.Edit.CHANGE, FieldDiff.Edit.REMOVE);

  enum Marker {
    CREATE("+", Colour.GREEN),
    UPDATE("~", Colour.YELLOW),
    REPLACE("-/+", Colour.YELLOW),
    DELETE("-", Colour.RED),
    FAILURE("!", Colour.RED),
    UNTOUCHED(" ", Colour.NONE);

    final String sign;
    final Colour colour;

    Marker(String sign, Colour colour) {
      this.sign = sign;
      this.colour = colour;
    }

    String formatStart(String label, boolean needsPause) {
      return "  " + sign + " " + label + (needsPause ? " [pause]" : "");
    }
  }

  static Row withoutDetails(Marker marker, String path) {
    return new Row(marker, path, /* needsPause= */ false, List.of(), List.of(), List::of, "");
  }

  Row withoutLastNote() {
    List<String> notes = notesSupplier.get();
    List<String> newNotes = notes.subList(0, notes.size() - 1);
    return new Row(marker, path, needsPause, fields, writeTimes, () -> newNotes, sourceVersionText);
  }

  /** Returns the path and all details, on one line if they fit and no KV version is named. */
  List<Line> lines(Layout layout) {
    // If many fields are added, list losses first, or a replaced password would be easy to miss.
    boolean addsManyFields = describeSecretEdits(FieldDiff.Edit.ADD).length() > SCRIPT_WIDTH;
    List<String> details = details(addsManyFields ? LOSSES_FIRST : ADDITIONS_FIRST);
    int width = layout.isPlain() ? SCRIPT_WIDTH : layout.width();

    String firstLine = marker.formatStart(ShellText.quote(path), needsPause);
    if (sourceVersionText.isEmpty()) {
      String singleLine = (firstLine + "  " + String.join("; ", details)).stripTrailing();
      if (singleLine.length() <= width && !singleLine.contains("\n")) {
        firstLine = singleLine;
        details.clear();
      }
    } else if ((firstLine + "  " + sourceVersionText).length() <= width) {
      firstLine += "  " + sourceVersionText;
      details.remove(sourceVersionText);
    }

    List<Line> lines = new ArrayList<>(List.of(new Line(firstLine, marker.colour)));
    details.forEach(detail -> lines.addAll(Line.wrap(DETAIL_INDENT, detail, Colour.NONE, layout)));
    lines.addAll(policyDiffLines(layout));
    return lines;
  }

  /** Returns the path with as many whole words of its details as fit on one line. */
  Line summaryLine(Layout layout) {
    List<Line> allLines = lines(layout);
    if (allLines.size() == 1) {
      return allLines.getFirst();
    }
    String start = marker.formatStart(ShellText.quote(path), needsPause);
    String details = String.join("; ", details(LOSSES_FIRST)).lines().findFirst().orElse("");
    String padded = " " + details + " "; // Lets a cut at a space keep all words, or none.
    int room = layout.width() - start.length() - "  ...".length();
    int cut = Math.max(0, padded.lastIndexOf(' ', room));
    return new Line(start + " " + padded.substring(0, cut) + " ...", marker.colour);
  }

  private List<String> details(List<FieldDiff.Edit> order) {
    List<String> details = new ArrayList<>();
    if (!sourceVersionText.isEmpty()) {
      details.add(sourceVersionText);
    }
    if (!writeTimes.isEmpty()) {
      List<String> times = writeTimes.stream().map(PlanTimes.WriteTime::text).distinct().toList();
      details.add("written " + String.join(", ", times));
    }
    details.addAll(describeEdits(order).toList());
    details.addAll(notesSupplier.get());
    return details;
  }

  /** Omits a policy's text, which is shown as a diff instead. */
  Stream<String> describeEdits() {
    return describeEdits(LOSSES_FIRST);
  }

  private Stream<String> describeEdits(List<FieldDiff.Edit> order) {
    return Stream.concat(
            order.stream().map(this::describeSecretEdits), fields.stream().map(Row::describe))
        .filter(text -> !text.isEmpty());
  }

  /** Names the secret fields with this edit, whose values are never shown. Returns "" for none. */
  private String describeSecretEdits(FieldDiff.Edit edit) {
    String verb =
        switch (edit) {
          case ADD -> "add ";
          case CHANGE -> "replace ";
          case REMOVE -> "remove ";
        };
    List<String> names = edit.fieldNamesIn(fields);
    return names.isEmpty() ? "" : verb + ShellText.quoteAndJoin(names);
  }

  List<Line> policyDiffLines(Layout layout) {
    return fields.stream()
        .flatMap(field ->
            field instanceof FieldDiff.PolicyDocument policy
                ? PolicyDiff.render(DETAIL_INDENT, policy.before(), policy.after(), layout).stream()
                : Stream.empty())
        .toList();
  }

  private static String describe(FieldDiff field) {
    String name = ShellText.quote(ApiFields.apiNameOf(field.name()));
    return switch (field) {
      case FieldDiff.Value value ->
          "%s: %s -> %s"
              .formatted(
                  name,
                  ShellText.quote(ApiFields.displayValue(field.name(), value.before())),
                  ShellText.quote(ApiFields.displayValue(field.name(), value.after())));
      case FieldDiff.ListDiff list when list.removed().isEmpty() && list.added().isEmpty() ->
          name + " (reordered)";
      case FieldDiff.ListDiff list ->
          name + ":" + formatElements(" -", list.removed()) + formatElements(" +", list.added());
      // These are left to describeSecretEdits and policyDiffLines.
      case FieldDiff.Sensitive _, FieldDiff.PolicyDocument _ -> "";
    };
  }

  private static String formatElements(String sign, List<String> elements) {
    return elements.stream()
        .map(element -> sign + ShellText.quote(element))
        .collect(Collectors.joining());
  }
}
