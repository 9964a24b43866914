package vaultsnapshot.cli.plan.text;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import vaultsnapshot.cli.plan.PlanReport;
import vaultsnapshot.core.errors.InputProblems;
import vaultsnapshot.recovery.plan.PlannedChange;
import vaultsnapshot.recovery.plan.SideEffect;

/** What reverting a run can't take back. A plan that promises a revert lists these. */
enum IrreversibleEffect {
  EVICTED_VERSIONS(Outcome.LOST, "evicted KV versions"),
  REVOKED_LEASES(Outcome.LOST, "revoked leases and tokens"),
  ROTATED_PASSWORDS(Outcome.LOST, "rotated passwords"),
  REPLACED_SIGNING_KEYS(Outcome.LOST, "signing keys that an overdue OIDC key replaces"),
  CREATED_ITEMS(Outcome.KEPT, "created items"),
  RECOVERED_MOUNTS(Outcome.KEPT, "recovered mounts"),
  REVIVED_SECRET_IDS(Outcome.KEPT, "revived secret IDs"),
  REFILLED_CREDENTIALS(Outcome.KEPT, "credentials where there are none now"),
  ADDED_KEYS(Outcome.KEPT, "added keys and key versions"),
  CANCELLED_EXPIRIES(Outcome.KEPT, "cancelled KV expiries");

  private enum Outcome {
    LOST,
    KEPT
  }

  private final Outcome outcome;
  private final String label;

  IrreversibleEffect(Outcome outcome, String label) {
    this.outcome = outcome;
    this.label = label;
  }

  private boolean appliesTo(PlannedChange change) {
    return switch (this) {
      case EVICTED_VERSIONS ->
          change.hasNote(SideEffect.EVICTS_VERSIONS)
              || change.hasNote(SideEffect.DESTROYS_VERSIONS);
      case REVOKED_LEASES -> change.hasNote(SideEffect.REVOKES_LEASES);
      case ROTATED_PASSWORDS ->
          change.hasNote(SideEffect.ROTATES_PASSWORD)
              || change.hasNote(SideEffect.CHECKS_IN_ACCOUNTS);
      case REPLACED_SIGNING_KEYS -> change.hasNote(SideEffect.OVERDUE_KEY);
      case CREATED_ITEMS ->
          change.action() == PlannedChange.Action.CREATE && !change.hasNote(SideEffect.WHOLE_MOUNT);
      case RECOVERED_MOUNTS -> change.hasNote(SideEffect.WHOLE_MOUNT);
      // A revert keeps them, unless the change replaced a role by itself, not in a whole mount.
      case REVIVED_SECRET_IDS ->
          change.revivesSecretIds()
              && (change.action() != PlannedChange.Action.REPLACE
                  || change.hasNote(SideEffect.WHOLE_MOUNT));
      case REFILLED_CREDENTIALS ->
          change.hasNote(SideEffect.REFILLS_CREDENTIALS)
              || change.hasNote(SideEffect.REVERTS_MFA_SECRETS);
      case ADDED_KEYS ->
          change.hasNote(SideEffect.ADDS_KEY_VERSIONS) || change.hasNote(SideEffect.RENAMES_KEY);
      case CANCELLED_EXPIRIES ->
          change.hasNote(SideEffect.UNDELETES_VERSIONS)
              || change.hasNote(SideEffect.REPLACES_EXPIRING_VERSION);
    };
  }

  /** Returns up to two lines: what won't return, and what stays. */
  static List<String> describe(PlanReport report, boolean listsPaths) {
    Map<Outcome, List<String>> labels = new EnumMap<>(Outcome.class);
    for (IrreversibleEffect effect : values()) {
      List<String> paths =
          report.plan().changes().stream()
              .filter(effect::appliesTo)
              .map(change -> report.suggester().quotedPath(change.path()))
              .toList();
      if (!paths.isEmpty()) {
        // The rows already mark the created items, of which there can be thousands.
        String details = effect == CREATED_ITEMS ? "+" : InputProblems.joinFirstTen(paths, ", ");
        String pathsSuffix = effect == CREATED_ITEMS || listsPaths ? " (" + details + ")" : "";
        labels
            .computeIfAbsent(effect.outcome, _ -> new ArrayList<>())
            .add(effect.label + pathsSuffix);
      }
    }
    return labels.entrySet().stream()
        .map(entry ->
            "What %s even if you revert: %s."
                .formatted(
                    entry.getKey() == Outcome.LOST ? "won't return" : "stays",
                    String.join("; ", entry.getValue())))
        .toList();
  }
}
