package vaultsnapshot.cli.recover;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.cli.advice.SafeText;
import vaultsnapshot.cli.plan.suggest.RecoverArguments;
import vaultsnapshot.cli.plan.suggest.SuggestedRecover;
import vaultsnapshot.cli.plan.text.PlanTimes;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.recovery.plan.RunResult;
import vaultsnapshot.recovery.recover.SingleSecret;
import vaultsnapshot.recovery.recover.model.RecoveryRequest;
import vaultsnapshot.recovery.recover.model.SecretChoice;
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
      SnapshotRecovery recovery, SingleSecret secret, RecoveryRequest request)
      throws IOException, InterruptedException {
    try {
      if (recovery.execution().savedPlan().isPresent()
          || recovery.execution().backupDecider().tokenMayRunOutOfUses()
          || secret.findInCluster().isEmpty()) {
        return;
      }
      LiveSecretReader liveReader = secret.findInCluster().orElseThrow();
      List<KvVersion> versions = liveReader.listVersions();
      // If the current version is deleted, the user wants that one, and not an outdated value.
      if (versions.stream().noneMatch(version -> version.isCurrent() && version.isReadable())) {
        return;
      }
      Optional<KvVersion> previousVersion = findPreviousVersion(versions, secret, request);
      if (previousVersion.isEmpty()) {
        return;
      }
      KvVersion version = previousVersion.get();
      String advice =
          "If the current value is wrong, Vault still has version %d (written %s UTC). To see its plan, run:"
              .formatted(version.number(), PlanTimes.formatWithoutZone(version.writtenAt()));
      SuggestedRecover command =
          SuggestedRecover.ofLiveVersion(
              request.forItemAt(liveReader.path()).withLiveVersion(version));
      recovery
          .commandRenderer()
          .render(command)
          .map(advice::concat)
          .ifPresent(recovery.context()::inform);
    } catch (ExplainedException unreadable) {
      // The result is still right without this advice.
    }
  }

  private static Optional<KvVersion> findPreviousVersion(
      List<KvVersion> versions, SingleSecret secret, RecoveryRequest request)
      throws IOException, InterruptedException {
    SecretChoice choice = request.secretChoice();
    for (KvVersion version : versions) {
      if (version.isReadable()
          && !version.isCurrent()
          && (!choice.isLimitedToFields()
              || choice
                  .fieldsMissingFrom(secret.readWholeValue(request.withLiveVersion(version)))
                  .isEmpty())) {
        return Optional.of(version);
      }
    }
    return Optional.empty();
  }

  /** {@code --field host,user} isn't split, because a field's name can contain a comma. */
  static void suggestSeparateFields(
      SnapshotRecovery recovery, SingleSecret secret, RecoveryRequest request, RunResult result)
      throws IOException, InterruptedException {
    List<String> namesWithCommas =
        result.remaining().stream()
            .flatMap(skip -> skip.reasons().stream())
            .filter(note ->
                note.is(ItemProblem.FIELDS_NOT_IN_SNAPSHOT)
                    || note.is(ItemProblem.FIELDS_NOT_IN_VERSION))
            .flatMap(note -> note.values().stream())
            .filter(name -> name.contains(","))
            .toList();
    if (namesWithCommas.isEmpty()) {
      return;
    }
    List<String> names =
        request.secretChoice().fields().stream()
            .flatMap(name ->
                namesWithCommas.contains(name)
                    ? Stream.of(name.split("\\s*,\\s*", -1))
                    : Stream.of(name))
            .filter(name -> !name.isEmpty())
            .distinct()
            .toList();
    boolean allFieldsExist =
        !names.isEmpty()
            && Task.runOrEmptyOnPermanentFailure(
                    () -> secret.readWholeValue(request).keySet().containsAll(names))
                .orElse(false);
    String options =
        names.stream()
            .map(name -> " --field " + SafeText.quote(name))
            .collect(Collectors.joining());
    String advice = "--field takes one name, so repeat it for each field";
    recovery.context().warnOnce(advice + (allFieldsExist ? ":" + options : "."));
  }

  static void reportAllSnapshotsSkipped(SnapshotRecovery recovery) {
    String subject = recovery.execution().runRecord().hasSentWrites() ? "Nothing else" : "Nothing";
    String failure = "The search failed, because it skipped all older snapshots. ";
    recovery.context().printError(failure + subject + " was changed.");
  }

  /** Suggests a snapshot that a search skipped for its keys or cluster ID. */
  static void suggestSkippedSnapshot(
      SnapshotRecovery recovery, RecoveryRequest request, String location) {
    String remedy =
        SuggestedRecover.of(RecoverArguments.of(request), location, Set.of())
            .withAddedFlags()
            .flatMap(recovery.commandRenderer()::render)
            .map("run:"::concat)
            .orElse("add --snapshot " + SafeText.quote(location));
    String advice =
        "If this cluster was initialized again or got new keys, a skipped snapshot may have your data. To use the newest, which needs its own keys, ";
    recovery.context().inform(advice + remedy);
  }
}
