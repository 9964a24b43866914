package vaultsnapshot.cli.recover;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import vaultsnapshot.cli.advice.RawCommandLine;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.cli.context.VaultPathConverter;
import vaultsnapshot.cli.selection.SnapshotFile;
import vaultsnapshot.cli.selection.TimeConverter;
import vaultsnapshot.cli.selection.UnquotedTimes;
import vaultsnapshot.core.catalog.SnapshotName;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.recovery.recover.model.RequestedPath;

/**
 * Judges by spelling and position which PATH arguments were meant as something else. The parser
 * makes a PATH of every unknown word, so the command could write what nobody asked for. {@link
 * PathArgumentCheck} throws the errors built here. An {@code index} counts all typed words.
 */
record NonPathDetector(RawCommandLine line, CommandContext context) {
  private static final byte[] GZIP_MAGIC = {0x1f, (byte) 0x8b};
  private static final String EXCLUDE_OPTION = "--exclude";
  private static final String SNAPSHOT_OPTION = "--snapshot";

  RequestedPath relativePathAt(int index) {
    return RequestedPath.of(VaultPathConverter.normalize(line.word(index)));
  }

  /**
   * Fails for {@code secret/app/ --exclude secret/app/a secret/app/b}, which would recover {@code
   * b}. As a PATH, that word adds nothing, so it was meant as another exclusion.
   */
  void requireOnePathPerExclude(List<RequestedPath> pathsFromFile) throws InvalidInputException {
    for (int firstIndex : line.positionalIndexes()) {
      if (!line.isOptionOrValue(firstIndex - 1, EXCLUDE_OPTION)) {
        continue;
      }
      int end = firstIndex;
      while (line.isPositional(end) && isCoveredByOtherPath(end, pathsFromFile)) {
        end++;
      }
      if (end > firstIndex) {
        throw lineWithExcludes(firstIndex, end)
            .errorWithSuggestion(
                "%s would be recovered, because --exclude takes only one path. Repeat --exclude for each path. To recover this path, put it before --exclude."
                    .formatted(line.describeWord(firstIndex)),
                context);
      }
    }
  }

  private boolean isCoveredByOtherPath(int index, List<RequestedPath> pathsFromFile) {
    RequestedPath path = relativePathAt(index);
    // An entry that only moves a mount back to its place (onlyPlace) selects none of its items.
    return pathsFromFile.stream().anyMatch(other -> !other.onlyPlace() && other.contains(path))
        || line.positionalIndexes().stream()
            .anyMatch(other -> other != index && relativePathAt(other).contains(path));
  }

  private RawCommandLine lineWithExcludes(int firstIndex, int end) {
    RawCommandLine corrected = line;
    for (int index = end - 1; index >= firstIndex; index--) {
      corrected = corrected.insert(index, EXCLUDE_OPTION);
    }
    return corrected;
  }

  /** Returns whether a word is so unlike a path that reading snapshots for it isn't worthwhile. */
  boolean isObviouslyNotPath(int index) {
    String word = line.word(index);
    boolean hasClockTime = word.contains(":") && (isTime(word) || UnquotedTimes.isZone(word));
    return hasClockTime
        || continuesSnapshotTime(index)
        || isSnapshotLocation(word)
        || isBooleanAfterFlag(index);
  }

  private boolean continuesSnapshotTime(int index) {
    return line.isOptionOrValue(index - 1, SNAPSHOT_OPTION)
        && UnquotedTimes.continuesTime(line, index);
  }

  /** Accepts vault.snap, or a file after /, ./ or ../, but backups/vault.snap could be a secret. */
  private static boolean isSnapshotLocation(String word) {
    return word.startsWith("s3://")
        || (word.matches("(?s)[^/]*|\\.{0,2}/.*") && isGzippedFile(word));
  }

  /** Returns whether a word is a mistake unless a snapshot or the cluster has such a path. */
  boolean isSuspicious(int index) {
    String word = line.word(index);
    return !relativePathAt(index).path().contains("/")
        // Text from a web page has typographic dashes, and no-break spaces that don't split words.
        || word.matches("(?s)[\\p{Z}\\p{Pd}\\u2212].*|.*\\p{Z}--\\w.*")
        || UnquotedTimes.isZone(word)
        || looksLikeSnapshotName(word);
  }

