package vaultsnapshot.cli.approval;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.cli.context.Deadlines;
import vaultsnapshot.cli.plan.PlanReport;
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.core.vault.login.TokenStatus;
import vaultsnapshot.recovery.cluster.PermissionCheck;
import vaultsnapshot.recovery.plan.Plan;
import vaultsnapshot.recovery.plan.PlannedChange;

/**
 * Decides whether a plan gets a backup. A token that can't take one must still be able to run the
 * plan.
 */
public final class BackupDecider {
  private final ClusterAccess access;
  private final boolean isSkipped;
  private final Task<TokenStatus> tokenStatus = Task.memoize(this::lookUpToken);
  private final Task<PlanReport.Backup> permission = Task.memoize(this::checkPermission);

  BackupDecider(ClusterAccess access, boolean isSkipped) {
    this.access = access;
    this.isSkipped = isSkipped;
  }

  /** Looks up the user's token, once for the whole command. */
  public TokenStatus tokenStatus() throws IOException, InterruptedException {
    return tokenStatus.run();
  }

  /**
   * Returns whether each request may cost one of the token's uses. The command then skips an
   * optional request, to make up for the lookup.
   */
  public boolean tokenMayRunOutOfUses() throws IOException, InterruptedException {
    return tokenStatus().hasUseLimit() || tokenStatus().equals(TokenStatus.UNKNOWN);
  }

  Optional<PlanReport.Backup> forPlan(Plan plan) throws IOException, InterruptedException {
    if (!plan.replacesData()) {
      return Optional.empty();
    }
    if (plan.changes().stream().anyMatch(PlannedChange::needsPause)) {
      return Optional.of(isSkipped ? PlanReport.Backup.ONLY_OF_PAUSE : PlanReport.Backup.TAKEN);
    }
    return Optional.of(isSkipped ? PlanReport.Backup.SKIPPED : permission.run());
  }

  private TokenStatus lookUpToken() throws IOException, InterruptedException {
    try {
      return access.api().lookUpToken();
    } catch (VaultException unavailable) {
      return TokenStatus.UNKNOWN;
    }
  }

  private PlanReport.Backup checkPermission() throws IOException, InterruptedException {
    if (tokenMayRunOutOfUses()) {
      return tokenStatus().hasUseLimit()
          ? PlanReport.Backup.LIMITED_TOKEN
          : PlanReport.Backup.UNKNOWN_TOKEN;
    }
    if (!tokenStatus().namespace().isEmpty()) {
      return PlanReport.Backup.DENIED;
    }
    try {
      JsonObject response =
          access
              .api()
              .inNamespace("")
              .write("sys/capabilities-self", Json.of("path", PermissionCheck.SNAPSHOT));
      return Collections.disjoint(Json.texts(response, "capabilities"), List.of("root", "read"))
          ? PlanReport.Backup.DENIED
          : checkActiveNode();
    } catch (VaultException unknown) {
      return PlanReport.Backup.UNKNOWN_TOKEN;
    }
  }

  /** A standby forwards writes, but only the active node serves a current snapshot. */
  private PlanReport.Backup checkActiveNode() throws InterruptedException {
    try {
      access.vault().withDeadline(Deadlines.forLookup()).findActiveNode();
      return PlanReport.Backup.TAKEN;
    } catch (VaultException unreachable) {
      return PlanReport.Backup.NO_ACTIVE_NODE;
    }
  }
}
