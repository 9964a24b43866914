package vaultsnapshot.cli.options;

import java.io.IOException;
import picocli.CommandLine.Option;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.cli.terminal.InputEndedException;

/** The option {@code --yes}, which answers only the final confirmation, and no other prompt. */
public final class YesOption {
  @Option(
      names = {"-y", "--yes"},
      description = "Skip the final confirmation. Other prompts still appear.")
  private boolean yes;

  /** An ignored {@code --yes}, for commands that only {@code --confirm HOST} can confirm. */
  public static final class Ignored {
    @Option(
        names = {"-y", "--yes"},
        hidden = true)
    @SuppressWarnings("unused") // With only --yes, the error says to add --confirm.
    private boolean yes;
  }

  public boolean isGiven() {
    return yes;
  }

  /** Asks even with {@code --yes}, but the end of standard input then counts as no. */
  public boolean askEvenWithYes(CommandContext context, String question)
      throws IOException, InterruptedException {
    try {
      return context.askYesOrNo(question);
    } catch (InputEndedException inputEnded) {
      if (!yes) {
        throw inputEnded;
      }
      context.print(
          "Assuming no: standard input has no answer, and --yes only confirms the final question.");
      return false;
    }
  }

  public boolean askFinalConfirmation(CommandContext context, String question)
      throws IOException, InterruptedException {
    if (yes) {
      context.print(question + " Confirmed by --yes.");
      return true;
    }
    return context.askYesOrNoWithOptionHint(question);
  }
}
