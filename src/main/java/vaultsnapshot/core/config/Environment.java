package vaultsnapshot.core.config;

import java.util.Map;
import java.util.Optional;
import vaultsnapshot.core.errors.InputProblems;

/**
 * The environment variables, and the problems found while reading them. Reading continues after a
 * problem, so that one message can report all of them.
 */
public record Environment(Map<String, String> variables, InputProblems problems) {

  /** Returns a variable's stripped value, or empty if the variable is unset or blank. */
  public Optional<String> text(String name) {
    return Optional.ofNullable(variables.get(name))
        .map(String::strip)
        .filter(value -> !value.isEmpty());
  }

  /** If the variable is unset or blank, adds a problem and returns an empty string. */
  public String textOrAddProblem(String name, String description) {
    return text(name)
        .orElseGet(() -> {
          problems.add(name, "isn't set. Set it to " + description);
          return "";
        });
  }

  /**
   * Reports a variable's value as invalid. The message quotes the value unless it looks like a
   * secret. Don't use this for a variable that is meant to hold one.
   *
   * @param advice the rest of the message after "NAME is 'value'", including its leading
   *     punctuation, such as ". Use stream or tmp"
   */
  public void addInvalid(String name, String advice) {
    problems.add(name, "is " + SecretLookalikes.quoteOrHide(text(name).orElse("")) + advice);
  }
}
