package vaultsnapshot.cli.restore;

import static vaultsnapshot.cli.terminal.LabeledRows.row;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.cli.plan.notes.AccessTexts;
import vaultsnapshot.cli.plan.text.ShortPathList;
import vaultsnapshot.cli.terminal.ListLimit;
import vaultsnapshot.cli.terminal.OutputMode;
import vaultsnapshot.core.text.Amounts;
import vaultsnapshot.core.text.TerminalText;
import vaultsnapshot.recovery.restore.consequences.Consequences;
import vaultsnapshot.recovery.restore.consequences.RevertedCredentials;
import vaultsnapshot.recovery.snapshot.leases.Lease;

/** The rows of a restore's plan about side effects on keys, passwords, tokens and leases. */
record ConsequenceTexts(Consequences consequences, boolean listsLeaseIds, ListLimit listLimit) {
  private static final int MIN_RISKS_SHOWN = 5;

  /**
   * Returns the rows that apply. {@code row} omits one whose texts are empty.
   *
   * @param hasBackup whether the cluster's current data is backed up before the restore
   * @param backupHasNewerVersion whether that backup records a newer version than the server runs
   * @param keepsRootTokens whether the cluster's current root tokens stay valid after the restore
   */
  String rows(boolean hasBackup, boolean backupHasNewerVersion, boolean keepsRootTokens) {
    RevertedCredentials credentials = consequences.revertedCredentials();
    return row(
            "Keys",
            formatRisks(
                "These keys will be lost. Data encrypted with them can't be decrypted, and"
                    + " any Vault that uses them for auto-unseal will stay sealed after its next"
                    + " restart:",
                credentials.lostKeys().stream().map(ConsequenceTexts::describeLostKey).toList()))
        + row(
            "Passwords",
            formatRisks(
                "The passwords or keys of these items were changed after the snapshot. The restore puts the old ones back in Vault, but your databases and other systems expect the new ones, so logins may fail:",
                credentials.revertedPasswords()),
            formatList(
                "These static roles are due for rotation, so Vault will rotate their"
                    + " passwords as soon as it can log in to the database. Their clients must"
                    + " then read the new passwords:",
                credentials.overdueRoles()))
        + row("Repair", repairAdvice(hasBackup, backupHasNewerVersion))
        + row("Revoked", revivedTokensText())
        + row(
            "Expired",
            formatLeases(
                consequences.isComparedWithTarget()
                    ? "The restore discards recent renewals, so these tokens and leases (or their parent tokens) will expire immediately. Vault will delete their database and cloud users:"
                    : "The restore discards any renewals since the snapshot, so these tokens and leases will expire immediately. Vault will delete their database and cloud users:",
                consequences.leaseChanges().expiringLeases()))
        + row(
            "Orphaned",
            formatLeases(
                "These leases aren't in the snapshot, so Vault will never delete their database and cloud users. Revoke the leases with 'lease revoke -sync' before you restore:",
                forgottenLeases(/* isToken= */ false)),
            formatLeases(
                "These tokens aren't in the snapshot and will stop working"
                    + (keepsRootTokens ? ", except for root tokens, which stay valid:" : ":"),
                forgottenLeases(/* isToken= */ true)))
        + row("", listAllHint())
        + row(
            "AppRoles",
            formatList(
                "The secret IDs of these roles' clients may be used up or missing from the snapshot. Stop those clients before you restore, because their failed logins lock out the whole role:",
                List.copyOf(consequences.secretIdChanges().rolesNeedingNewIds())));
  }

  /** The plan shows this row before all other changes. */
  String accessRow() {
    return row(
        "Access",
        formatRisks(
            "The restore makes these access changes. Check who regains access:",
            sortedAccessEffects().map(this::describe).toList()));
  }

  /** Returns a line for each risk, to repeat before the prompt. An absent risk gives "". */
  List<String> recap() {
    List<String> accessPaths =
        sortedAccessEffects().map(change -> TerminalText.shellQuote(change.path().text())).toList();
    List<String> keys =
        consequences.revertedCredentials().lostKeys().stream()
            .map(key -> TerminalText.shellQuote(key.path()))
            .toList();
    List<String> passwords =
        consequences.revertedCredentials().revertedPasswords().stream()
            .map(TerminalText::shellQuote)
            .toList();
    return List.of(
        ShortPathList.line("Access changes", accessPaths),
        revivedTokensText().isEmpty() ? "" : "Makes revoked tokens valid again.",
        ShortPathList.line("Loses keys or key versions", keys),
        ShortPathList.line("Puts back old passwords that may no longer work", passwords));
  }

