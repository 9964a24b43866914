package vaultsnapshot.recovery.snapshot.edit;

import com.google.gson.JsonObject;
import com.google.gson.annotations.SerializedName;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.Namespace;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.ServerVersion;
import vaultsnapshot.recovery.snapshot.kv.KvMetadata;
import vaultsnapshot.recovery.snapshot.mounts.Mount;
import vaultsnapshot.recovery.snapshot.products.MountEntry;
import vaultsnapshot.recovery.snapshot.products.PolicyText;
import vaultsnapshot.recovery.snapshot.products.ProductOptions;
import vaultsnapshot.recovery.snapshot.products.TransitBackups;
import vaultsnapshot.recovery.snapshot.storage.ProtobufMessage;
import vaultsnapshot.recovery.snapshot.storage.StoredJson;

/**
 * Converts the data that Vault and OpenBao store differently, and reports what the target product
 * doesn't support.
 */
final class ProductConversion {
  /**
   * The storage keys and prefixes whose records are specific to Vault or OpenBao. They are removed,
   * because the target cluster writes its own.
   */
  private static final List<String> PRODUCT_SPECIFIC_KEYS =
      List.of("core/root-key", "core/master", "core/versions/");

  private static final String LOCKED_USERS = "core/login/";
  private static final String ALLOWS_SLASHES = "AllowSlashesInIdentityTemplates";

  /**
   * The plugin types that both Vault and OpenBao have, with their numbers. Vault stores a catalog
   * entry's type as a string and OpenBao as a number, but both can read the number.
   */
  private static final Map<String, Integer> PLUGIN_KINDS =
      Map.of("auth", 1, "database", 2, "secret", 3);

  /**
   * The rotation period that replaces a static role's rotation schedule. It is long, so that no
   * password rotates unexpectedly before the user sets a period.
   */
  private static final Duration LONG_PERIOD = Duration.ofDays(365);

  private final ServerVersion target;
  private final ChangedEntries changes;
  private final RewriteReport report;

  /** The CAs that have been read so far from the SSH engine being converted. */
  private final List<SshIssuer> sshIssuers = new ArrayList<>();

  /** The ID and name of the default CA of the SSH engine being converted. A role can use either. */
  private List<String> defaultSshIssuer = List.of();

  record SshIssuer(
      String id,
      Optional<String> name,
      @SerializedName("public_key") String publicKey,
      @SerializedName("private_key") String privateKey) {
    /** Returns only the CA's ID, so that logs never contain its private key. */
    @Override
    public String toString() {
      return id;
    }
  }

  ProductConversion(ServerVersion target, ChangedEntries changes, RewriteReport report) {
    this.target = target;
    this.changes = changes;
    this.report = report;
    PRODUCT_SPECIFIC_KEYS.forEach(changes::remove);
  }

  /** Converts one storage entry of a mount. Entries must be passed in key order. */
  void convert(MountEntry entry) throws IOException {
    reportUnsupportedOptions(entry);
    if (entry.is("transit", "policy/")) {
      convertTransitKey(entry);
    } else if (entry.is("system", "policy/")) {
      convertPolicy(entry);
    } else if (entry.is("ssh", "") && !target.isOpenBao()) {
      convertSsh(entry);
    } else if (entry.is("pki", "cel/")
        || entry.is("jwt", "cel/")
        || entry.is("oidc", "cel/")
        || entry.is("system", "external-keys/")) {
      leaveOut(entry.key(), entry.mountPath() + entry.name().replaceFirst("/.*", "/"));
    } else if (entry.is("database", "static-role/") && !changes.isRemovedOrReplaced(entry.key())) {
      replaceSchedule(entry);
    }
  }

