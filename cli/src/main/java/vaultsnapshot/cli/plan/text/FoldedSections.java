package vaultsnapshot.cli.plan.text;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import vaultsnapshot.cli.plan.text.RowGroup.Detail;
import vaultsnapshot.cli.terminal.Layout;
import vaultsnapshot.cli.terminal.Layout.Colour;
import vaultsnapshot.cli.terminal.Line;

/**
 * Shortens ("folds") a plan's sections to fit a given number of lines. Every section keeps its
 * heading and item count, and every group of similar rows gets at least one line. The remaining
 * lines go to small groups and risky sections first.
 */
final class FoldedSections {
  private static final int MAX_GROUPS = 12;
  private static final int MAX_FOOTER_ROWS = 10;

  /**
   * The most rows in a small group. The small groups of all sections get to list their item names
   * before any larger group does.
   */
  private static final int MAX_SMALL_GROUP_ROWS = 12;

  private final List<Section> sections;
  private final Layout layout;
  private final int height;
  private final List<List<RowGroup>> groups = new ArrayList<>();
  private final Map<RowGroup, List<Line>> shown = new HashMap<>();
  private final Map<RowGroup, Detail> detailByGroup = new HashMap<>();
  private final Map<Integer, List<Line>> footers = new HashMap<>();

  private FoldedSections(List<Section> sections, Layout layout, int height, int maxGroups) {
    this.sections = sections;
    this.layout = layout;
    this.height = height;
    for (Section section : sections) {
      groups.add(
          RowGrouping.of(
              section.rows(), section.isRisky() ? maxGroups : Math.ceilDiv(maxGroups, 2)));
      groups.getLast().forEach(group -> shown.put(group, group.cutTo(1, layout)));
    }
  }

  /**
   * Renders the sections, shortened if necessary to fit {@code height} screen rows.
   *
   * @param hint the text that says how to see everything, which is appended if the sections were
   *     shortened
   */
  static List<Line> fit(List<Section> sections, Layout layout, int height, String hint) {
    if (sections.stream().mapToInt(section -> section.rows().size()).sum() <= Math.max(height, 0)) {
      List<Line> all = Section.unfolded(sections, layout);
      if (all.isEmpty() || Line.height(all, layout) <= height) {
        return all;
      }
    }
    List<Line> last = Line.wrap("", hint, Colour.NONE, layout);
    int maxGroups = MAX_GROUPS;
    FoldedSections folded;
    do {
      folded = new FoldedSections(sections, layout, height - last.size(), maxGroups--);
    } while (folded.room() < 0 && maxGroups >= 0);
    folded.useRoom();
    return Stream.concat(folded.lines().stream(), last.stream()).toList();
  }

  private void useRoom() {
    List<RowGroup> risky = smallestFirst(true);
    List<RowGroup> others = smallestFirst(false);
    List<RowGroup> small =
        Stream.concat(risky.stream(), others.stream())
            .filter(group -> group.size() <= MAX_SMALL_GROUP_ROWS)
            .toList();
    List<RowGroup> unusual =
        small.stream()
            .filter(
                group -> group.size() <= RowGrouping.MAX_TINY_GROUP_ROWS || !group.hasSameEdits())
            .toList();
    expand(
        small.stream().filter(group -> group.size() <= RowGrouping.MAX_TINY_GROUP_ROWS).toList(),
        Detail.SUMMARIES);
    showFooters();
    expand(small, Detail.NAMES);
    expand(unusual, Detail.SUMMARIES);
    expand(
        risky.stream().filter(group -> unusual.contains(group) || group.isPolicy()).toList(),
        Detail.EVERYTHING);
    expand(risky, Detail.NAMES);
    expand(risky, Detail.EVERYTHING);
    fill(risky);
    expand(others, Detail.NAMES);
    expand(risky, Detail.SUMMARIES);
    expand(others, Detail.SUMMARIES);
    expand(others, Detail.EVERYTHING);
    fill(others);
  }

  /**
   * Adds the notes that each section's rows share, where there is room. A note that ends in a
   * command with many paths can fill the screen, so long notes are cut down to the reason.
   */
  private void showFooters() {
    for (int i = 0; i < sections.size(); i++) {
      Section section = sections.get(i);
      List<Line> footer = section.footer(layout);
      if (Line.height(footer, layout) > Math.min(room(), MAX_FOOTER_ROWS) && !footer.isEmpty()) {
        footer = section.reasonOnly().footer(layout);
      }
      if (Line.height(footer, layout) <= room()) {
        footers.put(i, footer);
      }
    }
  }

  /**
   * Uses the remaining room to show the beginning of each group that is too long to show in full.
   */
  private void fill(List<RowGroup> candidates) {
    for (RowGroup group : candidates) {
      if (room() > 0 && (group.size() == 1 || !detailByGroup.containsKey(group))) {
        shown.put(group, group.cutTo(roomFor(group), layout));
        detailByGroup.put(group, Detail.EVERYTHING);
      }
    }
  }

  private List<RowGroup> smallestFirst(boolean risky) {
    return IntStream.range(0, sections.size())
        .filter(i -> sections.get(i).isRisky() == risky)
        .mapToObj(groups::get)
        .flatMap(List::stream)
        .sorted(Comparator.comparingInt(RowGroup::size))
        .toList();
  }

  private void expand(List<RowGroup> candidates, Detail detail) {
    for (RowGroup group : candidates) {
      if (detailByGroup.getOrDefault(group, detail).compareTo(detail) <= 0) {
        group
            .show(detail, layout)
            .filter(lines -> Line.height(lines, layout) <= roomFor(group))
            .ifPresent(lines -> {
              shown.put(group, lines);
              detailByGroup.put(group, detail);
            });
      }
    }
  }

  private int room() {
    return height - Line.height(lines(), layout);
  }

  private int roomFor(RowGroup group) {
    return room() + Line.height(shown.getOrDefault(group, List.of()), layout);
  }

  private List<Line> lines() {
    List<Line> lines = new ArrayList<>();
    for (int i = 0; i < sections.size(); i++) {
      lines.addAll(sections.get(i).heading(layout));
      groups.get(i).forEach(group -> lines.addAll(shown.getOrDefault(group, List.of())));
      lines.addAll(footers.getOrDefault(i, List.of()));
      lines.add(Line.EMPTY);
    }
    return lines;
  }
}
