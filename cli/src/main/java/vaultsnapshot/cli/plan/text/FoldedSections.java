package vaultsnapshot.cli.plan.text;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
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
  private static final int MAX_FOOTER_LINES = 10;
  private static final int MAX_SHORT_POLICY_LINES = 6;

  /** The small groups of all sections get to list their item names before any larger group. */
  private static final int MAX_SMALL_GROUP_ROWS = 12;

  /** Nobody reads more names than this in one section, even if the screen has room for them. */
  private static final int MAX_NAMED_SECTION_ROWS = 100;

  private static final int NAMES_PER_BULK_GROUP = 5;

  private final List<Section> sections;
  private final Layout layout;
  private final int maxHeight;

  private final List<List<RowGroup>> groupsBySection = new ArrayList<>();

  /** The large groups of the largest sections. Each gets only its count and its first names. */
  private final Set<RowGroup> bulkGroups = new HashSet<>();

  /** The current lines of each group. It starts with one, and grows while there is room. */
  private final Map<RowGroup, List<Line>> linesByGroup = new HashMap<>();

  /** The detail that each group has reached. A group that hasn't grown yet has no entry. */
  private final Map<RowGroup, Detail> detailByGroup = new HashMap<>();

  private final Map<Integer, List<Line>> footersBySection = new HashMap<>();

  private FoldedSections(List<Section> sections, Layout layout, int maxHeight, int maxGroups) {
    this.sections = sections;
    this.layout = layout;
    this.maxHeight = maxHeight;
    for (Section section : sections) {
      groupsBySection.add(
          RowGrouping.groupRows(
              section.listedRows(), section.isRisky() ? maxGroups : Math.ceilDiv(maxGroups, 2)));
      for (RowGroup group : groupsBySection.getLast()) {
        // Only more detail shows what a policy, a user or a role will allow.
        if (section.rows().size() > MAX_NAMED_SECTION_ROWS
            && !isSmall(group)
            && !group.holdsPolicies()
            && !group.showsValues()) {
          bulkGroups.add(group);
        }
        linesByGroup.put(group, truncate(group, 1));
      }
    }
  }

  /** Shortens the sections if necessary, and then adds a {@code hint} on how to see everything. */
  static List<Line> fit(List<Section> sections, Layout layout, int maxHeight, String hint) {
    // Counting the rows first avoids rendering thousands that can't fit.
    if (sections.stream().mapToInt(section -> section.listedRows().size()).sum()
        <= Math.max(maxHeight, 0)) {
      List<Line> all = Section.renderInFull(sections, layout);
      if (all.isEmpty() || Line.height(all, layout) <= maxHeight) {
        return all;
      }
    }
    return fold(sections, layout, maxHeight, hint);
  }

  /** Like {@link #fit}, but groups similar rows even if all of them would fit. */
  static List<Line> fold(List<Section> sections, Layout layout, int maxHeight, String hint) {
    List<Line> hintLines = Line.wrap("", hint, Colour.NONE, layout);
    FoldedSections folded = withMostGroupsThatFit(sections, layout, maxHeight - hintLines.size());
    folded.distributeFreeLines();
    return Stream.concat(folded.lines().stream(), hintLines.stream()).toList();
  }

  /** Groups the rows as finely as the height allows, or as coarsely as possible if nothing fits. */
  private static FoldedSections withMostGroupsThatFit(
      List<Section> sections, Layout layout, int maxHeight) {
    for (int maxGroups = MAX_GROUPS; maxGroups > 0; maxGroups--) {
      FoldedSections folded = new FoldedSections(sections, layout, maxHeight, maxGroups);
      if (folded.freeLines() >= 0) {
        return folded;
      }
    }
    return new FoldedSections(sections, layout, maxHeight, 0);
  }

  /** Each step takes the lines that it can use, so the steps are in order of priority. */
  private void distributeFreeLines() {
    List<RowGroup> riskyGroups = groupsSmallestFirst(Section::isRisky);
    List<RowGroup> otherGroups = groupsSmallestFirst(section -> !section.isRisky());
    List<RowGroup> all = Stream.concat(riskyGroups.stream(), otherGroups.stream()).toList();

    // Tiny and small groups come first in every section, so that a bulk change can't hide them.
    expand(filterGroups(all, FoldedSections::isTiny), Detail.ONE_LINE_EACH);
    expand(filterGroups(riskyGroups, this::isShortPolicyChange), Detail.EVERYTHING);
    addFooters();
    expand(filterGroups(all, FoldedSections::isSmall), Detail.NAMES);
    expand(filterGroups(all, FoldedSections::hasIndividualChanges), Detail.ONE_LINE_EACH);

    // Then the risky sections get as much detail as fits.
    expand(
        filterGroups(riskyGroups, group -> hasIndividualChanges(group) || group.holdsPolicies()),
        Detail.EVERYTHING);
    expand(riskyGroups, Detail.NAMES);
    expand(riskyGroups, Detail.EVERYTHING);
    addTruncatedGroups(riskyGroups);

    // The other sections get the rest. Once their items are named, a risky group that had room
    // only for its names gets a chance at summaries.
    expand(otherGroups, Detail.NAMES);
    expand(riskyGroups, Detail.ONE_LINE_EACH);
    expand(otherGroups, Detail.ONE_LINE_EACH);
    expand(otherGroups, Detail.EVERYTHING);
    addTruncatedGroups(otherGroups);
  }

  /** What a policy will allow matters more than the commands that a footer suggests. */
  private boolean isShortPolicyChange(RowGroup group) {
    return isTiny(group)
        && group.holdsPolicies()
        && group
            .render(Detail.EVERYTHING, layout)
            .filter(lines -> Line.height(lines, layout) <= MAX_SHORT_POLICY_LINES)
            .isPresent();
  }

  private static boolean isTiny(RowGroup group) {
    return group.size() <= RowGrouping.MAX_TINY_GROUP_ROWS;
  }

  private static boolean isSmall(RowGroup group) {
    return group.size() <= MAX_SMALL_GROUP_ROWS;
  }

  /** Five secrets with different edits are worth reading. Ten that lose the same field aren't. */
  private static boolean hasIndividualChanges(RowGroup group) {
    return isTiny(group) || (isSmall(group) && !group.hasSameEdits());
  }

  /** A line for each of many secrets with the same edit would only repeat the group's heading. */
  private static boolean needsOnlyNames(RowGroup group) {
    return !isSmall(group)
        && group.hasSameEdits()
        && !group.showsValues()
        && !group.rows().getFirst().fields().isEmpty();
  }

  private static List<RowGroup> filterGroups(
      List<RowGroup> candidates, Predicate<RowGroup> isIncluded) {
    return candidates.stream().filter(isIncluded).toList();
  }

  /**
   * Adds the notes that each section's rows share, where there is room. A note that ends in a
   * command with many paths can fill the screen, so long notes are cut down to the reason.
   */
  private void addFooters() {
    for (int i = 0; i < sections.size(); i++) {
      Section section = sections.get(i);
      List<Line> footer = section.footer(layout);
      if (Line.height(footer, layout) > Math.min(freeLines(), MAX_FOOTER_LINES)
          && !footer.isEmpty()) {
        footer = section.withReasonOnly().footer(layout);
      }
      if (Line.height(footer, layout) <= freeLines()) {
        footersBySection.put(i, footer);
      }
    }
  }

  /** Uses the remaining room for the beginning of each group that is too long to show in full. */
  private void addTruncatedGroups(List<RowGroup> candidates) {
    for (RowGroup group : candidates) {
      // A truncated group shows only names, which loses detail if it has already grown.
      // A single row can always show more of its details.
      boolean canShowMore = group.size() == 1 || !detailByGroup.containsKey(group);
      if (freeLines() > 0 && canShowMore) {
        linesByGroup.put(group, truncate(group, linesAvailableTo(group)));
        // Count this as full detail, so that no later step replaces it with a summary.
        detailByGroup.put(group, Detail.EVERYTHING);
      }
    }
  }

  private List<Line> truncate(RowGroup group, int height) {
    int maxNames = bulkGroups.contains(group) ? NAMES_PER_BULK_GROUP : RowGroup.MAX_NAMES;
    return group.renderTruncated(height, maxNames, layout);
  }

  private List<RowGroup> groupsSmallestFirst(Predicate<Section> isIncluded) {
    return IntStream.range(0, sections.size())
        .filter(i -> isIncluded.test(sections.get(i)))
        .mapToObj(groupsBySection::get)
        .flatMap(List::stream)
        .sorted(Comparator.comparingInt(RowGroup::size))
        .toList();
  }

  /** Shows each group at this level of detail if that fits. No group loses detail. */
  private void expand(List<RowGroup> candidates, Detail detail) {
    for (RowGroup group : candidates) {
      boolean isRepetitive = detail != Detail.NAMES && needsOnlyNames(group);
      if (bulkGroups.contains(group) || isRepetitive || hasMoreDetailThan(group, detail)) {
        continue;
      }
      Optional<List<Line>> lines = group.render(detail, layout);
      if (lines.isPresent() && Line.height(lines.get(), layout) <= linesAvailableTo(group)) {
        linesByGroup.put(group, lines.get());
        detailByGroup.put(group, detail);
      }
    }
  }

  private boolean hasMoreDetailThan(RowGroup group, Detail detail) {
    Detail currentDetail = detailByGroup.get(group);
    return currentDetail != null && currentDetail.compareTo(detail) > 0;
  }

  private int freeLines() {
    return maxHeight - Line.height(lines(), layout);
  }

  private int linesAvailableTo(RowGroup group) {
    return freeLines() + Line.height(linesByGroup.getOrDefault(group, List.of()), layout);
  }

  private List<Line> lines() {
    List<Line> lines = new ArrayList<>();
    for (int i = 0; i < sections.size(); i++) {
      lines.addAll(sections.get(i).heading(layout));
      groupsBySection
          .get(i)
          .forEach(group -> lines.addAll(linesByGroup.getOrDefault(group, List.of())));
      lines.addAll(footersBySection.getOrDefault(i, List.of()));
      lines.add(Line.EMPTY);
    }
    return lines;
  }
}
