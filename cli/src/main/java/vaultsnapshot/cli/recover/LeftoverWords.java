package vaultsnapshot.cli.recover;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import vaultsnapshot.cli.advice.TypedLine;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.cli.context.SecretPath;
import vaultsnapshot.cli.selection.SnapshotFile;
import vaultsnapshot.cli.selection.SplitTimes;
import vaultsnapshot.cli.selection.TimeConverter;
import vaultsnapshot.core.catalog.SnapshotName;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.recovery.recover.model.WantedPath;

/**
 * Judges by their spelling and place which PATH arguments of {@code recover} were meant as
 * something else, and words the refusal. The parser makes a PATH of every word that it doesn't
 * understand, and the rest of such a line would write what nobody asked for. {@link
 * LeftoverWordCheck} looks up the doubtful words.
 *
 * <p>Each {@code index} is that of a PATH in the line.
 */
record LeftoverWords(TypedLine line, CommandContext context) {
  private static final byte[] GZIP_MAGIC = {0x1f, (byte) 0x8b};
  private static final String EXCLUDE = "--exclude";
  private static final String SNAPSHOT = "--snapshot";

  /** Returns the path that a word selects, relative to the user's namespace. */
  WantedPath pathAt(int index) {
    return WantedPath.of(new SecretPath().convert(line.word(index)));
  }

  /**
   * Fails for {@code secret/app/ --exclude secret/app/a secret/app/b}, which would recover {@code
   * b}. As a PATH, that word adds nothing, so it was meant as another exclusion.
   *
   * @param listed the paths of the {@code --paths} file
   */
  void refuseSecondExclusion(List<WantedPath> listed) throws InvalidInputException {
    List<Integer> paths = line.positionals();
    for (int first : paths) {
      if (!line.belongsTo(first - 1, EXCLUDE)) {
        continue;
      }
      int end = first;
      while (paths.contains(end) && isSelectedAnyway(end, listed)) {
        end++;
      }
      if (end > first) {
        throw excluding(first, end)
            .suggestAfter(
                "%s would be recovered, because --exclude takes only one path. Repeat --exclude for each path."
                    .formatted(line.quote(first)),
                context);
      }
    }
  }

  private boolean isSelectedAnyway(int index, List<WantedPath> listed) {
    WantedPath path = pathAt(index);
    // A line that only moves a mount back selects none of its items.
    return listed.stream().anyMatch(other -> !other.onlyPlace() && other.contains(path))
        || line.positionals().stream()
            .anyMatch(other -> other != index && pathAt(other).contains(path));
  }

  private TypedLine excluding(int first, int end) {
    TypedLine meant = line;
    for (int index = end - 1; index >= first; index--) {
      meant = meant.insert(index, EXCLUDE);
    }
    return meant;
  }

  /** Returns whether a word is so unlike a path that reading snapshots for it isn't worthwhile. */
  boolean isPlainlyLeftover(int index) {
    String word = line.word(index);
    boolean hasClockTime = word.contains(":") && (isTime(word) || SplitTimes.isZone(word));
    return hasClockTime
        || continuesSnapshotTime(index)
        || isSnapshotLocation(word)
        || isValueOfFlag(index);
  }

  private boolean continuesSnapshotTime(int index) {
    return line.belongsTo(index - 1, SNAPSHOT) && SplitTimes.isSecondHalf(line, index);
  }

  /**
   * A relative name such as backups/vault.snap doesn't count: a secret can be named like a file.
   */
  private static boolean isSnapshotLocation(String word) {
    return word.startsWith("s3://")
        || (word.matches("(?s)[^/]*|\\.{0,2}/.*") && isGzippedFile(word));
  }

  /** Returns whether a word is a mistake unless a snapshot or the cluster has such a path. */
  boolean isDoubtful(int index) {
    String word = line.word(index);
    return !pathAt(index).path().contains("/")
        // Text from a web page has typographic dashes, and no-break spaces that don't split words.
        || word.matches("(?s)[\\p{Z}\\p{Pd}\\u2212].*|.*\\p{Z}--\\w.*")
        || SplitTimes.isZone(word)
        || namesSnapshot(word);
  }

