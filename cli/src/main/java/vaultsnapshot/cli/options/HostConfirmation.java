package vaultsnapshot.cli.options;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.core.text.TerminalText;
import vaultsnapshot.recovery.cluster.TargetCluster;

/** Asks for the host name of a cluster before a command replaces its data. */
public final class HostConfirmation {
  private HostConfirmation() {}

  /**
   * Has the user confirm the cluster by its host name, and throws if the name is missing or wrong.
   *
   * @param confirmOption the value of {@code --confirm}. If it is empty, the user is prompted
   * @param purpose the words that complete the prompt "To ..., type its host name"
   * @param alternativeName a name that is accepted in place of the host name, such as {@code
   *     CLUSTER_NAME}
   */
  public static void requireConfirmed(
      CommandContext context,
      TargetCluster target,
      Optional<String> confirmOption,
      String purpose,
      Optional<String> alternativeName)
      throws IOException, InterruptedException {
    String hostName = target.hostNames().getFirst();
    if (confirmOption.isEmpty() && !context.isInteractive()) {
      throw refusalError(
          "--confirm is missing, and there is no terminal to prompt for confirmation. To %s, add --confirm %s"
              .formatted(purpose, TerminalText.shellQuote(hostName)));
    }
    String question = "To %s, type its host name (%s): ".formatted(purpose, hostName);
    String answer =
        confirmOption.isPresent() ? confirmOption.get() : context.ask(question, "the host name");
    if (!alternativeName.equals(Optional.of(answer)) && !isOneOf(target.hostNames(), answer)) {
      throw refusalError(wrongNameText(target.hostNames()));
    }
  }

  public static void requireOneOf(List<String> hostNames, String answer)
      throws InvalidInputException {
    if (!isOneOf(hostNames, answer)) {
      throw wrongNameError(hostNames);
    }
  }

  private static boolean isOneOf(List<String> hostNames, String answer) {
    return hostNames.stream().anyMatch(answer::equalsIgnoreCase);
  }

  public static InvalidInputException wrongNameError(List<String> hostNames) {
    return new InvalidInputException(wrongNameText(hostNames) + ".");
  }

  /** The message omits the answer, because the user may have pasted an unseal key. */
  private static String wrongNameText(List<String> hostNames) {
    return "Wrong host name: expected '%s'".formatted(hostNames.getFirst());
  }

  /** Only for {@code restore}, which asks before it sends anything. */
  public static InvalidInputException refusalError(String problem) {
    return new InvalidInputException(problem + ". The cluster was not changed.");
  }
}
