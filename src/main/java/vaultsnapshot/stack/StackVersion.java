package vaultsnapshot.stack;

import java.lang.module.ModuleDescriptor;
import java.util.Optional;
import java.util.regex.Pattern;
import vaultsnapshot.core.config.Version;

/**
 * The version of this project that a stack runs. The number is defined only in pom.xml, so the
 * template doesn't have it, and the functions report it.
 *
 * @param number absent if no function has reported it since the last deployment
 */
public record StackVersion(Optional<String> number) {
  public static final StackVersion UNKNOWN = new StackVersion(Optional.empty());

  /** The version of all releases whose functions didn't report one. */
  private static final String FIRST = "0.1.0";

  private static final Pattern NUMBER = Pattern.compile("\\d{1,9}(\\.\\d{1,9}){2}(-[\\w.]+)?");

  /** Returns the version, given what one of the stack's current functions has reported. */
  public static StackVersion of(BackupStack stack, Optional<String> reported) {
    // Every template after 0.1.0 has this parameter.
    if (!stack.parameters().containsKey("RestoreTestDays")) {
      return new StackVersion(Optional.of(FIRST));
    }
    return new StackVersion(reported.filter(NUMBER.asMatchPredicate()));
  }

  boolean isFirst() {
    return number.equals(Optional.of(FIRST));
  }

  /** Returns what to do if the stack and the CLI have different versions. */
  public Optional<String> advice() {
    return number.flatMap(stack -> advice(stack, Version.NUMBER));
  }

  static Optional<String> advice(String stack, String command) {
    int order =
        ModuleDescriptor.Version.parse(stack).compareTo(ModuleDescriptor.Version.parse(command));
    if (order == 0) {
      return Optional.empty();
    }
    String remedy =
        order < 0
            ? "To upgrade the stack, follow docs/operate/upgrade.md."
            : "Upgrade the CLI to the stack's version, because an older CLI may not recognize newer features.";
    return Optional.of(
        "The stack has version %s, but the CLI has version %s. %s"
            .formatted(stack, command, remedy));
  }
}
