package vaultsnapshot.core.errors;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Collects problems in the input, so that one message can report all of them. */
public final class InputProblems {
  private static final int MAX_SHOWN = 10;

  private final List<String> messages = new ArrayList<>();
  private final Map<String, String> displayNames;

  public InputProblems() {
    this(Map.of());
  }

  /**
   * Creates an empty list of problems that reports some settings under another name.
   *
   * @param displayNames a map from a setting's usual name to the name that messages show, such as
   *     VAULT_ADDR to BAO_ADDR if the user set the latter
   */
  public InputProblems(Map<String, String> displayNames) {
    this.displayNames = Map.copyOf(displayNames);
  }

  /**
   * Adds a problem, as a sentence that consists of the subject and the description.
   *
   * @param subject the name of the invalid environment variable, or of the invalid key in the event
   *     or the Secrets Manager secret
   * @param description the rest of the sentence, such as "isn't set. Set it to ..."
   */
  public void add(String subject, String description) {
    messages.add(displayNameOf(subject) + " " + description);
  }

  /** Returns the name under which the user has set a setting. */
  public String displayNameOf(String subject) {
    return displayNames.getOrDefault(subject, subject);
  }

  /**
   * Joins the first ten texts, and appends how many were left out, as in "a, b, ... (and 7 more)".
   */
  public static String joinFirstTen(Collection<String> texts, String separator) {
    String shownTexts = texts.stream().limit(MAX_SHOWN).collect(Collectors.joining(separator));
    int omittedCount = texts.size() - MAX_SHOWN;
    return omittedCount <= 0 ? shownTexts : "%s (and %d more)".formatted(shownTexts, omittedCount);
  }

  /** Returns a copy, to which you can add more problems. */
  public InputProblems copy() {
    InputProblems copy = new InputProblems(displayNames);
    copy.messages.addAll(messages);
    return copy;
  }

  /** Returns all problems in the order in which they were found. */
  public List<String> messages() {
    return List.copyOf(messages);
  }

  /**
   * Throws an exception with all problems, if there are any.
   *
   * @param source the name of the input, such as "settings", with which the message begins
   */
  public void throwIfAny(String source) throws InvalidInputException {
    if (!messages.isEmpty()) {
      throw new InvalidInputException(source, messages);
    }
  }
}
