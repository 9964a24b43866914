package vaultsnapshot.cli.recover;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import vaultsnapshot.cli.approval.Answer;
import vaultsnapshot.cli.approval.Choice;
import vaultsnapshot.cli.approval.Menu;
import vaultsnapshot.cli.approval.PlanExecution;
import vaultsnapshot.cli.approval.PromptPolicy;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.cli.plan.Hint;
import vaultsnapshot.cli.terminal.InputEndedException;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.errors.Failures;
import vaultsnapshot.recovery.plan.FieldDiff;
import vaultsnapshot.recovery.plan.Plan;
import vaultsnapshot.recovery.plan.PlannedChange;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.recover.RequestedSecret;
import vaultsnapshot.recovery.recover.model.RecoveryRequest;
import vaultsnapshot.recovery.search.RepeatedEdits;

/**
 * The choices that select fields or a version of one KV secret, at a plan's prompt or the question
 * whether to search. Each only builds a new request, as an option such as {@code --field} does.
 */
record KvSecretMenu(
    PlanExecution execution, Optional<RequestedSecret> secret, RecoveryRequest request) {
  /** The choices that fit a plan, and the hints that point to them. */
  record Entries(List<Choice> choices, List<Hint> hints) {
    Entries withSearchOlder(Optional<Choice> searchOlderChoice) {
      return new Entries(
          Stream.concat(choices.stream(), searchOlderChoice.stream()).toList(), hints);
    }
  }

  /** The menu stays empty without a secret, or in a script. */
  KvSecretMenu {
    secret = secret.filter(_ -> execution.mayAsk(PromptPolicy.Question.FIELDS_OR_VERSION));
  }

  Entries entriesFor(Plan plan) throws IOException, InterruptedException {
    if (secret.isEmpty() || plan.changes().isEmpty()) {
      return new Entries(List.of(), List.of());
    }
    PlannedChange change = plan.changes().getFirst();
    return new Entries(choicesFor(change), hintsFor(change));
  }

  private List<Choice> choicesFor(PlannedChange change) throws IOException, InterruptedException {
    List<Choice> choices = new ArrayList<>();
    if (replacesValue(change)) {
      if (shouldOfferMissingFields(change)) {
        choices.add(missingFieldsChoice());
      }
      choices.add(fieldsChoice());
    }
    if (hasOtherVersions(change)) {
      choices.add(versionsChoice());
    }
    return choices;
  }

  private List<Hint> hintsFor(PlannedChange change) {
    List<Hint> hints = new ArrayList<>();
    if (revertsSeveralVersions(change)) {
      hints.add(
          Hint.general(
              "A later version may be good. Type v to see what each changed, and choose a version."));
    }
    boolean isWholeSecret = !request.kvChoice().hasFieldsOrLiveVersion();
    if (replacesValue(change) && isWholeSecret && RepeatedEdits.changesCustomMetadata(change)) {
      hints.add(Hint.general("To keep the current custom_metadata, type f and choose the fields."));
    }
    return hints;
  }

  /** A plan that replaces a value says what becomes of it: it stays as a version, or is lost. */
  private static boolean replacesValue(PlannedChange change) {
    return change.hasNote(SideEffect.KEEPS_VERSION) || change.hasNote(SideEffect.LOSES_VALUE);
  }

  private static boolean revertsSeveralVersions(PlannedChange change) {
    return change.hasNote(SideEffect.REVERTS_WRITES)
        || change.hasNote(SideEffect.HAS_LATER_VERSIONS);
  }

  private boolean hasOtherVersions(PlannedChange change) throws IOException, InterruptedException {
    boolean clusterHasOthers =
        revertsSeveralVersions(change)
            || change.hasNote(SideEffect.KEEPS_VERSION)
            || request.kvChoice().liveVersion().isPresent();
    return clusterHasOthers || secret.orElseThrow().countVersionsInSnapshot() > 1;
  }

  /** Returns whether fields are missing, and the plan would replace or remove another. */
  private boolean shouldOfferMissingFields(PlannedChange change)
      throws IOException, InterruptedException {
    List<FieldDiff> diffs =
        change.fields().stream().filter(field -> !RepeatedEdits.isCustomMetadata(field)).toList();
    if (!hasEdit(diffs, FieldDiff.Edit.CHANGE) && !hasEdit(diffs, FieldDiff.Edit.REMOVE)) {
      return false;
    }
    if (hasEdit(diffs, FieldDiff.Edit.ADD)) {
      return true;
    }
    try {
      // A plan for chosen fields doesn't show others, so read the secret if the token has no limit.
      return request.kvChoice().hasChosenFields()
          && !execution.backupDecider().tokenMayHaveUseLimit()
          && hasEdit(secret.orElseThrow().readFieldDiffs(request), FieldDiff.Edit.ADD);
    } catch (ExplainedException readFailure) {
      // The plan works without this choice.
      return false;
    }
  }

  private static boolean hasEdit(List<FieldDiff> fields, FieldDiff.Edit edit) {
    return !edit.fieldNamesIn(fields).isEmpty();
  }

  /** Asks whether to search older snapshots, and offers the secret's versions instead. */
  Answer askToSearch(String question) throws IOException, InterruptedException {
    CommandContext context = execution.context();
    if (!context.isInteractive()) {
      // Asking again after a typo would consume a script's answer to the next question.
      return context.askYesOrNo(question) ? Answer.Simple.YES : Answer.Simple.NO;
    }
    int count = countVersions();
    if (count > 1) {
      context.print(
          "This secret has %d versions. Type v to see what each changed, and choose one."
              .formatted(count));
    }
    return new Menu(context, count > 1 ? List.of(versionsChoice()) : List.of())
        .askYesOrNo(() -> context.askForLine(question + " [y/N] ", "yes or no"));
  }

  private int countVersions() throws IOException, InterruptedException {
    try {
      if (secret.isEmpty()) {
        return 0;
      }
      // Counting the snapshot's versions costs no use of the token.
      return execution.backupDecider().tokenMayHaveUseLimit()
          ? secret.get().countVersionsInSnapshot()
          : secret.get().readHistory().entriesNewestFirst().size();
    } catch (ExplainedException readFailure) {
      // The search works without this choice.
      return 0;
    }
  }

  private Choice missingFieldsChoice() {
    String refusal =
        "The plan is unchanged, because m takes no field names. Type m alone to recover all missing fields, or f NAME to choose fields.";
    return newChoice(
            "[m]issing fields only",
            "m|missing",
            _ -> answerFor(fieldPicker().missingFieldsOrWarn(), /* wantsAllMissingFields= */ true))
        .refusingArguments(() -> execution.context().warn(refusal));
  }

  private Choice fieldsChoice() {
    return newChoice(
        "[f]ields",
        "f|fields?",
        typed -> answerFor(fieldPicker().askForFields(typed), /* wantsAllMissingFields= */ false));
  }

  private Choice versionsChoice() {
    return newChoice("[v]ersions", "v|versions?", this::chooseVersion);
  }

  private Optional<Answer> chooseVersion(String typed) throws IOException, InterruptedException {
    RequestedSecret kvSecret = secret.orElseThrow();
    Optional<RecoveryRequest> chosen =
        new VersionPicker(
                execution.context(), kvSecret.readHistory(), request.withoutMissingFieldsChoice())
            .ask(typed);
    if (chosen.isPresent() && request.kvChoice().wantsAllMissingFields()) {
      chosen = kvSecret.narrowToMissingFields(chosen.get());
      if (chosen.isEmpty()) {
        String warning =
            "That version has no field that is missing now, so the plan stays as it is.";
        execution.context().warn(warning);
      }
    }
    return chosen.map(Answer.ChosenVersion::new);
  }

  private static Optional<Answer> answerFor(List<String> names, boolean wantsAllMissingFields) {
    return names.isEmpty()
        ? Optional.empty()
        : Optional.of(new Answer.ChosenFields(names, wantsAllMissingFields));
  }

  private FieldPicker fieldPicker() throws IOException, InterruptedException {
    RequestedSecret kvSecret = secret.orElseThrow();
    return new FieldPicker(
        execution.context(),
        kvSecret.readFieldDiffs(request),
        () -> kvSecret.readSourceValue(request).keySet());
  }

  /** On a failed read it warns and asks again, because starting over needs the unseal keys. */
  private Choice newChoice(String label, String pattern, Choice.Action action) {
    return new Choice(
        label,
        pattern,
        argument -> {
          Optional<Answer> answer = Optional.empty();
          try {
            answer = action.run(argument);
          } catch (InputEndedException endOfInput) {
            throw endOfInput;
          } catch (ExplainedException readFailure) {
            execution.context().warn(Failures.message(readFailure));
          }
          execution.context().print("");
          return answer;
        });
  }
}
