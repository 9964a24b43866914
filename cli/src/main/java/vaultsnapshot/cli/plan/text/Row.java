package vaultsnapshot.cli.plan.text;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.cli.advice.SafeText;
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
 * @param sourceVersionText the KV version that the write takes its value from, as a phrase, or an
 *     empty string
 * @param notesSupplier a supplier of the messages about the item, so that they are only built if
 *     the row's details are rendered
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
  private static final int PLAIN_WIDTH = 100;

  /** The order of edits in a line that may be cut off. */
  private static final List<FieldDiff.Edit> LOSSES_FIRST =
      List.of(FieldDiff.Edit.CHANGE, FieldDiff.Edit.REMOVE, FieldDiff.Edit.ADD);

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

    String rowStart(String label, boolean needsPause) {
      return "  " + sign + " " + label + (needsPause ? " [pause]" : "");
    }
  }

  static Row withoutDetails(Marker marker, String path) {
    return new Row(marker, path, /* needsPause= */ false, List.of(), List.of(), List::of, "");
  }

  Row withNotes(List<String> newNotes) {
    return new Row(marker, path, needsPause, fields, writeTimes, () -> newNotes, sourceVersionText);
  }

  /** Returns the path with all details, on one line if they fit there and the row has no source. */
  List<Line> lines(Layout layout) {
    // A replaced password is easy to miss after several lines of added fields.
    boolean addsManyFields = describeSensitive(FieldDiff.Edit.ADD).length() > PLAIN_WIDTH;
    List<String> details =
        details(addsManyFields ? LOSSES_FIRST : List.of(FieldDiff.Edit.values()));
    String start = marker.rowStart(SafeText.quote(path), needsPause);
    String singleLine = (start + "  " + String.join("; ", details)).stripTrailing();
    List<Line> lines = new ArrayList<>();
    int width = layout.isPlain() ? PLAIN_WIDTH : layout.width();
    if (sourceVersionText.isEmpty() && singleLine.length() <= width && !singleLine.contains("\n")) {
      lines.add(new Line(singleLine, marker.colour));
    } else {
      String startWithSource = start + "  " + sourceVersionText;
      boolean isSourceOnFirstLine =
          !sourceVersionText.isEmpty() && startWithSource.length() <= width;
      lines.add(new Line(isSourceOnFirstLine ? startWithSource : start, marker.colour));
      details.stream()
          .skip(isSourceOnFirstLine ? 1 : 0)
          .forEach(detail -> lines.addAll(Line.wrap(DETAIL_INDENT, detail, Colour.NONE, layout)));
    }
    lines.addAll(policyDiffLines(layout));
    return lines;
  }

  /** Returns the path with as much of its details as fits on one line. */
  Line summaryLine(Layout layout) {
    List<Line> allLines = lines(layout);
    if (allLines.size() == 1) {
      return allLines.getFirst();
    }
    String start = marker.rowStart(SafeText.quote(path), needsPause);
    String details =
        " " + String.join("; ", details(LOSSES_FIRST)).lines().findFirst().orElse("") + " ";
    int end =
        Math.max(0, details.lastIndexOf(' ', layout.width() - start.length() - "  ...".length()));
    return new Line(start + " " + details.substring(0, end) + " ...", marker.colour);
  }

  private List<String> details(List<FieldDiff.Edit> order) {
    return Stream.of(
            Stream.of(sourceVersionText).filter(text -> !text.isEmpty()),
            describeWriteTimes(),
            describeEdits(order),
            notesSupplier.get().stream())
        .flatMap(texts -> texts)
        .toList();
  }

  private Stream<String> describeWriteTimes() {
    return writeTimes.isEmpty()
        ? Stream.empty()
        : Stream.of(
            writeTimes.stream()
                .map(PlanTimes.WriteTime::text)
                .distinct()
                .collect(Collectors.joining(", ", "written ", "")));
  }

  /** Omits a policy's text, which is shown as a diff instead. */
  Stream<String> describeEdits() {
    return describeEdits(LOSSES_FIRST);
  }

  private Stream<String> describeEdits(List<FieldDiff.Edit> order) {
    return Stream.concat(
            order.stream().map(this::describeSensitive), fields.stream().map(Row::describe))
        .filter(text -> !text.isEmpty());
  }

  private String describeSensitive(FieldDiff.Edit edit) {
    String verb =
        switch (edit) {
          case ADD -> "add ";
          case CHANGE -> "replace ";
          case REMOVE -> "remove ";
        };
    List<String> names = edit.namesIn(fields);
    return names.isEmpty() ? "" : verb + SafeText.quoteAndJoin(names);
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
    String name = SafeText.quote(ApiFields.apiNameOfPlanField(field.name()));
    return switch (field) {
      case FieldDiff.Value value ->
          "%s: %s -> %s"
              .formatted(
                  name,
                  SafeText.quote(ApiFields.displayValue(field.name(), value.before())),
                  SafeText.quote(ApiFields.displayValue(field.name(), value.after())));
      case FieldDiff.Elements list when list.removed().isEmpty() && list.added().isEmpty() ->
          name + " (reordered)";
      case FieldDiff.Elements list ->
          name + ":" + formatElements(" -", list.removed()) + formatElements(" +", list.added());

      case FieldDiff.Sensitive _, FieldDiff.PolicyDocument _ -> "";
    };
  }

  private static String formatElements(String sign, List<String> elements) {
    return elements.stream()
        .map(element -> sign + SafeText.quote(element))
        .collect(Collectors.joining());
  }
}
