package vaultsnapshot.cli.plan.text;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.cli.terminal.Layout;
import vaultsnapshot.cli.terminal.Line;
import vaultsnapshot.recovery.snapshot.names.IdentityPath;

/** Groups a section's similar rows, so that a shortened plan still shows the few unusual ones. */
final class RowGrouping {
  /** A group this small counts as unusual, so it comes first and is the last to be shortened. */
  static final int MAX_TINY_GROUP_ROWS = 3;

  /** KV writes that are at most this far apart form a burst, whose rows are grouped together. */
  private static final Duration BURST_GAP = Duration.ofMinutes(1);

  private static final int MAX_COMMON_VALUES = 3;
  private static final int RARE_VALUES_PARTITION = -1;

  private static final Pattern ITEM_KIND_PATTERN =
      Pattern.compile("(?:^|/)(?:auth/.+?/(user|role)s?|sys/policies/(?:acl|password))/.");

  private List<RowGroup> groups;

  private RowGrouping(List<Row> rows) {
    this.groups = asGroups(groupBy(rows, Row::marker));
  }

  /**
   * Groups the rows, and returns the very small groups first.
   *
   * @param maxGroups the maximum number of groups. It can be exceeded: rows with different markers
   *     (such as + and -) are always separated, and unless the limit is 0, so are different kinds
   *     of items and different bursts of writes
   */
  static List<RowGroup> groupRows(List<Row> rows, int maxGroups) {
    RowGrouping grouping = new RowGrouping(rows);
    if (maxGroups > 0) {
      grouping.split(group -> groupBy(group.rows(), RowGrouping::itemNounOf), Integer.MAX_VALUE);
      grouping.split(
          group -> groupByCommonValues(group.rows(), burstClassifier(group.rows())),
          Integer.MAX_VALUE);
      grouping.split(group -> groupByCommonValues(group.rows(), RowGrouping::editTexts), maxGroups);
    }
    // Use the remaining groups to split by path, one level at a time, until nothing splits.
    for (int previousCount = 0; previousCount != grouping.groups.size(); ) {
      previousCount = grouping.groups.size();
      grouping.split(group -> groupBy(group.rows(), group::nextPathSegment), maxGroups);
    }
    return grouping.groups.stream()
        .sorted(
            Comparator.comparing((RowGroup group) -> group.size() > MAX_TINY_GROUP_ROWS)
                .thenComparing(group -> group.rows().getFirst().path()))
        .toList();
  }

  /**
   * Splits each group, unless that would make more than {@code maxGroups} groups. Small groups are
   * split first, so that a few policies are still shown separately beside many users.
   */
  private void split(Function<RowGroup, Collection<List<Row>>> splitter, int maxGroups) {
    List<RowGroup> result = new ArrayList<>();
    int count = groups.size();
    for (RowGroup group :
        groups.stream().sorted(Comparator.comparingInt(RowGroup::size)).toList()) {
      Collection<List<Row>> parts = splitter.apply(group);
      if (parts.size() > 1 && count + parts.size() - 1 <= maxGroups) {
        count += parts.size() - 1;
        result.addAll(asGroups(parts));
      } else {
        result.add(group);
      }
    }
    groups = result;
  }

  /**
   * Partitions rows by their {@code classifier} value. Rare values, which have only a tiny group of
   * rows, share a partition. Of the others, the most common get one each, and the rest share one.
   */
  private static Collection<List<Row>> groupByCommonValues(
      List<Row> rows, Function<Row, Object> classifier) {
    List<List<Row>> parts =
        groupBy(rows, classifier).stream()
            .sorted(Comparator.comparingInt(part -> -part.size()))
            .toList();
    IdentityHashMap<Row, Integer> partitions = new IdentityHashMap<>();
    for (int rank = 0; rank < parts.size(); rank++) {
      List<Row> part = parts.get(rank);
      int partition =
          part.size() <= MAX_TINY_GROUP_ROWS
              ? RARE_VALUES_PARTITION
              : Math.min(rank, MAX_COMMON_VALUES);
      part.forEach(row -> partitions.put(row, partition));
    }
    return groupBy(rows, row -> partitions.getOrDefault(row, RARE_VALUES_PARTITION));
  }

  /** Maps a row to the start times of the bursts in which its item was written. */
  private static Function<Row, Object> burstClassifier(List<Row> rows) {
    NavigableSet<Instant> burstStarts = new TreeSet<>();
    Instant burstEnd = Instant.MIN;
    Stream<PlanTimes.WriteTime> writes = rows.stream().flatMap(row -> row.writeTimes().stream());
    for (Instant time : writes.map(PlanTimes.WriteTime::time).sorted().toList()) {
      if (time.isAfter(burstEnd)) {
        burstStarts.add(time);
      }
      burstEnd = time.plus(BURST_GAP);
    }
    return row ->
        row.writeTimes().stream()
            .map(writeTime -> burstStarts.floor(writeTime.time()))
            .distinct()
            .toList();
  }

  /** Returns "user" for auth/userpass/users/ann, "policy" for sys/policies/acl/dev, and so on. */
  static String itemNounOf(Row row) {
    Matcher kind = ITEM_KIND_PATTERN.matcher(row.path());
    return IdentityPath.parseNamePath(row.path())
        .map(IdentityPath::kind)
        .orElseGet(
            () -> kind.find() ? Objects.requireNonNullElse(kind.group(1), "policy") : "item");
  }

  static List<String> editTexts(Row row) {
    return Stream.concat(
            row.describeEdits(), row.policyDiffLines(Layout.PLAIN).stream().map(Line::text))
        .toList();
  }

  private static Collection<List<Row>> groupBy(List<Row> rows, Function<Row, Object> classifier) {
    return rows.stream()
        .collect(Collectors.groupingBy(classifier, LinkedHashMap::new, Collectors.toList()))
        .values();
  }

  private static List<RowGroup> asGroups(Collection<List<Row>> parts) {
    return parts.stream().map(RowGroup::new).toList();
  }
}
