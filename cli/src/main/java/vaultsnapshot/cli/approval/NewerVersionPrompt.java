package vaultsnapshot.cli.approval;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.core.errors.InputProblems;
import vaultsnapshot.core.text.TerminalText;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.Plan;
import vaultsnapshot.recovery.plan.Skip;

/** Asks about the KV secrets that a plan skips, because Vault has a newer version of them. */
public final class NewerVersionPrompt {
  private NewerVersionPrompt() {}

  /** Returns false without a question if the plan skips no such secret, or the run may not ask. */
  public static boolean wantsSnapshotValues(PlanExecution execution, Plan plan)
      throws IOException, InterruptedException {
    CommandContext context = execution.context();
    List<String> secrets = describeSecrets(plan, context.namespace());
    if (secrets.isEmpty() || !execution.mayAsk(PromptPolicy.Question.NEWER_VERSIONS)) {
      return false;
    }
    // Yes is the safe answer, because a user who expects the plan's own prompt types it by habit.
    String question =
        "Vault still has a version of these secrets that is newer than the snapshot:\n  %s\nSuch a version may be a good edit, such as a rotation, or the bad write. Answer yes to skip these secrets. The plan then shows how to get either version back (if the plan is shortened, run again with --all). Answer no to plan with the snapshot's older values. Skip them? [Y/n] "
            .formatted(InputProblems.joinFirstTen(secrets, "\n  "));
    return context.askForLine(question, "yes or no").matches("(?i)n|no");
  }

  private static List<String> describeSecrets(Plan plan, String namespace) {
    List<String> secrets = new ArrayList<>();
    for (Skip skip : plan.skipped()) {
      for (Note note : skip.reasons()) {
        if (note.saysNewerVersion()) {
          secrets.add(
              "%s: version %d, written at %s"
                  .formatted(
                      TerminalText.shellQuote(skip.path().relativeTo(namespace)),
                      note.numberAt(0),
                      note.lastValue()));
        }
      }
    }
    return secrets;
  }
}