  private static boolean isTime(String word) {
    return TimeConverter.parseUpperBound(word).isPresent()
        || TimeConverter.isBareTime(word)
        || TimeConverter.parseAge(word).isPresent();
  }

  private boolean isValueOfFlag(int index) {
    return line.word(index).matches("(?i)true|false")
        && line.option(line.wordBefore(index))
            .filter(option -> option.arity().max() == 0)
            .isPresent();
  }

  private static boolean namesSnapshot(String word) {
    return word.matches("(?s)s3://.*|.*\\.snap(shot)?(\\.gz)?|newest|latest")
        || SnapshotName.clusterOf(word + ".snap").isPresent()
        || isGzippedFile(word);
  }

  private static boolean isGzippedFile(String word) {
    Optional<Path> file = SnapshotFile.find(word);
    if (file.isEmpty()) {
      return false;
    }
    try (InputStream content = Files.newInputStream(file.get())) {
      return Arrays.equals(content.readNBytes(GZIP_MAGIC.length), GZIP_MAGIC);
    } catch (IOException unreadable) {
      return false;
    }
  }

  /** Returns the refusal of a word that continues the PATH before it, after a stray space. */
  InvalidInputException refusalOfSplitPath(int index, String whole) {
    return line.replace(index - 1, index, whole)
        .suggestAfter(
            "The space before %s splits a path into two.".formatted(line.quote(index)), context);
  }

  /** Returns the refusal of a word that is no path, with the best guess at what it is. */
  InvalidInputException refusalOf(int index) {
    String word = line.word(index);
    String misread = line.quote(index) + " is read as a PATH";
    if (isValueOfFlag(index)) {
      String flag = line.wordBefore(index);
      return line.replace(index - 1, index, flag + "=" + word.toLowerCase(Locale.ROOT))
          .suggestAfter(misread + ", because %s takes no separate value.".formatted(flag), context);
    }
    if (continuesSnapshotTime(index)) {
      return new InvalidInputException(SplitTimes.find(line, context).orElseThrow());
    }
    boolean lacksSnapshotOption = line.without(SNAPSHOT).equals(line);
    if (lacksSnapshotOption && (isTime(word) || namesSnapshot(word))) {
      int start = SplitTimes.isSecondHalf(line, index) ? index - 1 : index;
      return SplitTimes.join(line.insert(start, SNAPSHOT))
          .suggestAfter(misread + ". A snapshot or its time needs --snapshot.", context);
    }
    String option = "--" + word.replaceFirst("^--", "");
    if (line.option(option).isPresent()) {
      int first = line.wordBefore(index).equals("--") ? index - 1 : index;
      return line.replace(first, index, option)
          .suggestAfter(misread + ", not as an option.", context);
    }
    if (line.belongsTo(index - 1, SNAPSHOT) && mayQualifyTime(word)) {
      // Without this word, the line would select another time than the user meant.
      return new InvalidInputException(
          misread
              + ". Type the snapshot's time as one word, with 24 hours and an offset, as in 2026-11-22T14:00+01:00.");
    }
    String labelAdvice =
        lacksSnapshotOption ? " If it is a snapshot's label, put --snapshot before it." : "";
    // The line without the word may be broader than intended, so it is only offered as a dry run.
    return new InvalidInputException(
        misread
            + ", but neither the snapshot nor the cluster has it. If it is a mount, end it with a slash."
            + labelAdvice
            + line.remove(index).asDryRun().suggest("To see the plan without it, run:", context));
  }

  /** Returns whether a word could be a part of a time, such as 9:30pm, CEST or PM. */
  private static boolean mayQualifyTime(String word) {
    return word.matches("[+-]?\\d.*|[A-Z]{1,5}([+-].*)?|[ap]m|utc") || SplitTimes.isZone(word);
  }
}
