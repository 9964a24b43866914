package vaultsnapshot.recovery.snapshot.damage;

import java.util.List;
import java.util.stream.Collectors;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.recovery.snapshot.items.RecordName;
import vaultsnapshot.recovery.snapshot.items.RecordNames;

/**
 * A storage record that can't be decrypted.
 *
 * @param mount the path of its mount, with the namespace
 * @param path the Vault path of its item. If the item is unknown or other items depend on the
 *     record, a prefix that covers all of them, with a trailing slash
 * @param detail which of the records at that path it is; empty if it is the item itself
 */
public record DamagedRecord(
    String key, String mount, String path, String detail, Risk risk, Reading reading) {

  /** How the damaged record affects a server that starts with it. */
  public enum Risk {
    OWN_ITEM,
    /** A damaged lease seals the cluster, but can be left out without granting access. */
    LEASE,
    /** The record can seal the cluster, or isn't known to be harmless. */
    CLUSTER
  }

  /** How the damaged record affects a command that compares items. */
  public enum Reading {
    /** The items at the record's path can't be compared. */
    ITEM_UNREADABLE,
    /**
     * Comparisons don't need the record: a token, a lease, or an earlier version of a KV secret.
     */
    SKIPPED,
    /** A command that needs the record fails. */
    FAILS
  }

  /** Returns the record's Vault path in another snapshot, where its mount may have been moved. */
  String pathIn(RecordNames names) {
    RecordName there = names.of(key);
    return names.hasUserMount(there.folder()) && path.startsWith(mount)
        ? there.mountPath() + path.substring(mount.length())
        : path;
  }

  public boolean isLease() {
    return risk == Risk.LEASE;
  }

  public String name() {
    return Printable.line(detail.isEmpty() ? path : "%s (%s)".formatted(path, detail));
  }

  /** Returns the records' names, sorted, one per indented line. */
  public static String list(List<DamagedRecord> records) {
    return records.stream()
        .map(record -> "  " + record.name())
        .sorted()
        .collect(Collectors.joining("\n"));
  }

  /** Leaves out the key, which can contain a role ID. */
  @Override
  public String toString() {
    return name();
  }
}
