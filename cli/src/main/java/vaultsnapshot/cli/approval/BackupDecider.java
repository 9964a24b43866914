package vaultsnapshot.cli.approval;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.cli.context.Deadlines;
import vaultsnapshot.cli.plan.PlanReport.BackupDecision;
import vaultsnapshot.core.tasks.IoSupplier;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.core.vault.login.TokenStatus;
import vaultsnapshot.recovery.cluster.PermissionCheck;
import vaultsnapshot.recovery.plan.Plan;
import vaultsnapshot.recovery.plan.PlannedChange;

/** Decides whether a plan gets a backup. A token that can't take one may still run the plan. */
public final class BackupDecider {
  private final CliClusterConnection connection;
  private final boolean skipsBackup;
  private final IoSupplier<TokenStatus> tokenStatus = IoSupplier.memoize(this::lookUpToken);
  private final IoSupplier<BackupDecision> tokenAndNodeDecision =
      IoSupplier.memoize(this::decideByTokenAndNode);

  BackupDecider(CliClusterConnection connection, boolean skipsBackup) {
    this.connection = connection;
    this.skipsBackup = skipsBackup;
  }

  /** Looks up the user's token, once for the whole command. */
  public TokenStatus readTokenStatus() throws IOException, InterruptedException {
    return tokenStatus.get();
  }

  /** Also true if the lookup failed. Callers then skip optional requests, as each costs a use. */
  public boolean tokenMayHaveUseLimit() throws IOException, InterruptedException {
    return readTokenStatus().hasUseLimit() || readTokenStatus().equals(TokenStatus.UNKNOWN);
  }

  /** Returns nothing if the plan needs no backup. */
  Optional<BackupDecision> decideFor(Plan plan) throws IOException, InterruptedException {
    if (!plan.mayLoseData()) {
      return Optional.empty();
    }
    // A pause always takes a backup, so a token that can't take one can't run the plan either.
    if (plan.changes().stream().anyMatch(PlannedChange::needsPause)) {
      return Optional.of(
          skipsBackup ? BackupDecision.FORCED_BY_PAUSE : BackupDecision.WILL_BE_TAKEN);
    }
    return Optional.of(skipsBackup ? BackupDecision.SKIPPED_BY_USER : tokenAndNodeDecision.get());
  }

  private TokenStatus lookUpToken() throws IOException, InterruptedException {
    try {
      return connection.api().lookUpToken();
    } catch (VaultException lookupFailure) {
      return TokenStatus.UNKNOWN;
    }
  }

  private BackupDecision decideByTokenAndNode() throws IOException, InterruptedException {
    if (tokenMayHaveUseLimit()) {
      return readTokenStatus().hasUseLimit()
          ? BackupDecision.TOKEN_HAS_USE_LIMIT
          : BackupDecision.TOKEN_CHECK_FAILED;
    }
    // Snapshots are taken in the root namespace, which a token from a child namespace can't use.
    if (!readTokenStatus().namespace().isEmpty()) {
      return BackupDecision.NO_PERMISSION;
    }
    try {
      JsonObject body = Json.of("path", PermissionCheck.SNAPSHOT_PATH);
      JsonObject response = connection.api().inNamespace("").write("sys/capabilities-self", body);
      return Collections.disjoint(Json.textList(response, "capabilities"), List.of("root", "read"))
          ? BackupDecision.NO_PERMISSION
          : decideByActiveNode();
    } catch (VaultException checkFailure) {
      return BackupDecision.TOKEN_CHECK_FAILED;
    }
  }

  /** A standby forwards writes, but only the active node serves a current snapshot. */
  private BackupDecision decideByActiveNode() throws InterruptedException {
    try {
      connection.vault().withDeadline(Deadlines.forRequest()).findActiveNode();
      return BackupDecision.WILL_BE_TAKEN;
    } catch (VaultException unreachable) {
      return BackupDecision.NO_ACTIVE_NODE;
    }
  }
}
