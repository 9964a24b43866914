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
import vaultsnapshot.recovery.snapshot.NamespaceReader;
import vaultsnapshot.recovery.snapshot.ServerVersion;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.kv.KvMetadata;
import vaultsnapshot.recovery.snapshot.mounts.Mount;
import vaultsnapshot.recovery.snapshot.products.MountStorageEntry;
import vaultsnapshot.recovery.snapshot.products.PolicyText;
import vaultsnapshot.recovery.snapshot.products.ProductDifferences;
import vaultsnapshot.recovery.snapshot.products.TransitBackups;
import vaultsnapshot.recovery.snapshot.storage.ProtobufMessage;
import vaultsnapshot.recovery.snapshot.storage.StoredJson;

/** Converts data from Vault to OpenBao or back, and reports what the target doesn't support. */
final class ProductConversion {
  /** These keys and prefixes are removed, because the target cluster writes its own records. */
  private static final List<String> PRODUCT_SPECIFIC_KEYS =
      List.of("core/root-key", "core/master", "core/versions/");

  private static final String LOCKED_USERS_PREFIX = "core/login/";
  private static final String ALLOW_SLASHES_FIELD = "AllowSlashesInIdentityTemplates";

  /**
   * The plugin types that both Vault and OpenBao have, with their numbers. Vault stores a catalog
   * entry's type as a string and OpenBao as a number, but both can read the number.
   */
  private static final Map<String, Integer> PLUGIN_TYPE_NUMBERS =
      Map.of("auth", 1, "database", 2, "secret", 3);

  /** It is long, so that no password rotates unexpectedly before the user sets a period. */
  private static final Duration FALLBACK_ROTATION_PERIOD = Duration.ofDays(365);

  private final ServerVersion targetVersion;
  private final EntryEdits edits;
  private final RewriteReport report;

  /** The CAs that have been read so far from the SSH engine being converted. */
  private final List<SshIssuer> sshIssuers = new ArrayList<>();

  /** The ID and name of the default CA of the SSH engine being converted. A role can use either. */
  private List<String> defaultSshIssuerRefs = List.of();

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

  ProductConversion(ServerVersion targetVersion, EntryEdits edits, RewriteReport report) {
    this.targetVersion = targetVersion;
    this.edits = edits;
    this.report = report;
    PRODUCT_SPECIFIC_KEYS.forEach(edits::deleteKeyOrPrefix);
  }

  /** Converts one storage entry of a mount. Entries must be passed in key order. */
  void convert(MountStorageEntry entry) throws IOException {
    reportUnsupportedInEntry(entry);
    if (entry.hasTypeAndPrefix("transit", "policy/")) {
      convertTransitKey(entry);
    } else if (entry.hasTypeAndPrefix("system", "policy/")) {
      convertPolicy(entry);
    } else if (entry.hasTypeAndPrefix("ssh", "") && !targetVersion.isOpenBao()) {
      convertSsh(entry);
    } else if (entry.hasTypeAndPrefix("pki", "cel/")
        || entry.hasTypeAndPrefix("jwt", "cel/")
        || entry.hasTypeAndPrefix("oidc", "cel/")
        || entry.hasTypeAndPrefix("system", "external-keys/")) {
      // Only OpenBao writes these entries, so the target is Vault.
      leaveOut(
          entry.storageKey(), entry.mountPath() + entry.relativeKey().replaceFirst("/.*", "/"));
    } else if (entry.hasTypeAndPrefix("database", "static-role/")
        && !edits.isDeletedOrReplaced(entry.storageKey())) {
      ensureRotationPeriod(entry);
    }
  }

  /**
   * Converts the plugin catalog. Vault stores a plugin's type as a string, which is replaced with a
   * number, because OpenBao never becomes active if its catalog has an entry that it can't read.
   */
  void convertCatalog(UnsealedSnapshot snapshot) throws IOException {
    for (String key : snapshot.coreKeysUnder(SnapshotRewriter.PLUGIN_CATALOG_PREFIX)) {
      String name = key.substring(SnapshotRewriter.PLUGIN_CATALOG_PREFIX.length());
      Integer typeNumber = PLUGIN_TYPE_NUMBERS.get(name.replaceFirst("/.*", ""));
      // Only Vault has pins, so their target is always OpenBao.
      if (key.startsWith(Plugin.PIN_PREFIX)) {
        edits.deleteKeyOrPrefix(key);
        report.addSkipped(
            targetVersion
                + " doesn't support pinned plugin versions, so each mount uses its own plugin_version. These pins are dropped",
            key.replace(Plugin.PIN_PREFIX, "sys/plugins/pins/"));
      } else if (typeNumber == null) {
        leaveOut(key, "sys/plugins/catalog/" + name);
      } else if (!edits.isDeletedOrReplaced(key)) {
        JsonObject registration = snapshot.readCoreJson(key).orElseThrow();
        registration.addProperty("type", typeNumber);
        edits.put(key, registration);
      }
    }
  }

