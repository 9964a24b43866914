package vaultsnapshot.recovery.history;

import java.math.BigInteger;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Tells from its name whether an unreadable file is newer than a given snapshot. Such a file shows
 * no time, and copying resets its storage time. A series consists of the names that differ from the
 * snapshot's only in their numbers, such as a counter or a date.
 */
final class NumberedSeries {
  /** A job that starts to compress or encrypt its backups adds an extension. */
  private static final String EXTRA_EXTENSIONS_REGEX = "(?:\\..*)?";

  /** A year has four digits, and a whole date or a timestamp has more. */
  private static final BigInteger MIN_YEAR = BigInteger.valueOf(1000);

  private final HistoryFile reference;

  /** Matches the names in the series, with a group for each number. */
  private final Pattern namePattern;

  NumberedSeries(HistoryFile reference) {
    this(reference, reference.name());
  }

  /** Also matches the names in which another extension replaces the snapshot's. */
  static NumberedSeries withAnyExtension(HistoryFile reference) {
    return new NumberedSeries(reference, reference.name().replaceFirst("\\.\\p{Alpha}+$", ""));
  }

  private NumberedSeries(HistoryFile reference, String exampleName) {
    this.reference = reference;
    this.namePattern =
        Pattern.compile(
            Stream.of(exampleName.split("\\d+", -1))
                .map(Pattern::quote)
                .collect(Collectors.joining("(\\d++)", "", EXTRA_EXTENSIONS_REGEX)));
  }

  boolean hasHigherNumber(HistoryFile file) {
    return compareNumbers(file, reference) > 0;
  }

  /**
   * Returns whether a file continues the series, and none of its numbers suggests an older backup.
   *
   * <p>From the year on, numbers are read from left to right, so {@code 2027-01-01} follows {@code
   * 2026-12-31}. A number before the year can be a day, a month or a node, so none may be lower.
   */
  boolean isSurelyLater(HistoryFile file) {
    if (!hasHigherNumber(file)) {
      return false;
    }
    BigInteger[] referenceNumbers = numbersIn(reference);
    BigInteger[] fileNumbers = numbersIn(file);
    int count = referenceNumbers.length;
    int yearIndex =
        (int)
            Stream.of(referenceNumbers).takeWhile(number -> number.compareTo(MIN_YEAR) < 0).count();
    return IntStream.range(0, yearIndex)
            .allMatch(index -> fileNumbers[index].compareTo(referenceNumbers[index]) >= 0)
        && Arrays.compare(fileNumbers, yearIndex, count, referenceNumbers, yearIndex, count) >= 0;
  }

  /**
   * Returns whether the readable files show that a higher number means a later backup. That isn't
   * so if dates start with the day, or if numbers rotate. A single snapshot shows nothing.
   */
  boolean risesWithTime(List<HistoryFile> files) {
    List<HistoryFile> filesByNumber =
        files.stream()
            .filter(file -> file.isSelectableByTime() && namePattern.matcher(file.name()).matches())
            .sorted(this::compareNumbers)
            .toList();
    List<HistoryFile> filesByTime =
        filesByNumber.stream().sorted(Comparator.comparing(HistoryFile::takenAt)).toList();
    return filesByNumber.equals(filesByTime)
        && filesByTime.stream().map(HistoryFile::takenAt).distinct().count() > 1;
  }

  /** Compares the names' numbers from left to right. A name outside the series comes first. */
  private int compareNumbers(HistoryFile one, HistoryFile other) {
    return Arrays.compare(numbersIn(one), numbersIn(other));
  }

  private BigInteger[] numbersIn(HistoryFile file) {
    Matcher nameMatcher = namePattern.matcher(file.name());
    int count = nameMatcher.matches() ? nameMatcher.groupCount() : 0;
    return IntStream.rangeClosed(1, count)
        .mapToObj(group -> new BigInteger(nameMatcher.group(group)))
        .toArray(BigInteger[]::new);
  }
}
