package vaultsnapshot.cli.advice;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.core.config.SecretLookalikes;
import vaultsnapshot.core.errors.InvalidInputException;

/**
 * A command line word by word. Unlike the parser's result, it keeps the order of the words, which
 * reveals a missing quote or a stray space. Edits return a copy, which an error can suggest.
 *
 * @param words the words after the command's name, with each {@code @FILE} replaced by its words
 * @param endOfOptions the index of {@code --}, after which no word is an option, or else the line's
 *     end. It is stored, because it is needed for each of possibly thousands of words
 */
public record RawCommandLine(CommandSpec command, List<String> words, int endOfOptions) {
  public RawCommandLine(CommandSpec command, List<String> words) {
    this(command, words, words.contains("--") ? words.indexOf("--") : words.size());
  }

  /** Returns the line from which a command was parsed, even if parsing failed. */
  public static RawCommandLine of(CommandSpec command) {
    CommandLine root = command.root().commandLine();
    List<String> words = new ArrayList<>(root.getParseResult().expandedArgs());
    namesOf(command).forEach(words::remove);
    return new RawCommandLine(command, List.copyOf(words));
  }

  /** Returns the words that select a command, such as "kv" and "get". */
  private static List<String> namesOf(CommandSpec command) {
    List<String> names = List.of(command.qualifiedName().split(" ", -1));
    return names.subList(1, names.size());
  }

  public static String helpAdvice(CommandSpec command) {
    return "For help, run: " + command.qualifiedName() + " --help";
  }

  public String word(int index) {
    return words.get(index);
  }

  /** Returns the word before another, or an empty string at the start of the line. */
  public String wordBefore(int index) {
    return index <= 0 ? "" : words.get(index - 1);
  }

  /** Returns the indexes of the words that are neither options nor their values. */
  public List<Integer> positionalIndexes() {
    return IntStream.range(0, words.size()).filter(this::isPositional).boxed().toList();
  }

  public boolean isPositional(int index) {
    if (index < 0 || index >= words.size()) {
      return false;
    }
    return index > endOfOptions || (index < endOfOptions && optionOwning(index).isEmpty());
  }

  /** Returns the option that a word names, or whose value it is. */
  private Optional<OptionSpec> optionOwning(int index) {
    return findOption(word(index).replaceFirst("(?s)=.*", ""))
        .or(() -> findOption(wordBefore(index)).filter(option -> option.arity().min() > 0));
  }

  /** Returns whether a word names this option, or is its value. */
  public boolean isOptionOrValue(int index, String option) {
    return index >= 0
        && index < endOfOptions()
        && optionOwning(index).map(OptionSpec::longestName).equals(Optional.of(option));
  }

  /** Returns the command's option with exactly this name, including its dashes. */
  public Optional<OptionSpec> findOption(String name) {
    return Optional.ofNullable(command.optionsMap().get(name));
  }

  /** Replaces the words from {@code firstIndex} to {@code lastIndex}, including both. */
  public RawCommandLine replaceWords(int firstIndex, int lastIndex, String... replacement) {
    List<String> editedWords = new ArrayList<>(words.subList(0, firstIndex));
    editedWords.addAll(List.of(replacement));
    editedWords.addAll(words.subList(lastIndex + 1, words.size()));
    return new RawCommandLine(command, editedWords);
  }

  public RawCommandLine insert(int index, String word) {
    return replaceWords(index, index, word, word(index));
  }

  public RawCommandLine withoutWord(int index) {
    return replaceWords(index, index);
  }

  public RawCommandLine withoutOption(String option) {
    List<String> keptWords = new ArrayList<>();
    for (int i = 0; i < words.size(); i++) {
      if (!isOptionOrValue(i, option)) {
        keptWords.add(word(i));
      }
    }
    return new RawCommandLine(command, keptWords);
  }

  public RawCommandLine asDryRun() {
    return withoutOption("--dry-run").plusOptions("--dry-run");
  }

  /** Adds these words after the other options, where a {@code --} doesn't make them operands. */
  public RawCommandLine plusOptions(String... options) {
    // An empty range inserts, even at the end.
    return replaceWords(endOfOptions, endOfOptions - 1, options);
  }

  /** Returns a word for a message, in quotes, or a placeholder if it may be a secret. */
  public String describeWord(int index) {
    String word = word(index);
    if (SecretLookalikes.mayBeSecret(word)) {
      return "An argument (hidden: looks like a secret)";
    }
    String quoted = ShellText.quote(word);
    return quoted.equals(word) ? "'" + word + "'" : quoted;
  }

  public InvalidInputException errorWithSuggestion(String problem, CommandContext context) {
    return new InvalidInputException(problem + didYouMeanText(context));
  }

  public String didYouMeanText(CommandContext context) {
    return suggestionText("You probably meant:", context);
  }

  /**
   * Returns a space, the introduction, and this line as a command to paste. Returns an empty string
   * if the line may contain a secret.
   */
  public String suggestionText(String introduction, CommandContext context) {
    // The suggestion may be wrong, so the user must confirm downtime, a restore or an undo again.
    return withoutOption("--confirm").commandText(introduction, context);
  }

  /** Like {@link #suggestionText}, but repeats the whole line, and adds these options. */
  public String retryText(String introduction, CommandContext context, String... options) {
    return plusOptions(options).commandText(introduction, context);
  }

  private String commandText(String introduction, CommandContext context) {
    return commandOnNewLine(context).map(line -> " " + introduction + line).orElse("");
  }

  /** Returns this line as a command to paste, unless it may contain a secret. */
  public Optional<String> commandOnNewLine(CommandContext context) {
    if (words.stream().anyMatch(SecretLookalikes::mayBeSecret)) {
      return Optional.empty();
    }
    List<String> arguments = new ArrayList<>(namesOf(command));
    for (int i = 0; i < words.size(); i++) {
      // The parser would read @NAME as a file of arguments.
      boolean needsEscape = i < endOfOptions() && word(i).matches("(?s)@.+");
      arguments.add(needsEscape ? "@" + word(i) : word(i));
    }
    return Optional.of(CommandRenderer.forTypedCommand(context).onNewLine(arguments));
  }
}
