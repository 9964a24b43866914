package vaultsnapshot.recovery.write.api;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import vaultsnapshot.recovery.compare.DifferenceAndWrite;
import vaultsnapshot.recovery.snapshot.LazyContent;
import vaultsnapshot.recovery.snapshot.items.Autopilot;
import vaultsnapshot.recovery.snapshot.items.FieldRules;
import vaultsnapshot.recovery.snapshot.items.ItemTable;
import vaultsnapshot.recovery.snapshot.items.ParsedStorageKey;
import vaultsnapshot.recovery.snapshot.items.RecordType;
import vaultsnapshot.recovery.snapshot.items.RecordType.RecordFormat;
import vaultsnapshot.recovery.snapshot.items.StoredItem;
import vaultsnapshot.recovery.snapshot.mounts.Mount;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;
import vaultsnapshot.recovery.snapshot.products.TransitBackups;

/** Compares a snapshot's items with the same cluster now, and prepares their API writes. */
public record ApiComparer(MountClient mountClient, ServerProducts products) {
  private static final Map<String, Pattern> SUPPORTED_KEYS_BY_KIND =
      Map.of(
          "system", Pattern.compile("(?s)(password_)?policy/.+|workflows/.+|quotas/config"),
          "transit", Pattern.compile("(?s)policy/.+"),
          "pki", Pattern.compile("(?s)role/.+|urls|config/(crl|cluster)"));

  /** {@code parsedKey} is that of the item's main storage record. */
  public static boolean supports(Mount mount, ParsedStorageKey parsedKey) {
    Pattern supportedKeys = SUPPORTED_KEYS_BY_KIND.get(ItemTable.mountKindOf(mount));
    return supportedKeys != null && supportedKeys.matcher(parsedKey.relativeKey()).matches();
  }

  /**
   * Returns whether a supported item is a key, role or password policy. Unlike a mount's settings
   * or the quota configuration, these have no effect on the writes of other items.
   */
  public static boolean isSelfContained(ParsedStorageKey parsedKey) {
    return parsedKey.relativeKey().matches("(?s)(policy|role|password_policy)/.+");
  }

  /** {@code item} is empty for settings that have no storage record, and so have their defaults. */
  public DifferenceAndWrite compare(ParsedStorageKey parsedKey, Optional<StoredItem> item)
      throws IOException, InterruptedException {
    String apiPath = parsedKey.relativePath();
    JsonObject stored =
        item.isPresent() ? item.get().json() : parsedKey.type().fieldRules().defaults();
    if (parsedKey.isTransitKey()) {
      return TransitComparer.compare(mountClient, apiPath, transitBackupOf(item.orElseThrow()));
    }
    return mountClient.typeLabel().equals("pki")
        ? PkiComparer.compare(mountClient, apiPath, stored)
        : SystemComparer.compare(mountClient, products, apiPath, stored);
  }

  private JsonObject transitBackupOf(StoredItem key) throws IOException {
    String archiveKey =
        key.parsedKey().mountStoragePrefix()
            + key.parsedKey().relativeKey().replaceFirst("^policy/", "archive/");
    Optional<LazyContent<byte[]>> archiveContent =
        Optional.ofNullable(key.contentsByKey().get(archiveKey)).map(content -> () -> content);
    return TransitBackups.buildBackup(
        key.path(),
        key.json(),
        archiveContent,
        products.isSourceOpenBao(),
        products.isTargetOpenBao());
  }

  /** Compares mount, KV v2 or autopilot settings. {@code fields} is flat, with keys like a.b. */
  public DifferenceAndWrite compareSettings(
      RecordType type, NamespacedMount mount, JsonObject fields)
      throws IOException, InterruptedException {
    if (type.format() == RecordFormat.TUNING) {
      // MountSettings takes a mount table entry, whose fields are nested.
      return MountSettings.compare(
          new Mount(mount.tableEntry().tableName(), type.fieldRules().unflatten(fields)),
          mountClient);
    }
    String apiPath = type.format() == RecordFormat.AUTOPILOT ? Autopilot.API_PATH : "config";
    JsonObject allFields = type.fieldRules().defaults();
    allFields.asMap().putAll(fields.asMap());
    return new JsonComparer(
            allFields, FieldRules.forApiJson().addDefaults(type.fieldRules().defaults()))
        .toConfigItem(apiPath, mountClient)
        .comparer()
        .compare(apiPath);
  }
}