  /** Sorts rare kinds of item first, so that a few groups aren't hidden among many users. */
  private Stream<Consequences.AccessEffect> sortedAccessEffects() {
    Map<String, Long> counts =
        consequences.accessEffects().stream()
            .collect(Collectors.groupingBy(ConsequenceTexts::parentOf, Collectors.counting()));
    return consequences.accessEffects().stream()
        .sorted(Comparator.comparingLong(change -> counts.getOrDefault(parentOf(change), 0L)));
  }

  private static String parentOf(Consequences.AccessEffect effect) {
    return effect.path().text().replaceFirst("[^/]*/?$", "");
  }

  private String describe(Consequences.AccessEffect effect) {
    List<String> details = new ArrayList<>(effect.descriptions());
    details.addAll(
        AccessTexts.describe(
            effect.path(), effect.change(), listLimit.showsAll(), OutputMode.FULL));
    return effect.path().text() + (details.isEmpty() ? "" : ": " + String.join("; ", details));
  }

  private static String describeLostKey(RevertedCredentials.LostKey key) {
    List<Long> versions = key.versions();
    if (versions.isEmpty()) {
      return key.path();
    }
    return key.path()
        + (versions.size() == 1
            ? ": version " + versions.getFirst()
            : ": versions %d to %d".formatted(versions.getFirst(), versions.getLast()));
  }

  private String repairAdvice(boolean hasBackup, boolean backupHasNewerVersion) {
    if (!consequences.revertedCredentials().needsRepair()) {
      return "";
    }
    if (hasBackup && backupHasNewerVersion) {
      return "The newer keys and passwords are backed up first, and after the restore the CLI prints the commands to recover them. The backup records a newer version than this server runs, so those commands may refuse anything but new transit keys and rotations of transit keys and database passwords: see docs/outage/upgrade-failed.md#if-recover-refuses-an-item";
    }
    return hasBackup
        ? "You can get the newer keys and passwords back. They are backed up first, and after the restore the CLI prints the commands to recover them."
        : "With --no-backup, the current keys and passwords will be permanently lost. To be able to recover them after the restore, omit --no-backup.";
  }

  private String revivedTokensText() {
    List<String> lines = new ArrayList<>();
    consequences
        .leaseChanges()
        .revivedRootTokens()
        .forEach(token -> lines.add("the root token that was created at " + token.createdAt()));
    lines.addAll(linesByRole(consequences.leaseChanges().revivedTokens()));
    return formatList(
        "These tokens were revoked or used up after the snapshot, and will be valid again:", lines);
  }

  private List<Lease> forgottenLeases(boolean isToken) {
    return consequences.leaseChanges().forgottenLeases().stream()
        .filter(lease -> lease.isToken() == isToken)
        .toList();
  }

  private String formatLeases(String heading, List<Lease> leases) {
    return formatList(heading, linesByRole(leases));
  }

  private List<String> linesByRole(List<Lease> leases) {
    Map<String, List<Lease>> byRole =
        leases.stream()
            .collect(Collectors.groupingBy(Lease::pathAndRole, TreeMap::new, Collectors.toList()));
    List<String> lines = new ArrayList<>();
    byRole.forEach((role, roleLeases) -> {
      String noun = roleLeases.getFirst().isToken() ? "token" : "lease";
      lines.add(role + ": " + Amounts.pluralize(roleLeases.size(), noun));
      if (listsLeaseIds) {
        roleLeases.forEach(lease -> lines.add("  " + lease.id()));
      }
    });
    return lines;
  }

  private String listAllHint() {
    boolean hasLeases =
        !consequences.invalidatedLeases().isEmpty()
            || !consequences.leaseChanges().revivedTokens().isEmpty();
    // Omit the hint if the screen is so full that each list is cut to one entry or none.
    return hasLeases && !listsLeaseIds && listLimit.maxEntries() > 1
        ? "To list their lease IDs for 'vault lease revoke -sync', run the command with --dry-run --list-all before you restore."
        : "";
  }

  String formatList(String heading, List<String> members) {
    return formatList(heading, members, listLimit);
  }

  private static String formatList(String heading, List<String> members, ListLimit listLimit) {
    return members.isEmpty()
        ? ""
        : heading
            + listLimit.shorten(members).stream()
                .map(member -> "\n  " + escapeKeepingIndent(listLimit.shortenLine(member)))
                .collect(Collectors.joining())
            + "\n";
  }

  /** Lists the first few members even if the plan then scrolls. */
  private String formatRisks(String heading, List<String> members) {
    return formatList(
        heading, members, new ListLimit(Math.max(listLimit.maxEntries(), MIN_RISKS_SHOWN)));
  }

  private static String escapeKeepingIndent(String line) {
    return (line.startsWith("  ") ? "  " : "") + TerminalText.escapeLine(line.strip());
  }
}
