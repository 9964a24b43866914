package vaultsnapshot.recovery.write.api;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import vaultsnapshot.recovery.compare.LiveComparison;
import vaultsnapshot.recovery.snapshot.Content;
import vaultsnapshot.recovery.snapshot.Mount;
import vaultsnapshot.recovery.snapshot.NamespacedMount;
import vaultsnapshot.recovery.snapshot.items.Autopilot;
import vaultsnapshot.recovery.snapshot.items.Fields;
import vaultsnapshot.recovery.snapshot.items.ItemTable;
import vaultsnapshot.recovery.snapshot.items.RecordName;
import vaultsnapshot.recovery.snapshot.items.RecordType;
import vaultsnapshot.recovery.snapshot.items.StoredItem;
import vaultsnapshot.recovery.snapshot.products.TransitBackups;

/**
 * Compares single items from a snapshot with the running cluster that the snapshot was taken from.
 * Each comparison includes an action that writes the item through the API.
 *
 * @param live the running cluster's mount that contains the items
 */
public record ApiComparer(LiveMount live, Products products) {
  private static final Map<String, Pattern> RECORDS =
      Map.of(
          "system", Pattern.compile("(?s)(password_)?policy/.+|workflows/.+|quotas/config"),
          "transit", Pattern.compile("(?s)policy/.+"),
          "pki", Pattern.compile("(?s)role/.+|urls|config/(crl|cluster)"));

  /**
   * Returns whether {@link #compare} supports an item, given its mount and its main storage record.
   */
  public static boolean hasFormFor(Mount mount, RecordName record) {
    Pattern names = RECORDS.get(ItemTable.kindOf(mount));
    return names != null && names.matcher(record.name()).matches();
  }

  /**
   * Compares an item from a snapshot with the same item in the running cluster.
   *
   * @param item the stored item, or empty for settings that have no storage record and so have
   *     their default values
   */
  public LiveComparison compare(RecordName record, Optional<StoredItem> item)
      throws IOException, InterruptedException {
    String name = record.itemName();
    JsonObject stored = item.isPresent() ? item.get().json() : record.type().fields().defaults();
    if (record.isTransitKey()) {
      return TransitComparer.compare(live, name, backupOf(item.orElseThrow()));
    }
    return live.kind().equals("pki")
        ? PkiComparer.compare(live, name, stored)
        : SystemComparer.compare(live, products, name, stored);
  }

  private JsonObject backupOf(StoredItem key) throws IOException {
    String archive =
        key.source().folder() + key.source().name().replaceFirst("^policy/", "archive/");
    Optional<Content<byte[]>> versions =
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
          new Mount(mount.entry().table(), type.fields().unflatten(fields)), live);
    }
    String name = type.form() == RecordType.Form.AUTOPILOT ? Autopilot.NAME : "config";
    JsonObject all = type.fields().defaults();
    all.asMap().putAll(fields.asMap());
    return new JsonItem(all, Fields.ofApi().withDefaults(type.fields().defaults()))
        .asSettings(name, live)
        .comparer()
        .compare(name);
  }
}
