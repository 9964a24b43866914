package vaultsnapshot.cli.approval;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.cli.plan.PlanReport;
import vaultsnapshot.cli.terminal.Deadlines;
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
public final class BackupCheck {
  private final ClusterAccess access;
  private final boolean isSkipped;
  private final Task<TokenStatus> token = Task.once(this::lookUpToken);
  private final Task<PlanReport.Backup> permission = Task.once(this::checkPermission);

  BackupCheck(ClusterAccess access, boolean isSkipped) {
    this.access = access;
    this.isSkipped = isSkipped;
  }

  /** Looks up the user's token, once for the whole command. */
  public TokenStatus token() throws IOException, InterruptedException {
    return token.run();
  }

  /**
   * Returns whether each request may cost one of the token's uses. The command then skips an
   * optional request, to make up for the lookup.
   */
  public boolean mayRunOutOfUses() throws IOException, InterruptedException {
    return token().isLimited() || token().equals(TokenStatus.UNKNOWN);
  }

  Optional<PlanReport.Backup> forPlan(Plan plan) throws IOException, InterruptedException {
    if (!plan.replacesData()) {
      return Optional.empty();
    }
    if (plan.changes().stream().anyMatch(PlannedChange::pause)) {
      return Optional.of(isSkipped ? PlanReport.Backup.ONLY_OF_PAUSE : PlanReport.Backup.TAKEN);
    }
    return Optional.of(isSkipped ? PlanReport.Backup.SKIPPED : permission.run());
  }

  private TokenStatus lookUpToken() throws IOException, InterruptedException {
    try {
      return access.api().ownToken();
    } catch (VaultException unavailable) {
      return TokenStatus.UNKNOWN;
    }
  }

  private PlanReport.Backup checkPermission() throws IOException, InterruptedException {
    if (mayRunOutOfUses()) {
      return token().isLimited()
          ? PlanReport.Backup.LIMITED_TOKEN
          : PlanReport.Backup.UNKNOWN_TOKEN;
    }
    if (!token().namespace().isEmpty()) {
      return PlanReport.Backup.DENIED;
    }
    try {
      JsonObject response =
          access
              .api()
              .in("")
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
      access.vault().until(Deadlines.lookUp()).findActiveNode();
      return PlanReport.Backup.TAKEN;
    } catch (VaultException unreachable) {
      return PlanReport.Backup.NO_ACTIVE_NODE;
    }
  }
}
