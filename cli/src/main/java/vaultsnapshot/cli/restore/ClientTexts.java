package vaultsnapshot.cli.restore;

import java.util.List;
import java.util.Optional;
import vaultsnapshot.cli.advice.CommandRenderer;
import vaultsnapshot.cli.terminal.ListLimit;
import vaultsnapshot.recovery.restore.consequences.Consequences;
import vaultsnapshot.recovery.snapshot.leases.Lease;

/** The next steps for Vault's clients after a restore. */
final class ClientTexts {
  private static final String RESTART =
      "Restart Vault's clients, such as Vault Agent and your applications, so that they log in again and get new credentials.";

  private ClientTexts() {}

  /**
   * Returns the step for clients that retry with a secret ID that the restore has removed.
   *
   * @param program {@code vault} or {@code bao}
   */
  static String lockout(String program, CommandRenderer commands) {
    return "Stop the clients whose secret ID is newer than the snapshot, such as Vault Agent. Their failed logins lock out the whole AppRole, even for a new secret ID. Then list any lockouts, and lift each one:"
        + commands.vaultCliLine(program, List.of("read", "-format", "json", "sys/locked-users"))
        + commands.vaultCliLine(
            program, List.of("write", "-f", "sys/locked-users/MOUNT_ACCESSOR/unlock/ROLE_ID"));
  }

  /**
   * Returns the steps that Vault's clients need after a restore, in order. A step that doesn't
   * apply is an empty string.
   *
   * @param lockout the text of {@link #lockout}
   */
  static List<String> steps(Optional<Consequences> known, String lockout, ListLimit listLimit) {
    if (known.isEmpty()) {
      return List.of(
          lockout,
          "Give new credentials to clients that can't log in again by themselves: those with a single-use secret ID or a manually created token. This includes any Vault that uses this cluster for transit auto-unseal.",
          RESTART);
    }
    Consequences consequences = known.get();
    List<Lease> ended = consequences.endedLeases();
    if (consequences.isCompared()
        && ended.isEmpty()
        && consequences.credentials().overdueRoles().isEmpty()
        && consequences.credentials().revertedPasswords().isEmpty()
        && consequences.secretIds().rolesNeedingNewIds().isEmpty()) {
      return List.of();
    }
    ConsequenceTexts texts = new ConsequenceTexts(consequences, false, listLimit);
    List<String> createdTokens =
        ended.stream()
            .filter(lease -> lease.id().startsWith("auth/token/"))
            .map(Lease::groupLabel)
            .distinct()
            .sorted()
            .toList();
    boolean mayLoseSecretIds =
        consequences.isCompared()
            ? !consequences.secretIds().rolesNeedingNewIds().isEmpty()
            : consequences.secretIds().hasRoles();
    return List.of(
        mayLoseSecretIds ? lockout : "",
        texts.list(
            "Wait until these static roles show a new last_vault_rotation. Until then, they may"
                + " return an outdated password:",
            consequences.credentials().overdueRoles()),
        texts.list(
            "Issue new secret IDs to the clients of these roles. Their current secret IDs may be used up or missing from the snapshot:",
            List.copyOf(consequences.secretIds().rolesNeedingNewIds())),
        texts.list(
            "Replace the manually created tokens that no longer work after the restore, because their clients may have no other way to log in. They were created at these paths:",
            createdTokens),
        consequences.mayUnsealOthers() && (!createdTokens.isEmpty() || !consequences.isCompared())
            ? "If another Vault uses this cluster for transit auto-unseal, check that its seal"
                + " token is still valid before it next restarts, and replace the token if not."
            : "",
        RESTART);
  }
}