  void reportUnsupportedTuning(Mount mount, String path) {
    reportUnsupportedOptions(
        ProductDifferences.MOUNT, Json.objectOrEmpty(mount.json(), "config"), path);
  }

  private void reportUnsupportedInEntry(MountStorageEntry entry) throws IOException {
    boolean isKv2 = entry.mount().typeLabel().equals(Mount.KV_V2);
    if (isKv2
        && !targetVersion.isOpenBao()
        && entry.relativeKey().matches("[^/]+/(config|metadata/.+)")) {
      boolean requiresCas =
          ProtobufMessage.read(
              entry.storageKey(), entry.content().read(), KvMetadata::requiresMetadataCas);
      reportUnsupportedOptions(
          ProductDifferences.KV, Json.of("metadata_cas_required", requiresCas), entry.mountPath());
    }
    Optional<ProductDifferences.EntryKind> kind =
        ProductDifferences.findAffectedKind(targetVersion.isOpenBao(), entry);
    if (kind.isPresent()) {
      JsonObject json = entry.json();
      String name = entry.relativeKey().substring(kind.get().keyOrPrefix().length());
      // Report a PKI issuer by its name, if any, because users don't know the ID in its key.
      String displayName =
          entry.hasTypeAndPrefix("pki", "config/issuer/")
              ? Json.text(json, "name").filter(text -> !text.isEmpty()).orElse(name)
              : name;
      reportUnsupportedOptions(
          kind.get(), json, entry.mountPath() + kind.get().apiPath() + displayName);
    }
  }

  private void reportUnsupportedOptions(
      ProductDifferences.EntryKind kind, JsonObject json, String path) {
    for (ProductDifferences.Option option :
        ProductDifferences.optionsLostIn(targetVersion.isOpenBao(), kind, json)) {
      if (option.widensAccessIfLost()) {
        report.addWidenedAccess(
            "%s doesn't support %s, so these items may allow requests that they used to deny. Review them"
                .formatted(targetVersion, option.name()),
            path);
      } else {
        report.addSkipped(
            "%s doesn't support %s, so these items may not work as before"
                .formatted(targetVersion, option.name()),
            path);
      }
    }
  }

  /**
   * Replaces a static role's rotation schedule with a period. OpenBao has no schedules, and rotates
   * the password of a role without a period many times a second. Vault crashes if such a role is
   * later restored from OpenBao back to Vault.
   */
  private void ensureRotationPeriod(MountStorageEntry entry) throws IOException {
    JsonObject role = entry.json();
    JsonObject account = Json.objectOrEmpty(role, "static_account");
    if (Json.wholeNumber(account, "rotation_period").orElse(0L) == 0) {
      account.keySet().removeAll(List.of("rotation_schedule", "rotation_window", "schedule"));
      account.addProperty("rotation_period", FALLBACK_ROTATION_PERIOD.toNanos());
      edits.put(entry.storageKey(), role);
      report.addManualStep(
          "OpenBao has no rotation_schedule, so these roles get a rotation_period of one"
              + " year. Set the period you need",
          entry.toApiPath("static-roles/"));
    }
  }

  void convertOutsideMounts(String key) {
    if (key.startsWith(LOCKED_USERS_PREFIX)) {
      edits.deleteKeyOrPrefix(LOCKED_USERS_PREFIX);
      report.addWidenedAccess(
          "User lockouts aren't restored, so locked-out users can log in again",
          "sys/locked-users");
    } else if (key.startsWith(NamespaceReader.WORKFLOWS_PREFIX)) {
      leaveOut(key, "sys/workflows/");
    }
  }

