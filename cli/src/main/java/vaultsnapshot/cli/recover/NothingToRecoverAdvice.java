package vaultsnapshot.cli.recover;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.cli.advice.ShellText;
import vaultsnapshot.cli.plan.suggest.RecoverArguments;
import vaultsnapshot.cli.plan.suggest.SuggestedRecover;
import vaultsnapshot.cli.plan.text.PlanTimes;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.tasks.IoSupplier;
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.recovery.plan.RunResult;
import vaultsnapshot.recovery.recover.RequestedSecret;
import vaultsnapshot.recovery.recover.model.KvChoice;
import vaultsnapshot.recovery.recover.model.RecoveryRequest;
import vaultsnapshot.recovery.snapshot.kv.KvVersion;
import vaultsnapshot.recovery.write.api.LiveSecretReader;

/** Suggests a next command when {@code recover} has found nothing to write. */
final class NothingToRecoverAdvice {

  private NothingToRecoverAdvice() {}

  /**
   * Suggests the newest readable version before a secret's current one. Vault audits each read, so
   * values are only read if the user has chosen fields, to check that the version has them.
   */
  static void suggestPreviousVersion(
      RecoverSession session, RequestedSecret secret, RecoveryRequest request)
      throws IOException, InterruptedException {
    try {
      // A saved plan has a fixed source, and mere advice mustn't spend a token's limited uses.
      if (session.execution().savedPlan().isPresent()
          || session.execution().backupDecider().tokenMayHaveUseLimit()
          || secret.findInCluster().isEmpty()) {
        return;
      }
      LiveSecretReader reader = secret.findInCluster().orElseThrow();
      List<KvVersion> versions = reader.listVersions();
      // If the current version is deleted, the user wants that one, and not an outdated value.
      if (versions.stream().noneMatch(version -> version.isCurrent() && version.isReadable())) {
        return;
      }
      Optional<KvVersion> previous = findPreviousVersion(versions, secret, request);
      if (previous.isEmpty()) {
        return;
      }
      KvVersion version = previous.get();
      String advice =
          "If the current value is wrong, Vault still has version %d (written %s UTC). To see its plan, run:"
              .formatted(version.number(), PlanTimes.formatWithoutZone(version.writtenAt()));
      SuggestedRecover command =
          SuggestedRecover.ofLiveVersion(
              request.narrowedTo(reader.path()).withLiveVersion(version));
      session
          .commandRenderer()
          .render(command)
          .map(advice::concat)
          .ifPresent(session.context()::printStderr);
    } catch (ExplainedException unreadable) {
      // The result is still right without this advice.
    }
  }

  private static Optional<KvVersion> findPreviousVersion(
      List<KvVersion> versions, RequestedSecret secret, RecoveryRequest request)
      throws IOException, InterruptedException {
    KvChoice choice = request.kvChoice();
    for (KvVersion version : versions) {
      if (version.isReadable()
          && !version.isCurrent()
          && (!choice.hasChosenFields()
              || choice
                  .fieldsMissingFrom(secret.readSourceValue(request.withLiveVersion(version)))
                  .isEmpty())) {
        return Optional.of(version);
      }
    }
    return Optional.empty();
  }

  /** {@code --field host,user} isn't split, because a field's name can contain a comma. */
  static void warnOfCommaInField(
      RecoverSession session, RequestedSecret secret, RecoveryRequest request, RunResult result)
      throws IOException, InterruptedException {
    List<String> namesWithComma =
        result.unresolved().stream()
            .flatMap(skip -> skip.reasons().stream())
            .filter(note ->
                note.is(ItemProblem.FIELDS_NOT_IN_SNAPSHOT)
                    || note.is(ItemProblem.FIELDS_NOT_IN_VERSION))
            .flatMap(note -> note.values().stream())
            .filter(name -> name.contains(","))
            .toList();
    if (namesWithComma.isEmpty()) {
      return;
    }
    List<String> splitNames =
        request.kvChoice().fields().stream()
            .flatMap(name ->
                namesWithComma.contains(name)
                    ? Stream.of(name.split("\\s*,\\s*", -1))
                    : Stream.of(name))
            .filter(name -> !name.isEmpty())
            .distinct()
            .toList();
    boolean allFieldsExist =
        !splitNames.isEmpty()
            && IoSupplier.emptyOnPermanentFailure(
                    () -> secret.readSourceValue(request).keySet().containsAll(splitNames))
                .orElse(false);
    String options =
        splitNames.stream()
            .map(name -> " --field " + ShellText.quote(name))
            .collect(Collectors.joining());
    String advice = "--field takes one name, so repeat it for each field";
    session.context().warnOnce(advice + (allFieldsExist ? ":" + options : "."));
  }

  static void reportAllSnapshotsSkipped(RecoverSession session) {
    String subject = session.execution().runRecorder().hasSentWrites() ? "Nothing else" : "Nothing";
    String failure = "The search failed, because it skipped all older snapshots. ";
    session.context().printError(failure + subject + " was changed.");
  }

  static void suggestOtherClusterSnapshot(
      RecoverSession session, RecoveryRequest request, String location) {
    String remedy =
        SuggestedRecover.of(RecoverArguments.of(request), location, Set.of())
            .tryRepeat()
            .flatMap(session.commandRenderer()::render)
            .map("run:"::concat)
            .orElse("add --snapshot " + ShellText.quote(location));
    String advice =
        "If this cluster was initialized again or got new keys, a skipped snapshot may have your data. To use the newest, which needs its own keys, ";
    session.context().printStderr(advice + remedy);
  }
}