  /**
   * Converts the plugin catalog. Vault stores a plugin's type as a string, which is replaced with a
   * number, because OpenBao never becomes active if its catalog has an entry that it can't read.
   */
  void convertCatalog(OpenSnapshot snapshot) throws IOException {
    for (String key : snapshot.coreKeysUnder(SnapshotRewriter.PLUGIN_CATALOG)) {
      String name = key.substring(SnapshotRewriter.PLUGIN_CATALOG.length());
      Integer kind = PLUGIN_KINDS.get(name.replaceFirst("/.*", ""));
      if (key.startsWith(Plugin.PINS)) {
        changes.remove(key);
        report.addLeftOut(
            target
                + " doesn't support pinned plugin versions, so each mount uses its own plugin_version. These pins are dropped",
            key.replace(Plugin.PINS, "sys/plugins/pins/"));
      } else if (kind == null) {
        leaveOut(key, "sys/plugins/catalog/" + name);
      } else if (!changes.isRemovedOrReplaced(key)) {
        JsonObject registration = snapshot.coreJson(key).orElseThrow();
        registration.addProperty("type", kind);
        changes.put(key, registration);
      }
    }
  }

  /** Reports the tuning options of a restored mount that the target doesn't support. */
  void reportUnsupportedTuning(Mount mount, String path) {
    reportUnsupportedOptions(
        ProductOptions.MOUNT, Json.objectOrEmpty(mount.tableEntry(), "config"), path);
  }

  private void reportUnsupportedOptions(MountEntry entry) throws IOException {
    boolean isKv2 = entry.mount().typeAndVersion().equals(Mount.KV_V2);
    if (isKv2 && !target.isOpenBao() && entry.name().matches("[^/]+/(config|metadata/.+)")) {
      boolean required =
          ProtobufMessage.read(
              entry.key(), entry.content().read(), KvMetadata::requiresMetadataCas);
      reportUnsupportedOptions(
          ProductOptions.KV, Json.of("metadata_cas_required", required), entry.mountPath());
    }
    Optional<ProductOptions.EntryKind> entryKind =
        ProductOptions.entryKindOf(target.isOpenBao(), entry);
    if (entryKind.isPresent()) {
      JsonObject stored = entry.json();
      String name = entry.name().substring(entryKind.get().key().length());
      // Report a PKI issuer by its name, if it has one, because users don't know the ID in its
      // storage key.
      String shown =
          entry.is("pki", "config/issuer/")
              ? Json.text(stored, "name").filter(text -> !text.isEmpty()).orElse(name)
              : name;
      reportUnsupportedOptions(
          entryKind.get(), stored, entry.mountPath() + entryKind.get().path() + shown);
    }
  }

  private void reportUnsupportedOptions(
      ProductOptions.EntryKind entryKind, JsonObject stored, String path) {
    for (ProductOptions.Option option :
        ProductOptions.lostIn(target.isOpenBao(), entryKind, stored)) {
      if (option.widensAccess()) {
        report.addWidenedAccess(
            "%s doesn't support %s, so these items may allow requests that they used to deny. Review them"
                .formatted(target, option.name()),
            path);
      } else {
        report.addLeftOut(
            "%s doesn't support %s, so these items may not work as before"
                .formatted(target, option.name()),
            path);
      }
    }
  }

  /**
   * Replaces a static role's rotation schedule with a period. OpenBao has no schedules, and rotates
   * the password of a role without a period many times a second. Vault crashes if such a role is
   * later restored from OpenBao back to Vault.
   */
  private void replaceSchedule(MountEntry entry) throws IOException {
    JsonObject role = entry.json();
    JsonObject account = Json.objectOrEmpty(role, "static_account");
    if (Json.wholeNumber(account, "rotation_period").orElse(0L) == 0) {
      account.keySet().removeAll(List.of("rotation_schedule", "rotation_window", "schedule"));
      account.addProperty("rotation_period", LONG_PERIOD.toNanos());
      changes.put(entry.key(), role);
      report.addManualStep(
          "OpenBao has no rotation_schedule, so these roles get a rotation_period of one"
              + " year. Set the period you need",
          entry.pathIn("static-roles/"));
    }
  }

  /**
   * Handles a storage entry that belongs to no restored mount. User lockouts and OpenBao's
   * workflows are removed and reported, and other entries stay unchanged.
   */
  void convertOther(String key) {
    if (key.startsWith(LOCKED_USERS)) {
      changes.remove(LOCKED_USERS);
      report.addWidenedAccess(
          "User lockouts aren't restored, so locked-out users can log in again",
          "sys/locked-users");
    } else if (key.startsWith(Namespace.WORKFLOWS_PREFIX)) {
      leaveOut(key, "sys/workflows/");
    }
  }

