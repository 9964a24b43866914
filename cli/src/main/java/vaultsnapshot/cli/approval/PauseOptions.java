package vaultsnapshot.cli.approval;

import java.io.IOException;
import java.util.Optional;
import picocli.CommandLine.Option;
import vaultsnapshot.cli.options.HostConfirmation;
import vaultsnapshot.cli.pause.PauseTexts;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.recovery.pause.PausePlan;

/** The options that accept a pause's downtime, and the risk of losing concurrent writes. */
public final class PauseOptions {
  @Option(
      names = "--confirm",
      paramLabel = "HOST",
      description =
          "Skip the host name prompt, but no other. HOST must match the cluster's host name.")
  private Optional<String> confirmedHost = Optional.empty();

  @Option(
      names = "--allow-lost-writes",
      description =
          "If the recovery needs downtime, go ahead even if it could overwrite concurrent writes (default: stop without changes).")
  private boolean mayLoseWrites;

  public Optional<String> confirmedHost() {
    return confirmedHost;
  }

  PausePlan applyTo(PausePlan plan) {
    return mayLoseWrites ? plan.withLostWritesAllowed() : plan;
  }

  void requireFeasiblePause(PausePlan plan) throws ExplainedException {
    Optional<String> refusal = PauseTexts.lostWritesRefusal(plan);
    if (!mayLoseWrites && refusal.isPresent()) {
      throw new ExplainedException(refusal.get());
    }
  }

  /** Checks any {@code --confirm} before unseal keys are entered, even if the run won't need it. */
  void requireMatchingHost(CliClusterConnection connection)
      throws IOException, InterruptedException {
    if (confirmedHost.isEmpty()) {
      return;
    }
    if (connection.hostNamesInAddresses().stream()
        .noneMatch(confirmedHost.get()::equalsIgnoreCase)) {
      HostConfirmation.requireOneOf(connection.readReportedHostNames(), confirmedHost.get());
    }
  }
}
