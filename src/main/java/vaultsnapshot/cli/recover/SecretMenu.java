package vaultsnapshot.cli.recover;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.cli.approval.Interaction;
import vaultsnapshot.cli.approval.OtherPlans;
import vaultsnapshot.cli.approval.PlanExecution;
import vaultsnapshot.cli.plan.Hint;
import vaultsnapshot.cli.terminal.CommandContext;
import vaultsnapshot.cli.terminal.InputEndedException;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.errors.Failures;
import vaultsnapshot.recovery.plan.FieldDiff;
import vaultsnapshot.recovery.plan.Plan;
import vaultsnapshot.recovery.plan.PlannedChange;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.recover.model.RecoveryRequest;

/**
 * The choices {@code [f]ields} and {@code [v]ersions} for a single KV secret. An instance serves
 * one prompt, and remembers what the user chose.
 */
final class SecretMenu implements OtherPlans {

  private final PlanExecution execution;
  private final Optional<SingleSecret> secret;
  private final RecoveryRequest request;
  private boolean offersFields;
  private boolean offersVersions;
  private Optional<RecoveryRequest> withFields = Optional.empty();
  private Optional<RecoveryRequest> withVersion = Optional.empty();

  /** Creates a menu that stays empty without a secret, or in a script. */
  SecretMenu(PlanExecution execution, Optional<SingleSecret> secret, RecoveryRequest request) {
    this.execution = execution;
    this.secret = secret.filter(_ -> execution.allows(Interaction.Question.FIELDS_OR_VERSION));
    this.request = request;
  }

  /**
   * Offers the choices that fit a plan, and returns the hints that point to them. Sends no request.
   */
  List<Hint> offerFor(Plan plan) throws IOException, InterruptedException {
    if (secret.isEmpty() || plan.changes().isEmpty()) {
      return List.of();
    }
    PlannedChange change = plan.changes().getFirst();
    boolean skipsVersions =
        change.has(SideEffect.REVERTS_WRITES) || change.has(SideEffect.HAS_LATER_VERSIONS);
    offersFields = change.has(SideEffect.KEEPS_VERSION) || change.has(SideEffect.LOSES_VALUE);
    offersVersions =
        skipsVersions
            || change.has(SideEffect.KEEPS_VERSION)
            || request.choice().liveVersion().isPresent()
            || secret.get().countStoredVersions() > 1;
    List<Hint> hints = new ArrayList<>();
    if (skipsVersions) {
      hints.add(
          Hint.ofPlan(
              "A later version may be good. Type v to see what each changed, and choose a version."));
    }
    if (offersFields
        && !request.choice().isMade()
        && has(change, FieldDiff.Edit.ADD)
        && has(change, FieldDiff.Edit.CHANGE)) {
      hints.add(Hint.ofPlan("To recover only the missing fields, type f."));
    }
    if (offersFields && !request.choice().isMade() && LaterEdits.changesLabels(change)) {
      hints.add(Hint.ofPlan("To keep the current custom_metadata, type f and choose the fields."));
    }
    return hints;
  }

  private static boolean has(PlannedChange change, FieldDiff.Edit edit) {
    return change.fields().stream()
        .anyMatch(field -> field instanceof FieldDiff.Sensitive value && value.edit() == edit);
  }

  /** Asks whether to search older snapshots. Choosing a version instead counts as no. */
  boolean confirmsSearch(String question) throws IOException, InterruptedException {
    CommandContext context = execution.context();
    int versions = countVersions();
    offersVersions = versions > 1;
    if (!offersVersions) {
      return context.confirms(question);
    }
    context.print(
        "This secret has %d versions. Type v to see what each changed, and choose one."
            .formatted(versions));
    String answer;
    do {
      answer = context.askForLine(question + " [y/N] ", "yes or no");
    } while (matches(answer) && !choose(answer));
    return answer.matches("(?i)y|yes");
  }

  private int countVersions() throws IOException, InterruptedException {
    try {
      if (secret.isEmpty()) {
        return 0;
      }
      // Counting the snapshot's versions costs no use of the token.
      return execution.backupCheck().mayRunOutOfUses()
          ? secret.get().countStoredVersions()
          : secret.get().history().newestFirst().size();
    } catch (ExplainedException unreadable) {
      // The search works without this choice.
      return 0;
    }
  }

  @Override
  public List<String> labels() {
    List<String> labels = new ArrayList<>();
    if (offersFields) {
      labels.add("[f]ields");
    }
    if (offersVersions) {
      labels.add("[v]ersions");
    }
    return labels;
  }

  boolean offersFields() {
    return offersFields;
  }

  @Override
  public boolean matches(String answer) {
    return meansFields(answer) || (offersVersions && answer.matches("(?is)(v|versions?)(\\s.*)?"));
  }

  private boolean meansFields(String answer) {
    return offersFields && answer.matches("(?is)(f|fields?)(\\s.*)?");
  }

  @Override
  public boolean choose(String answer) throws IOException, InterruptedException {
    CommandContext context = execution.context();
    String typed = answer.replaceFirst("\\S+", "").strip();
    try {
      if (meansFields(answer)) {
        List<String> fields =
            new FieldPicker(context, secret.orElseThrow().editsFor(request)).ask(typed);
        withFields = fields.isEmpty() ? Optional.empty() : Optional.of(request.withFields(fields));
      } else {
        withVersion =
            new VersionPicker(context, secret.orElseThrow().history(), request).ask(typed);
      }
    } catch (InputEndedException ended) {
      throw ended;
    } catch (ExplainedException unreadable) {
      // Starting over would mean entering the unseal keys again.
      context.warn(Failures.message(unreadable));
    }
    context.print("");
    return isChosen();
  }

  @Override
  public boolean isChosen() {
    return withFields.isPresent() || withVersion.isPresent();
  }

  /** Returns the request with the fields that the user chose. */
  Optional<RecoveryRequest> withFields() {
    return withFields;
  }

  /** Returns the request for the version that the user chose. */
  Optional<RecoveryRequest> withVersion() {
    return withVersion;
  }
}