  private static boolean isTime(String word) {
    return TimeConverter.parseDateTimeOrDayEnd(word).isPresent()
        || TimeConverter.isTimeOfDay(word)
        || TimeConverter.parseAge(word).isPresent();
  }

  private boolean isBooleanAfterFlag(int index) {
    return line.word(index).matches("(?i)true|false")
        && line.findOption(line.wordBefore(index))
            .filter(option -> option.arity().max() == 0)
            .isPresent();
  }

  private static boolean looksLikeSnapshotName(String word) {
    return word.matches("(?s)s3://.*|.*\\.snap(shot)?(\\.gz)?|newest|latest")
        || SnapshotName.clusterOf(word + ".snap").isPresent()
        || isGzippedFile(word);
  }

  private static boolean isGzippedFile(String word) {
    Optional<Path> file = SnapshotFile.findFile(word);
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
  InvalidInputException splitPathError(int index, String joinedPath) {
    return line.replaceWords(index - 1, index, joinedPath)
        .errorWithSuggestion(
            "The space before %s splits a path into two.".formatted(line.describeWord(index)),
            context);
  }

  /** Returns the refusal of a word that is no path, with the best guess at what it is. */
  InvalidInputException notAPathError(int index) {
    String word = line.word(index);
    String leadIn = line.describeWord(index) + " is read as a PATH";
    if (isBooleanAfterFlag(index)) {
      String flag = line.wordBefore(index);
      return line.replaceWords(index - 1, index, flag + "=" + word.toLowerCase(Locale.ROOT))
          .errorWithSuggestion(
              leadIn + ", because %s takes no separate value.".formatted(flag), context);
    }
    if (continuesSnapshotTime(index)) {
      return new InvalidInputException(
          UnquotedTimes.findSplitTimeError(line, context).orElseThrow());
    }
    boolean lacksSnapshotOption = line.withoutOption(SNAPSHOT_OPTION).equals(line);
    if (lacksSnapshotOption && (isTime(word) || looksLikeSnapshotName(word))) {
      int start = UnquotedTimes.continuesTime(line, index) ? index - 1 : index;
      return UnquotedTimes.joinTimes(line.insert(start, SNAPSHOT_OPTION))
          .errorWithSuggestion(leadIn + ". A snapshot or its time needs --snapshot.", context);
    }
    String option = "--" + word.replaceFirst("^--", "");
    if (line.findOption(option).isPresent()) {
      int firstIndex = line.wordBefore(index).equals("--") ? index - 1 : index;
      return line.replaceWords(firstIndex, index, option)
          .errorWithSuggestion(leadIn + ", not as an option.", context);
    }
    if (line.isOptionOrValue(index - 1, SNAPSHOT_OPTION) && mayBePartOfTime(word)) {
      // Without this word, the line would select another time than the user meant.
      return new InvalidInputException(
          leadIn
              + ". Type the snapshot's time as one word, with 24 hours and an offset, as in 2026-11-22T14:00+01:00.");
    }
    String labelAdvice =
        lacksSnapshotOption ? " If it is a snapshot's label, put --snapshot before it." : "";
    String similarPathsAdvice =
        isObviouslyNotPath(index) ? "" : " To list similar paths, run recover with only this path.";
    // The line without the word may be broader than intended, so it is only offered as a dry run.
    return new InvalidInputException(
        leadIn
            + ", but neither the snapshot nor the cluster has it. If it is a mount, end it with a slash."
            + labelAdvice
            + similarPathsAdvice
            + line.withoutWord(index)
                .asDryRun()
                .suggestionText("To see the plan without it, run:", context));
  }

  /** Returns whether a word could be a part of a time, such as 9:30pm, CEST or PM. */
  private static boolean mayBePartOfTime(String word) {
    return word.matches("[+-]?\\d.*|[A-Z]{1,5}([+-].*)?|[ap]m|utc") || UnquotedTimes.isZone(word);
  }
}
