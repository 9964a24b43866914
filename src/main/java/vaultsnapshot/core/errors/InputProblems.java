package vaultsnapshot.core.errors;

import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Collects problems in the input, so that one message can report all of them. */
public final class InputProblems {
  private static final int MAX_SHOWN = 10;

  private final Set<String> messages = new LinkedHashSet<>();
  private final Map<String, String> displayNames;

  public InputProblems() {
    this(Map.of());
  }

  /** Takes a map from a setting's usual name to the one the user set: VAULT_ADDR to BAO_ADDR. */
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

  /** Appends how many texts were left out, as in "a, b, ... (and 7 more)". */
  public static String joinFirstTen(Collection<String> texts, String separator) {
    String shown = texts.stream().limit(MAX_SHOWN).collect(Collectors.joining(separator));
    int omitted = texts.size() - MAX_SHOWN;
    return omitted <= 0 ? shown : "%s (and %d more)".formatted(shown, omitted);
  }

  public InputProblems copy() {
    InputProblems copy = new InputProblems(displayNames);
    copy.messages.addAll(messages);
    return copy;
  }

  public List<String> messages() {
    return List.copyOf(messages);
  }

  /** Throws all problems, in a message that begins with {@code heading} and a colon. */
  public void throwIfAny(String heading) throws InvalidInputException {
    if (!messages.isEmpty()) {
      throw new InvalidInputException(heading, messages());
    }
  }
}
