package vaultsnapshot.cli.plan.text;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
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
 *
 * <p>A <em>row</em> is one item of the plan. Heights and room are counted in lines on the screen.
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

  /** The groups of each section, in the order of {@link #sections}. */
  private final List<List<RowGroup>> groups = new ArrayList<>();

  /** The current lines of each group. It starts with one, and grows while there is room. */
  private final Map<RowGroup, List<Line>> shown = new HashMap<>();

  /** The detail that each group has reached. A group that hasn't grown yet has no entry. */
  private final Map<RowGroup, Detail> detailByGroup = new HashMap<>();

  /** The footers that fit, by the index of their section. */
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
   * Renders the sections, shortened if necessary to fit {@code height} lines.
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
    List<Line> hintLines = Line.wrap("", hint, Colour.NONE, layout);
    FoldedSections folded = withMostGroupsThatFit(sections, layout, height - hintLines.size());
    folded.useRoom();
    return Stream.concat(folded.lines().stream(), hintLines.stream()).toList();
  }

  /** Groups the rows as finely as the height allows, or as coarsely as possible if nothing fits. */
  private static FoldedSections withMostGroupsThatFit(
      List<Section> sections, Layout layout, int height) {
    for (int maxGroups = MAX_GROUPS; maxGroups > 0; maxGroups--) {
      FoldedSections folded = new FoldedSections(sections, layout, height, maxGroups);
      if (folded.room() >= 0) {
        return folded;
      }
    }
    return new FoldedSections(sections, layout, height, 0);
  }

  /**
   * Hands out the free lines. Each step takes what fits and leaves the rest to the next, so the
   * order of the steps is their priority.
   */
  private void useRoom() {
    List<RowGroup> risky = groupsSmallestFirst(Section::isRisky);
    List<RowGroup> others = groupsSmallestFirst(section -> !section.isRisky());
    List<RowGroup> all = Stream.concat(risky.stream(), others.stream()).toList();

    // Small groups come first in every section, so that a bulk change can't hide a single one.
    expand(only(all, FoldedSections::isTiny), Detail.SUMMARIES);
    showFooters();
    expand(only(all, FoldedSections::isSmall), Detail.NAMES);
    expand(only(all, FoldedSections::hasIndividualChanges), Detail.SUMMARIES);

    // Then the risky sections get as much detail as fits.
    expand(
        only(risky, group -> hasIndividualChanges(group) || group.isPolicy()), Detail.EVERYTHING);
    expand(risky, Detail.NAMES);
    expand(risky, Detail.EVERYTHING);
    showBeginnings(risky);

    // The other sections get the rest. Once their items are named, a risky group that had room
    // only for its names gets a chance at summaries.
    expand(others, Detail.NAMES);
    expand(risky, Detail.SUMMARIES);
    expand(others, Detail.SUMMARIES);
    expand(others, Detail.EVERYTHING);
    showBeginnings(others);
  }

  private static boolean isTiny(RowGroup group) {
    return group.size() <= RowGrouping.MAX_TINY_GROUP_ROWS;
  }

  private static boolean isSmall(RowGroup group) {
    return group.size() <= MAX_SMALL_GROUP_ROWS;
  }

  /**
   * Returns whether a group's rows are worth reading one by one. Five secrets with different edits
   * are, but ten that all lose the same field aren't.
   */
  private static boolean hasIndividualChanges(RowGroup group) {
    return isTiny(group) || (isSmall(group) && !group.hasSameEdits());
  }

  private static List<RowGroup> only(List<RowGroup> candidates, Predicate<RowGroup> isIncluded) {
    return candidates.stream().filter(isIncluded).toList();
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
  private void showBeginnings(List<RowGroup> candidates) {
    for (RowGroup group : candidates) {
      // A single row can always show more of its details. A group would fall back to its names.
      boolean canGain = group.size() == 1 || !detailByGroup.containsKey(group);
      if (room() > 0 && canGain) {
        shown.put(group, group.cutTo(roomFor(group), layout));
        // Count this as full detail, so that no later step replaces it with a summary.
        detailByGroup.put(group, Detail.EVERYTHING);
      }
    }
  }

  private List<RowGroup> groupsSmallestFirst(Predicate<Section> isIncluded) {
    return IntStream.range(0, sections.size())
        .filter(i -> isIncluded.test(sections.get(i)))
        .mapToObj(groups::get)
        .flatMap(List::stream)
        .sorted(Comparator.comparingInt(RowGroup::size))
        .toList();
  }

  /** Shows each group at this level of detail if that fits. No group loses detail. */
  private void expand(List<RowGroup> candidates, Detail detail) {
    for (RowGroup group : candidates) {
      if (hasMoreDetailThan(group, detail)) {
        continue;
      }
      Optional<List<Line>> lines = group.show(detail, layout);
      if (lines.isPresent() && Line.height(lines.get(), layout) <= roomFor(group)) {
        shown.put(group, lines.get());
        detailByGroup.put(group, detail);
      }
    }
  }

  private boolean hasMoreDetailThan(RowGroup group, Detail detail) {
    Detail reached = detailByGroup.get(group);
    return reached != null && reached.compareTo(detail) > 0;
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