  private void convertTransitKey(MountStorageEntry entry) throws IOException {
    JsonObject key = entry.json();
    JsonObject originalKey = key.deepCopy();
    if (!TransitBackups.tryConvertKeyType(key, targetVersion.isOpenBao())) {
      leaveOut(entry.storageKey(), entry.toApiPath("keys/"));
      edits.deleteKeyOrPrefix(
          entry.storagePrefix() + entry.relativeKey().replaceFirst("policy/", "archive/"));
      return;
    }
    if (!key.equals(originalKey)) {
      edits.put(entry.storageKey(), key);
    }
  }

  private void convertPolicy(MountStorageEntry entry) throws IOException {
    JsonObject policy = entry.json();
    PolicyText text = PolicyText.of(policy);
    for (String keyword :
        targetVersion.isOpenBao()
            ? text.keywordsUnknownToOpenBao()
            : text.keywordsUnknownToVault()) {
      report.addUnparsablePolicy(
          "These policies contain '%1$s', which %2$s can't parse, so it will reject tokens that use them. Rewrite them without '%1$s'. To read their text, run 'vault-snapshot open' with %3$s on your PATH"
              .formatted(keyword, targetVersion, targetVersion.isOpenBao() ? "Vault" : "OpenBao"),
          entry.toApiPath("policies/acl/"));
    }
    // Vault always allows slashes in the values of a templated policy. Turn on the setting that
    // OpenBao needs to do the same.
    if (targetVersion.isOpenBao() && Json.bool(policy, "Templated").orElse(false)) {
      policy.addProperty(ALLOW_SLASHES_FIELD, true);
      edits.put(entry.storageKey(), policy);
      report.addConversion(
          "No action needed. These templated policies get OpenBao's %s setting, so that they accept '/' in values as they did in Vault"
              .formatted(ALLOW_SLASHES_FIELD),
          entry.toApiPath("policies/acl/"));
    }
  }

  /**
   * Converts one storage entry of an OpenBao SSH engine for Vault. Vault supports only one CA per
   * engine, so only the default CA is kept. OpenBao migrates Vault's format by itself.
   */
  private void convertSsh(MountStorageEntry entry) throws IOException {
    if (entry.relativeKey().startsWith("config/issuer/")) {
      sshIssuers.add(StoredJson.read(entry.storageKey(), entry.json(), SshIssuer.class));
      edits.deleteKeyOrPrefix(entry.storageKey());
    } else if (entry.relativeKey().matches("config/(issuers|migrationLog)")
        && !edits.isDeletedOrReplaced(entry.storageKey())) {
      // These two records sort after the CAs, so all CAs have now been read. Either triggers the
      // conversion, because config/issuers is missing if no CA was ever the default.
      keepDefaultSshIssuer(entry);
    } else if (entry.relativeKey().startsWith("roles/")) {
      // Drop a role that uses a non-default CA, because in Vault it would sign with the wrong one.
      String issuer = Json.text(entry.json(), "issuer_ref").orElse("");
      if (!issuer.isEmpty()
          && !issuer.equals("default")
          && !defaultSshIssuerRefs.contains(issuer)) {
        leaveOut(entry.storageKey(), entry.toApiPath("roles/"));
      }
    }
  }

  private void keepDefaultSshIssuer(MountStorageEntry configEntry) throws IOException {
    String prefix = configEntry.storagePrefix() + "config/";
    Stream.of("issuers", "migrationLog", "ca_public_key", "ca_private_key")
        .forEach(name -> edits.deleteKeyOrPrefix(prefix + name));
    defaultSshIssuerRefs = List.of();
    String defaultId = Json.text(configEntry.json(), "default").orElse("");
    for (SshIssuer issuer : sshIssuers) {
      String id = issuer.id();
      String name = issuer.name().filter(text -> !text.isEmpty()).orElse(id);
      if (!id.equals(defaultId)) {
        leaveOut(prefix + "issuer/" + id, configEntry.mountPath() + "issuer/" + name);
        continue;
      }
      defaultSshIssuerRefs = List.of(id, name);
      edits.put(prefix + "ca_public_key", Json.of("key", issuer.publicKey()));
      edits.put(prefix + "ca_private_key", Json.of("key", issuer.privateKey()));
    }
    sshIssuers.clear();
  }

  private void leaveOut(String key, String path) {
    edits.deleteKeyOrPrefix(key);
    report.addSkipped("Not supported by " + targetVersion, path);
  }
}
