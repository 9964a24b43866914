package vaultsnapshot.cli.approval;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.core.tasks.IoSupplier;

/** Reads answers on a terminal, and runs the offered choices until the user has decided. */
public record Menu(CommandContext context, List<Choice> choices) {

  /**
   * How many invalid answers in a row end the prompt. Retries are allowed because starting over
   * after a typo would mean entering the unseal keys again.
   */
  private static final int MAX_INVALID_ANSWERS = 3;

  public String choicesLine() {
    return choices.stream()
        .map(choice -> choice.label() + ", ")
        .collect(Collectors.joining("", "Options: ", "[q]uit"));
  }

  /** Asks for yes or no. Enter means no. {@code prompt} prompts, and returns the typed line. */
  public Answer askYesOrNo(IoSupplier<String> prompt) throws IOException, InterruptedException {
    return ask(
        prompt,
        List.of("y", "yes"),
        List.of("n", "no", ""),
        switch (choices.size()) {
          case 0 -> "Type y or n.";
          case 1 -> "Type y, n or %s.".formatted(choices.getFirst().label());
          default -> "Type y, n, or one of the options.";
        });
  }

  Answer askForHost(IoSupplier<String> prompt, List<String> hostNames)
      throws IOException, InterruptedException {
    return ask(
        prompt,
        hostNames,
        List.of("n", "no"),
        "That doesn't match. Type the host name shown in the prompt, or q to quit.");
  }

  private Answer ask(
      IoSupplier<String> prompt,
      List<String> yesAnswers,
      List<String> noAnswers,
      String retryMessage)
      throws IOException, InterruptedException {
    int mistakeCount = 0;
    while (true) {
      String typed = prompt.get();
      if (yesAnswers.stream().anyMatch(typed::equalsIgnoreCase)) {
        return Answer.Simple.YES;
      }
      if (noAnswers.stream().anyMatch(typed::equalsIgnoreCase)) {
        return Answer.Simple.NO;
      }
      if (typed.matches("(?i)q|quit")) {
        return Answer.Simple.QUIT;
      }
      Optional<Choice> choice = choices.stream().filter(each -> each.matches(typed)).findFirst();
      if (choice.isPresent()) {
        String afterKeyword = typed.replaceFirst("\\S+", "").strip();
        Optional<Answer> answer = choice.get().action().run(afterKeyword);
        if (answer.isPresent()) {
          return answer.get();
        }
        mistakeCount = 0; // The choice ran without deciding anything, so ask again.
      } else if (++mistakeCount < MAX_INVALID_ANSWERS) {
        // Don't print the answer, because the user may have pasted an unseal key.
        context.warn(retryMessage);
      } else {
        return Answer.Simple.TOO_MANY_TYPOS;
      }
    }
  }
}
