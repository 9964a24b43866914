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
import vaultsnapshot.cli.plan.text.Times;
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
   * its value is only read to check for chosen fields.
   */
  static void suggestPreviousVersion(
      SnapshotRecovery recovery, SingleSecret secret, RecoveryRequest request)
      throws IOException, InterruptedException {
    try {
      if (recovery.execution().saved().isPresent()
          || recovery.execution().backupDecider().tokenMayRunOutOfUses()
          || secret.inCluster().isEmpty()) {
        return;
      }
      LiveSecretReader live = secret.inCluster().orElseThrow();
      List<KvVersion> versions = live.versions();
      // After a deletion, the deleted version is the wanted one, and the previous one is retired.
      if (versions.stream().noneMatch(version -> version.isCurrent() && version.isReadable())) {
        return;
      }
      Optional<KvVersion> previous = findPrevious(versions, secret, request);
      if (previous.isEmpty()) {
        return;
      }
      String advice =
          "If the current value is wrong, Vault still has version %d (written %s UTC). To see its plan, run:"
              .formatted(previous.get().number(), Times.inUtc(previous.get().writtenAt()));
      recovery
          .access()
          .commands()
          .render(
              SuggestedRecover.ofLiveVersion(
                  request.forItemAt(live.path()).withLiveVersion(previous.get())))
          .map(advice::concat)
          .ifPresent(recovery.context()::inform);
    } catch (ExplainedException unreadable) {
      // The result is still right without this advice.
    }
  }

  private static Optional<KvVersion> findPrevious(
      List<KvVersion> versions, SingleSecret secret, RecoveryRequest request)
      throws IOException, InterruptedException {
    SecretChoice choice = request.secretChoice();
    for (KvVersion version : versions) {
      if (version.isReadable()
          && !version.isCurrent()
          && (!choice.isLimitedToFields()
              || choice
                  .missingFrom(secret.wholeValueFor(request.withLiveVersion(version)))
                  .isEmpty())) {
        return Optional.of(version);
      }
    }
    return Optional.empty();
  }

  /** Corrects {@code --field host,user}, which isn't split because a name can contain a comma. */
  static void suggestSeparateFields(
      SnapshotRecovery recovery, SingleSecret secret, RecoveryRequest request, RunResult result)
      throws IOException, InterruptedException {
    List<String> lists =
        result.remaining().stream()
            .flatMap(skip -> skip.reasons().stream())
            .filter(note ->
                note.is(ItemProblem.FIELDS_NOT_IN_SNAPSHOT)
                    || note.is(ItemProblem.FIELDS_NOT_IN_VERSION))
            .flatMap(note -> note.values().stream())
            .filter(name -> name.contains(","))
            .toList();
    if (lists.isEmpty()) {
      return;
    }
    List<String> names =
        request.secretChoice().fields().stream()
            .flatMap(name ->
                lists.contains(name) ? Stream.of(name.split("\\s*,\\s*", -1)) : Stream.of(name))
            .filter(name -> !name.isEmpty())
            .distinct()
            .toList();
    boolean allExist =
        !names.isEmpty()
            && Task.runOrEmptyOnPermanentFailure(
                    () -> secret.wholeValueFor(request).keySet().containsAll(names))
                .orElse(false);
    String options =
        names.stream().map(name -> " --field " + SafeText.word(name)).collect(Collectors.joining());
    recovery
        .context()
        .warnOnce(
            "--field takes one name, so repeat it for each field"
                + (allExist ? ":" + options : "."));
  }

  /** Reports that a search skipped all of its snapshots. */
  static void reportUnsearched(SnapshotRecovery recovery) {
    recovery
        .context()
        .printError(
            "The search failed, because it skipped all older snapshots. %s was changed."
                .formatted(
                    recovery.execution().runRecord().hasSentWrites() ? "Nothing else" : "Nothing"));
  }

  /** Suggests a snapshot that a search skipped for its keys or cluster ID. */
  static void suggestSkipped(SnapshotRecovery recovery, RecoveryRequest request, String location) {
    String remedy =
        SuggestedRecover.of(RecoverArguments.of(request), location, Set.of())
            .withFlags()
            .flatMap(recovery.access().commands()::render)
            .map("run:"::concat)
            .orElse("add --snapshot " + SafeText.word(location));
    recovery
        .context()
        .inform(
            "If this cluster was initialized again or got new keys, a skipped snapshot may have your data. To use the newest, which needs its own keys, "
                + remedy);
  }
}
