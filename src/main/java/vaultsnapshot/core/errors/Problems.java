package vaultsnapshot.core.errors;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Collects problems in the input, so that one message can report all of them. */
public final class Problems {
  private static final int MAX_SHOWN = 10;

  private final List<String> found = new ArrayList<>();
  private final Map<String, String> names;

  public Problems() {
    this(Map.of());
  }

  /**
   * @param names replacement names for subjects, such as BAO_ADDR for VAULT_ADDR
   */
  public Problems(Map<String, String> names) {
    this.names = Map.copyOf(names);
  }

  /**
   * Adds a problem.
   *
   * @param subject the wrong variable, or the wrong key of the event or the secret
   * @param description continues the sentence, such as "isn't set. Set it to ..."
   */
  public void add(String subject, String description) {
    found.add(names.getOrDefault(subject, subject) + " " + description);
  }

  /** Joins the first few texts and adds the number of the others, such as "a, b (and 7 more)". */
  public static String firstOf(Collection<String> texts, String separator) {
    String first = texts.stream().limit(MAX_SHOWN).collect(Collectors.joining(separator));
    int others = texts.size() - MAX_SHOWN;
    return others <= 0 ? first : "%s (and %d more)".formatted(first, others);
  }

  /** Returns a copy, to which you can add more problems. */
  public Problems copy() {
    Problems copy = new Problems(names);
    copy.found.addAll(found);
    return copy;
  }

  /** Returns all problems in the order in which they were found. */
  public List<String> found() {
    return List.copyOf(found);
  }

  /**
   * Throws an exception with all problems, if there are any.
   *
   * @param source what was read, such as "settings". The message begins with it
   */
  public void throwIfAny(String source) throws InvalidInputException {
    if (!found.isEmpty()) {
      throw new InvalidInputException(source, found);
    }
  }
}
