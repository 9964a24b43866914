package vaultsnapshot.cli.help;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import vaultsnapshot.cli.advice.RawCommandLine;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.cli.selection.SnapshotFile;

/** Finds the mistyped options that picocli would silently read as something else. */
public record MistypedOptions(RawCommandLine line, CommandContext context) {
  /**
   * Matches an option that starts with a space or a typographic dash, which picocli takes for a
   * positional argument. Word processors turn {@code --} into an en dash, and joining two lines of
   * a script can leave an escaped space.
   */
  private static final Pattern DISGUISED_OPTION =
      Pattern.compile(
          "(?!-)[\\s\\p{Z}\\p{Cf}]*[\\p{Pd}\\u2212]+(?<name>[A-Za-z-]*)(?<value>[=\\s\\p{Z}].*)?",
          Pattern.DOTALL);

  /** Picocli reads {@code -history} as {@code -h}, and ignores the other letters. */
  private static final Pattern LETTERS_AFTER_HELP =
      Pattern.compile("(?!-help$)-(?<name>[hV][^=]+)(?<value>=.*)?", Pattern.DOTALL);

  /** Picocli reads an empty value, such as that of an unset variable, as false. */
  private static final String EMPTY_DRY_RUN = "--dry-run=";

  public Optional<String> findOptionError() {
    for (int index : line.positionalIndexes()) {
      if (index < line.endOfOptions() && isDisguised(line.word(index))) {
        return Optional.of(describeDisguised(index));
      }
    }
    for (int index = 0; index < line.endOfOptions(); index++) {
      if (line.word(index).equals(EMPTY_DRY_RUN) && line.isOptionOrValue(index, "--dry-run")) {
        return Optional.of(
            "'--dry-run=' has an empty value, perhaps from an unset variable. Specify true or false."
                + line.asDryRun().suggestionText("For a dry run, run:", context));
      }
    }
    return Optional.empty();
  }

  /** A word that names an existing file is a real argument, even if it starts like an option. */
  private static boolean isDisguised(String word) {
    return DISGUISED_OPTION.matcher(word).matches() && SnapshotFile.findFile(word).isEmpty();
  }

  private String describeDisguised(int index) {
    String start =
        line.word(index).matches("(?s)[\\p{Pd}\\u2212].*") ? "a typographic dash" : "a space";
    return "%s starts with %s, so it isn't an option. Type it again with plain hyphens."
            .formatted(line.describeWord(index), start)
        + suggestOption(index, DISGUISED_OPTION).orElse("");
  }

  /** Refuses a line that only seems to ask for help or the version, as in "verify -history". */
  public Optional<String> findTypoReadAsHelp() {
    for (int index : line.positionalIndexes()) {
      Matcher word = LETTERS_AFTER_HELP.matcher(line.word(index));
      if (index < line.endOfOptions() && word.matches()) {
        // Other letters aren't shown, because they can be a value, as in -hSECRET.
        String name = "-" + word.group("name");
        Optional<String> advice = suggestOption(index, LETTERS_AFTER_HELP);
        return Optional.of(
            advice.isPresent()
                ? "Unknown option '%s'. It needs two hyphens.%s".formatted(name, advice.get())
                : "Unknown option: %s can't be followed by more letters."
                    .formatted(name.substring(0, 2)));
      }
    }
    return Optional.empty();
  }

  /** Suggests the line with the option that a word spells, if the command has that option. */
  private Optional<String> suggestOption(int index, Pattern optionPattern) {
    Matcher word = optionPattern.matcher(line.word(index));
    if (!word.matches()) {
      return Optional.empty();
    }
    String name = word.group("name");
    String value =
        Optional.ofNullable(word.group("value")).filter(text -> text.startsWith("=")).orElse("");
    boolean hasNoTrailingText = word.group("value") == null || !value.isEmpty();
    String option = (name.length() == 1 ? "-" : "--") + name;
    return line.findOption(option)
        .filter(_ -> hasNoTrailingText)
        .map(_ -> line.replaceWords(index, index, option + value).didYouMeanText(context));
  }
}
