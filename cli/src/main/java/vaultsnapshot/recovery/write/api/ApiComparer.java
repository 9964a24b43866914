package vaultsnapshot.recovery.write.api;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import vaultsnapshot.recovery.compare.LiveComparison;
import vaultsnapshot.recovery.snapshot.LazyContent;
import vaultsnapshot.recovery.snapshot.items.Autopilot;
import vaultsnapshot.recovery.snapshot.items.FieldRules;
import vaultsnapshot.recovery.snapshot.items.ItemTable;
import vaultsnapshot.recovery.snapshot.items.ParsedStorageKey;
import vaultsnapshot.recovery.snapshot.items.RecordType;
import vaultsnapshot.recovery.snapshot.items.StoredItem;
import vaultsnapshot.recovery.snapshot.mounts.Mount;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;
import vaultsnapshot.recovery.snapshot.products.TransitBackups;

/**
 * Compares single items from a snapshot with the running cluster that the snapshot was taken from.
 * Each comparison includes an action that writes the item through the API.
 *
 * @param live the running cluster's mount that contains the items
 */
public record ApiComparer(LiveMount live, SourceAndTargetProducts products) {
  private static final Map<String, Pattern> RECORDS =
      Map.of(
          "system", Pattern.compile("(?s)(password_)?policy/.+|workflows/.+|quotas/config"),
          "transit", Pattern.compile("(?s)policy/.+"),
          "pki", Pattern.compile("(?s)role/.+|urls|config/(crl|cluster)"));

  /**
   * Returns whether {@link #compare} supports an item, given its mount and its main storage record.
   */
  public static boolean supports(Mount mount, ParsedStorageKey record) {
    Pattern names = RECORDS.get(ItemTable.kindOf(mount));
    return names != null && names.matcher(record.relativeKey()).matches();
  }

  /**
   * Compares an item from a snapshot with the same item in the running cluster.
   *
   * @param item the stored item, or empty for settings that have no storage record and so have
   *     their default values
   */
  public LiveComparison compare(ParsedStorageKey record, Optional<StoredItem> item)
      throws IOException, InterruptedException {
    String name = record.itemName();
    JsonObject stored =
        item.isPresent() ? item.get().json() : record.type().fieldRules().defaults();
    if (record.isTransitKey()) {
      return TransitComparer.compare(live, name, backupOf(item.orElseThrow()));
    }
    return live.typeAndVersion().equals("pki")
        ? PkiComparer.compare(live, name, stored)
        : SystemComparer.compare(live, products, name, stored);
  }

  private JsonObject backupOf(StoredItem key) throws IOException {
    String archive =
        key.parsedKey().mountStoragePrefix()
            + key.parsedKey().relativeKey().replaceFirst("^policy/", "archive/");
    Optional<LazyContent<byte[]>> versions =
        Optional.ofNullable(key.records().get(archive)).map(content -> () -> content);
    return TransitBackups.backup(
        key.path(), key.json(), versions, products.fromOpenBao(), products.toOpenBao());
  }

  /**
   * Compares the wanted settings of a mount, a KV v2 engine or autopilot with those in the running
   * cluster.
   *
   * @param fields the wanted settings, in the form in which {@code diff} compares them
   */
  public LiveComparison compareSettings(RecordType type, NamespacedMount mount, JsonObject fields)
      throws IOException, InterruptedException {
    if (type.form() == RecordType.Form.TUNING) {
      return MountSettings.compare(
          new Mount(mount.entry().table(), type.fieldRules().unflatten(fields)), live);
    }
    String name = type.form() == RecordType.Form.AUTOPILOT ? Autopilot.NAME : "config";
    JsonObject all = type.fieldRules().defaults();
    all.asMap().putAll(fields.asMap());
    return new JsonItem(all, FieldRules.ofApi().withDefaults(type.fieldRules().defaults()))
        .asSettings(name, live)
        .comparer()
        .compare(name);
  }
}