  private void convertTransitKey(MountEntry entry) throws IOException {
    JsonObject key = entry.json();
    JsonObject before = key.deepCopy();
    if (!TransitBackups.convert(key, target.isOpenBao())) {
      leaveOut(entry.key(), entry.pathIn("keys/"));
      changes.remove(entry.storagePrefix() + entry.name().replaceFirst("policy/", "archive/"));
      return;
    }
    if (!key.equals(before)) {
      changes.put(entry.key(), key);
    }
  }

  private void convertPolicy(MountEntry entry) throws IOException {
    JsonObject policy = entry.json();
    PolicyText text = PolicyText.of(policy);
    for (String word : target.isOpenBao() ? text.unknownToOpenBao() : text.unknownToVault()) {
      report.addRefusedPolicy(
          "These policies contain '%1$s', which %2$s can't parse, so it will reject tokens that use them. Rewrite them without '%1$s'. To read their text, run 'vault-snapshot open' with %3$s on your PATH"
              .formatted(word, target, target.isOpenBao() ? "Vault" : "OpenBao"),
          entry.pathIn("policies/acl/"));
    }
    // Vault always allows slashes in the values of a templated policy. Turn on the setting that
    // OpenBao needs to do the same.
    if (target.isOpenBao() && Json.flag(policy, "Templated").orElse(false)) {
      policy.addProperty(ALLOWS_SLASHES, true);
      changes.put(entry.key(), policy);
      report.addConverted(
          "No action needed. These templated policies get OpenBao's %s setting, so that they accept '/' in values as they did in Vault"
              .formatted(ALLOWS_SLASHES),
          entry.pathIn("policies/acl/"));
    }
  }

  /**
   * Converts one storage entry of an OpenBao SSH engine for Vault. Vault supports only one CA per
   * engine, so only the default CA is kept. The other direction needs no conversion, because
   * OpenBao migrates Vault's format by itself.
   */
  private void convertSsh(MountEntry entry) throws IOException {
    if (entry.name().startsWith("config/issuer/")) {
      sshIssuers.add(StoredJson.read(entry.key(), entry.json(), SshIssuer.class));
      changes.remove(entry.key());
    } else if (entry.name().matches("config/(issuers|migrationLog)")
        && !changes.isRemovedOrReplaced(entry.key())) {
      // config/issuers and config/migrationLog sort after the CAs, so all CAs have now been read.
      // Either record triggers the conversion, because config/issuers is missing if no CA was ever
      // the default.
      keepDefaultSshIssuer(entry);
    } else if (entry.name().startsWith("roles/")) {
      // Drop a role that uses a non-default CA, because in Vault it would sign with the wrong one.
      String issuer = Json.text(entry.json(), "issuer_ref").orElse("");
      if (!issuer.isEmpty() && !issuer.equals("default") && !defaultSshIssuer.contains(issuer)) {
        leaveOut(entry.key(), entry.pathIn("roles/"));
      }
    }
  }

  private void keepDefaultSshIssuer(MountEntry settings) throws IOException {
    String prefix = settings.storagePrefix() + "config/";
    Stream.of("issuers", "migrationLog", "ca_public_key", "ca_private_key")
        .forEach(name -> changes.remove(prefix + name));
    defaultSshIssuer = List.of();
    String defaultId = Json.text(settings.json(), "default").orElse("");
    for (SshIssuer issuer : sshIssuers) {
      String id = issuer.id();
      String name = issuer.name().filter(text -> !text.isEmpty()).orElse(id);
      if (!id.equals(defaultId)) {
        leaveOut(prefix + "issuer/" + id, settings.mountPath() + "issuer/" + name);
        continue;
      }
      defaultSshIssuer = List.of(id, name);
      changes.put(prefix + "ca_public_key", Json.of("key", issuer.publicKey()));
      changes.put(prefix + "ca_private_key", Json.of("key", issuer.privateKey()));
    }
    sshIssuers.clear();
  }

  private void leaveOut(String key, String path) {
    changes.remove(key);
    report.addLeftOut("Not supported by " + target, path);
  }
}
