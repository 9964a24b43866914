package vaultsnapshot.recovery.snapshot.damage;

import java.util.List;
import java.util.stream.Collectors;
import vaultsnapshot.core.text.TerminalText;
import vaultsnapshot.recovery.snapshot.items.ParsedStorageKey;
import vaultsnapshot.recovery.snapshot.items.StorageKeyParser;

/**
 * A storage record that can't be decrypted.
 *
 * @param mountPath the path of the record's mount, including the namespace
 * @param path the Vault path of the record's item. If the item is unknown or other items depend on
 *     the record, a prefix that covers all of them, with a trailing slash
 * @param detail which of the item's records is damaged, such as "version 3"; empty if it is the
 *     item's main record
 */
public record DamagedRecord(
    String storageKey,
    String mountPath,
    String path,
    String detail,
    ServerRisk risk,
    CommandEffect commandEffect) {

  /** How the damaged record affects a server that starts with it. */
  public enum ServerRisk {
    ITEM_ONLY,
    /** A damaged lease seals the cluster, but a restore can drop it without granting access. */
    LEASE_SEALS_CLUSTER,
    /** The record can make the cluster seal itself, or isn't known to be harmless. */
    MAY_SEAL_CLUSTER
  }

  /** How the damaged record affects a command that compares items. */
  public enum CommandEffect {
    /** The items at the record's path can't be compared. */
    ITEM_UNREADABLE,
    /** Comparisons don't need the record: a token, a lease, or an old version of a KV secret. */
    NONE,
    /** Unlike the others, the record isn't hidden from commands, so one that reads it fails. */
    COMMAND_FAILS
  }

  /** Returns the record's Vault path in another snapshot, where its mount may have been moved. */
  String pathIn(StorageKeyParser keyParser) {
    ParsedStorageKey parsedKey = keyParser.parse(storageKey);
    return keyParser.isUserMountPrefix(parsedKey.mountStoragePrefix()) && path.startsWith(mountPath)
        ? parsedKey.mountPath() + path.substring(mountPath.length())
        : path;
  }

  public boolean isLease() {
    return risk == ServerRisk.LEASE_SEALS_CLUSTER;
  }

  public String displayName() {
    return TerminalText.escapeLine(detail.isEmpty() ? path : "%s (%s)".formatted(path, detail));
  }

  public static String formatList(List<DamagedRecord> records) {
    return records.stream()
        .map(record -> "  " + record.displayName())
        .sorted()
        .collect(Collectors.joining("\n"));
  }

  /** Returns the record's display name without its storage key, which can contain a role ID. */
  @Override
  public String toString() {
    return displayName();
  }
}
