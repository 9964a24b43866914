package vaultsnapshot.cli.recover;

import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import vaultsnapshot.cli.advice.SafeText;
import vaultsnapshot.cli.plan.suggest.RecoverArguments;
import vaultsnapshot.cli.plan.suggest.SuggestedRecover;
import vaultsnapshot.cli.plan.text.Times;
import vaultsnapshot.cli.terminal.CommandContext;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.recovery.recover.model.RecoveryRequest;
import vaultsnapshot.recovery.snapshot.kv.KvVersion;
import vaultsnapshot.recovery.write.api.SecretInCluster;

/** Suggests a next command when {@code recover} has found nothing to write. */
final class DeadEnds {

  private DeadEnds() {}

  /**
   * Suggests the newest readable version before a secret's current one, without reading its value.
   */
  static void suggestPreviousVersion(
      SnapshotRecovery recovery, SingleSecret secret, RecoveryRequest request)
      throws IOException, InterruptedException {
    try {
      if (recovery.execution().saved().isPresent()
          || recovery.execution().backupCheck().mayRunOutOfUses()
          || secret.live().isEmpty()) {
        return;
      }
      SecretInCluster live = secret.live().orElseThrow();
      Optional<KvVersion> previous =
          live.versions().stream()
              .filter(version -> version.isReadable() && !version.isCurrent())
              .findFirst();
      if (previous.isEmpty()) {
        return;
      }
      String advice =
          "If the current value is wrong, Vault still has version %d (written %s UTC). To see its plan, run:"
              .formatted(previous.get().number(), Times.inUtc(previous.get().writtenAt()));
      recovery
          .access()
          .commands()
          .render(SuggestedRecover.ofLiveVersion(request.at(live.path()).withLive(previous.get())))
          .map(advice::concat)
          .ifPresent(recovery.context()::note);
    } catch (ExplainedException unreadable) {
      // The result is still right without this advice.
    }
  }

  /**
   * Reports that a search skipped all of its snapshots.
   *
   * @param foreign the location of the newest one that has other keys or another cluster ID
   */
  static void reportUnsearched(
      SnapshotRecovery recovery, RecoveryRequest request, Optional<String> foreign) {
    CommandContext context = recovery.context();
    context.fail(
        "The search failed, because it skipped all older snapshots. %s was changed."
            .formatted(
                recovery.execution().runRecord().hasSentWrites() ? "Nothing else" : "Nothing"));
    if (foreign.isPresent()) {
      String remedy =
          SuggestedRecover.of(RecoverArguments.of(request), foreign.get(), Set.of())
              .again()
              .flatMap(recovery.access().commands()::render)
              .map("run:"::concat)
              .orElse("add --snapshot " + SafeText.word(foreign.get()));
      context.note(
          "If this cluster was initialized again or got new keys, a skipped snapshot may have your data. To use the newest, which needs its own keys, "
              + remedy);
    }
  }
}
