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
 * @param source the KV version that the write takes its value from, as a phrase, or an empty string
 * @param notes a supplier of the messages about the item, so that they are only built if the row's
 *     details are rendered
 */
record Row(
    Marker marker,
    String path,
    boolean needsPause,
    List<FieldDiff> fields,
    List<Times.Written> times,
    Supplier<List<String>> notes,
    String source) {
  static final String DETAIL_INDENT = "      ";

  /**
   * The longest one-line row in output for scripts, which has no terminal width. A longer row gets
   * a separate line for each detail.
   */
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

    String rowStart(String label, boolean pause) {
      return "  " + sign + " " + label + (pause ? " [pause]" : "");
    }
  }

  Row(
      Marker marker,
      String path,
      boolean needsPause,
      List<FieldDiff> fields,
      List<Times.Written> times,
      Supplier<List<String>> notes) {
    this(marker, path, needsPause, fields, times, notes, "");
  }

  Row withNotes(List<String> others) {
    return new Row(marker, path, needsPause, fields, times, () -> others, source);
  }

  /** Returns the path with all details, on one line if they fit there and the row has no source. */
  List<Line> lines(Layout layout) {
    // A replaced password is easy to miss after several lines of added fields.
    boolean addsMany = describeSensitive(FieldDiff.Edit.ADD).length() > PLAIN_WIDTH;
    List<String> details = details(addsMany ? LOSSES_FIRST : List.of(FieldDiff.Edit.values()));
    String start = marker.rowStart(SafeText.word(path), needsPause);
    String joined = (start + "  " + String.join("; ", details)).stripTrailing();
    List<Line> lines = new ArrayList<>();
    int width = layout.isPlain() ? PLAIN_WIDTH : layout.width();
    if (source.isEmpty() && joined.length() <= width && !joined.contains("\n")) {
      lines.add(new Line(joined, marker.colour));
    } else {
      String withSource = start + "  " + source;
      boolean sharesLine = !source.isEmpty() && withSource.length() <= width;
      lines.add(new Line(sharesLine ? withSource : start, marker.colour));
      details.stream()
          .skip(sharesLine ? 1 : 0)
          .forEach(detail -> lines.addAll(Line.wrap(DETAIL_INDENT, detail, Colour.NONE, layout)));
    }
    lines.addAll(policyDiff(layout));
    return lines;
  }

  /** Returns the path with as much of its details as fits on one line. */
  Line summary(Layout layout) {
    List<Line> all = lines(layout);
    if (all.size() == 1) {
      return all.getFirst();
    }
    String start = marker.rowStart(SafeText.word(path), needsPause);
    String details =
        " " + String.join("; ", details(LOSSES_FIRST)).lines().findFirst().orElse("") + " ";
    int end =
        Math.max(0, details.lastIndexOf(' ', layout.width() - start.length() - "  ...".length()));
    return new Line(start + " " + details.substring(0, end) + " ...", marker.colour);
  }

  private List<String> details(List<FieldDiff.Edit> order) {
    return Stream.of(
            Stream.of(source).filter(text -> !text.isEmpty()),
            written(),
            edits(order),
            notes.get().stream())
        .flatMap(texts -> texts)
        .toList();
  }

  private Stream<String> written() {
    return times.isEmpty()
        ? Stream.empty()
        : Stream.of(
            times.stream()
                .map(Times.Written::text)
                .distinct()
                .collect(Collectors.joining(", ", "written ", "")));
  }

  /**
   * Returns a description of each changed field. A policy's text is omitted, because it is shown as
   * a diff instead.
   */
  Stream<String> edits() {
    return edits(LOSSES_FIRST);
  }

  private Stream<String> edits(List<FieldDiff.Edit> order) {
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
    return names.isEmpty() ? "" : verb + SafeText.words(names);
  }

  List<Line> policyDiff(Layout layout) {
    return fields.stream()
        .flatMap(field ->
            field instanceof FieldDiff.PolicyDocument policy
                ? PolicyDiff.render(DETAIL_INDENT, policy.before(), policy.after(), layout).stream()
                : Stream.empty())
        .toList();
  }

  private static String describe(FieldDiff field) {
    String name = SafeText.word(ApiFields.apiNameOfPlanField(field.name()));
    return switch (field) {
      case FieldDiff.Value value ->
          "%s: %s -> %s"
              .formatted(
                  name,
                  SafeText.word(ApiFields.displayValue(field.name(), value.before())),
                  SafeText.word(ApiFields.displayValue(field.name(), value.after())));
      case FieldDiff.Elements list when list.removed().isEmpty() && list.added().isEmpty() ->
          name + " (reordered)";
      case FieldDiff.Elements list ->
          name + ":" + members(" -", list.removed()) + members(" +", list.added());

      case FieldDiff.Sensitive _, FieldDiff.PolicyDocument _ -> "";
    };
  }

  private static String members(String sign, List<String> members) {
    return members.stream()
        .map(member -> sign + SafeText.word(member))
        .collect(Collectors.joining());
  }
}
