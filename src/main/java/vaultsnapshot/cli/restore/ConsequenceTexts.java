package vaultsnapshot.cli.restore;

import static vaultsnapshot.cli.restore.Rows.row;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import vaultsnapshot.cli.terminal.Folding;
import vaultsnapshot.core.text.Amounts;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.recovery.access.AccessChanges;
import vaultsnapshot.recovery.restore.Consequences;
import vaultsnapshot.recovery.restore.ItemChanges;
import vaultsnapshot.recovery.restore.Rotations;
import vaultsnapshot.recovery.snapshot.Lease;

/**
 * The part of a restore's plan about what can't go back. It has only the rows that apply.
 *
 * @param listAll whether to show the ID of each lease
 */
record ConsequenceTexts(Consequences consequences, boolean listAll, Folding folding) {

  /** Returns how many items the restore takes back. */
  static String lost(ItemChanges items) {
    long all = items.added() + items.changed() + items.deleted();
    String count =
        all == 0
            ? "No item, because none has changed since the snapshot."
            : "The changes of %s since the snapshot: %d added, %d changed, %d deleted. 'vault-snapshot diff' lists them."
                .formatted(
                    Amounts.count(all, "item"), items.added(), items.changed(), items.deleted());
    return items.unread().isEmpty()
        ? count
        : count
            + "\nAlso all changes in these namespaces, which the command can't read: "
            + Printable.line(String.join(", ", items.unread()));
  }

  /**
   * @param hasBackup whether the present data is backed up first
   */
  String rows(boolean hasBackup) {
    Rotations rotations = consequences.rotations();
    return row(
            "Keys",
            list(
                "These keys disappear. What they have encrypted can't be read, and a Vault that they unseal stays sealed at its next restart:",
                rotations.keys().stream().map(ConsequenceTexts::key).toList()))
        + row(
            "Passwords",
            list(
                "These get other passwords or keys back than they have now. If the other system expects the present ones, Vault can't log in there, or hands out a wrong password:",
                rotations.passwords()),
            list(
                "These static roles are due, so Vault changes their passwords as soon as it can log in to their database. Their clients must then read them again:",
                rotations.due()))
        + row("Repair", repair(hasBackup))
        + row("Revoked", revoked())
        + row(
            "Expired",
            leases(
                consequences.isCompared()
                    ? "These are in use, but come back expired or with an expired token. Vault revokes them at once, and deletes their database and cloud users:"
                    : "These have run out since the snapshot, even if clients have renewed them. Vault revokes them at once, and deletes their database and cloud users:",
                consequences.leases().expiring()))
        + row(
            "Forgotten",
            leases(
                "Vault forgets these leases, and never deletes their database and cloud users. Revoke them before you restore, with 'lease revoke':",
                forgotten(false)),
            leases("These tokens end, because the snapshot doesn't have them:", forgotten(true)))
        + row("", hint());
  }

  /** Returns the row that stands before all other changes. */
  String access() {
    AccessChanges access = consequences.access();
    return row(
        "Access",
        list(
            AccessChanges.HEADING + ":",
            access.remarks().keySet().stream()
                .sorted(Comparator.comparingLong(access.neighbours()))
                .map(path ->
                    (path + ": " + String.join("; ", access.describe(path, folding.showsAll())))
                        .replaceFirst(": $", ""))
                .toList()));
  }

  private static String key(Rotations.LostKey key) {
    List<Long> versions = key.versions();
    if (versions.isEmpty()) {
      return key.path();
    }
    return key.path()
        + (versions.size() == 1
            ? ": version " + versions.getFirst()
            : ": versions %d to %d".formatted(versions.getFirst(), versions.getLast()));
  }

  private String repair(boolean hasBackup) {
    if (!consequences.rotations().needsRepair()) {
      return "";
    }
    return hasBackup
        ? "After the restore, the command prints how to copy the present keys and passwords from its backup."
        : "None. With --no-backup, the present keys and passwords are lost for good.";
  }

  private String revoked() {
    List<String> lines = new ArrayList<>();
    consequences
        .leases()
        .revivedRootTokens()
        .forEach(created -> lines.add("the root token that was created at " + created));
    lines.addAll(byRole(consequences.leases().revived()));
    return list("These tokens were revoked or used up since the snapshot, and work again:", lines);
  }

  private List<Lease> forgotten(boolean tokens) {
    return consequences.leases().forgotten().stream()
        .filter(lease -> lease.isToken() == tokens)
        .toList();
  }

  private String leases(String meaning, List<Lease> leases) {
    return list(meaning, byRole(leases));
  }

  private List<String> byRole(List<Lease> leases) {
    Map<String, List<Lease>> roles =
        leases.stream()
            .collect(Collectors.groupingBy(Lease::role, TreeMap::new, Collectors.toList()));
    List<String> lines = new ArrayList<>();
    roles.forEach((role, own) -> {
      lines.add(
          role + ": " + Amounts.count(own.size(), own.getFirst().isToken() ? "token" : "lease"));
      if (listAll) {
        own.forEach(lease -> lines.add("  " + lease.id()));
      }
    });
    return lines;
  }

  private String hint() {
    boolean hasLeases =
        !consequences.ended().isEmpty() || !consequences.leases().revived().isEmpty();
    return hasLeases && !listAll && folding.limit() > 1
        ? "To list the ID of each token and lease, run the command with --dry-run --list-all."
        : "";
  }

  /** Returns whole lines, or nothing for an empty list. */
  String list(String meaning, List<String> members) {
    return members.isEmpty()
        ? ""
        : meaning
            + folding.first(members).stream()
                .map(member -> "\n  " + printable(folding.cut(member)))
                .collect(Collectors.joining())
            + "\n";
  }

  /** Keeps the indentation. */
  private static String printable(String line) {
    return (line.startsWith("  ") ? "  " : "") + Printable.line(line.strip());
  }
}
