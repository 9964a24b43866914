package vaultsnapshot.cli.restore;

import java.util.List;
import java.util.Optional;
import vaultsnapshot.cli.advice.CommandRenderer;
import vaultsnapshot.cli.terminal.ListLimit;
import vaultsnapshot.recovery.restore.consequences.Consequences;
import vaultsnapshot.recovery.snapshot.leases.Lease;

/** The next steps for Vault's clients after a restore. */
final class ClientSteps {
  private static final String RESTART_STEP =
      "Restart Vault's clients, such as Vault Agent and your applications, so that they log in again and get new credentials.";

  private ClientSteps() {}

  /** Returns the step for clients that retry with a secret ID that the restore has removed. */
  static String lockoutStep(String cliProgram, CommandRenderer commands) {
    return "Stop the clients whose secret ID is newer than the snapshot, such as Vault Agent. Their failed logins lock out the whole AppRole, even for a new secret ID. Then list any lockouts, and lift each one:"
        + commands.rootNamespaceLine(
            cliProgram, List.of("read", "-format", "json", "sys/locked-users"))
        + commands.rootNamespaceLine(
            cliProgram, List.of("write", "-f", "sys/locked-users/MOUNT_ACCESSOR/unlock/ROLE_ID"));
  }

  /** Returns the steps in order. One that doesn't apply is an empty string. */
  static List<String> steps(
      Optional<Consequences> consequencesIfKnown, String lockoutStep, ListLimit listLimit) {
    if (consequencesIfKnown.isEmpty()) {
      return List.of(
          lockoutStep,
          "Give new credentials to clients that can't log in again by themselves: those with a single-use secret ID or a manually created token. This includes any Vault that uses this cluster for transit auto-unseal.",
          RESTART_STEP);
    }
    Consequences consequences = consequencesIfKnown.get();
    List<Lease> invalidatedLeases = consequences.invalidatedLeases();
    boolean areClientsUnaffected =
        invalidatedLeases.isEmpty()
            && consequences.revertedCredentials().overdueRoles().isEmpty()
            && consequences.revertedCredentials().revertedPasswords().isEmpty()
            && consequences.secretIdChanges().rolesNeedingNewIds().isEmpty();
    // Without a comparison with the target's data, the lists above may miss affected clients.
    if (consequences.isComparedWithTarget() && areClientsUnaffected) {
      return List.of();
    }
    ConsequenceTexts texts =
        new ConsequenceTexts(consequences, /* listsLeaseIds= */ false, listLimit);
    List<String> manualTokenPaths =
        invalidatedLeases.stream()
            .filter(lease -> lease.id().startsWith("auth/token/"))
            .map(Lease::pathAndRole)
            .distinct()
            .sorted()
            .toList();
    boolean mayLoseSecretIds =
        consequences.isComparedWithTarget()
            ? !consequences.secretIdChanges().rolesNeedingNewIds().isEmpty()
            : consequences.secretIdChanges().hasAppRoles();
    return List.of(
        mayLoseSecretIds ? lockoutStep : "",
        texts.formatList(
            "Wait until these static roles show a new last_vault_rotation. Until then, they may"
                + " return an outdated password:",
            consequences.revertedCredentials().overdueRoles()),
        texts.formatList(
            "Issue new secret IDs to the clients of these roles. Their current secret IDs may be used up or missing from the snapshot:",
            List.copyOf(consequences.secretIdChanges().rolesNeedingNewIds())),
        texts.formatList(
            "Replace the manually created tokens that no longer work after the restore, because their clients may have no other way to log in. They were created at these paths:",
            manualTokenPaths),
        consequences.hasTransitKey()
                && (!manualTokenPaths.isEmpty() || !consequences.isComparedWithTarget())
            ? "If another Vault uses this cluster for transit auto-unseal, check that its seal"
                + " token is still valid before it next restarts, and replace the token if not."
            : "",
        RESTART_STEP);
  }
}
