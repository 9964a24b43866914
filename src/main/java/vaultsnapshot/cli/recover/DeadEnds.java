package vaultsnapshot.cli.recover;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import vaultsnapshot.cli.advice.SafeText;
import vaultsnapshot.cli.plan.suggest.RecoverArguments;
import vaultsnapshot.cli.plan.suggest.SuggestedRecover;
import vaultsnapshot.cli.plan.text.Times;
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
      List<KvVersion> versions = live.versions();
      Optional<KvVersion> previous =
          versions.stream()
              .filter(version -> version.isReadable() && !version.isCurrent())
              .findFirst();
      // After a deletion, the deleted version is the wanted one, and the previous one is retired.
      if (previous.isEmpty()
          || versions.stream().noneMatch(version -> version.isCurrent() && version.isReadable())) {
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

  /** Reports that a search skipped all of its snapshots. */
  static void reportUnsearched(SnapshotRecovery recovery) {
    recovery
        .context()
        .fail(
            "The search failed, because it skipped all older snapshots. %s was changed."
                .formatted(
                    recovery.execution().runRecord().hasSentWrites() ? "Nothing else" : "Nothing"));
  }

  /** Suggests a snapshot that a search skipped for its keys or cluster ID. */
  static void suggestSkipped(SnapshotRecovery recovery, RecoveryRequest request, String location) {
    String remedy =
        SuggestedRecover.of(RecoverArguments.of(request), location, Set.of())
            .again()
            .flatMap(recovery.access().commands()::render)
            .map("run:"::concat)
            .orElse("add --snapshot " + SafeText.word(location));
    recovery
        .context()
        .note(
            "If this cluster was initialized again or got new keys, a skipped snapshot may have your data. To use the newest, which needs its own keys, "
                + remedy);
  }
}
