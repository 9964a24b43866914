package vaultsnapshot.cli.approval;

import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * One option of a {@link Menu}.
 *
 * @param label the text in the list of options, such as {@code [d]etails}
 * @param keywordPattern a regular expression for the first word of an answer that selects this
 *     option
 */
public record Choice(String label, String keywordPattern, Action action) {

  @FunctionalInterface
  public interface Action {
    /**
     * Returns the user's decision, or nothing if the menu must ask again.
     *
     * @param argument the rest of the answer, such as the time in {@code o 6h}
     */
    Optional<Answer> run(String argument) throws IOException, InterruptedException;
  }

  /**
   * Returns this option, but refusing any argument, because the user would expect an argument to
   * limit the action. Words from the label are ignored, as in {@code o your times}.
   */
  public Choice refusingArguments(Runnable onRefusal) {
    List<String> labelWords = List.of(label.replaceAll("[\\[\\]]", "").split(" ", -1));
    return new Choice(
        label,
        keywordPattern,
        argument -> {
          List<String> typedWords = List.of(argument.toLowerCase(Locale.ROOT).split("\\s+", -1));
          if (argument.isEmpty() || labelWords.containsAll(typedWords)) {
            return action.run("");
          }
          onRefusal.run();
          return Optional.empty();
        });
  }

  boolean matches(String answer) {
    return answer.matches("(?is)(" + keywordPattern + ")(\\s.*)?");
  }
}
