package vaultsnapshot.recovery.snapshot.edit;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import vaultsnapshot.core.archive.DamagedArchiveException;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.MountTables;
import vaultsnapshot.recovery.snapshot.NamespaceReader;
import vaultsnapshot.recovery.snapshot.ServerVersion;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.edit.SnapshotRewriter.Purpose;
import vaultsnapshot.recovery.snapshot.mounts.Mount;
import vaultsnapshot.recovery.snapshot.products.MountStorageEntry;
import vaultsnapshot.recovery.snapshot.storage.EntryReader;

/**
 * Decides which of a snapshot's data is restored to another cluster: everything that the target
 * cluster supports and that is safe for the restore's purpose (a move, a test copy or an isolated
 * server). All other data is removed and listed in the report.
 *
 * <ul>
 *   <li>Every restore loses what the target can't run: mounts without a plugin, and namespaces in
 *       Vault Community.
 *   <li>A move with new keys also loses tokens.
 *   <li>Every {@linkplain #isCopy copy} also loses tokens, leases, static roles, and namespaces
 *       with their own unseal keys.
 *   <li>An {@linkplain #isIsolated isolated} copy also loses the plugin catalog, login MFA, and all
 *       mounts that could contact external systems.
 * </ul>
 */
record RestoreFilter(
    UnsealedSnapshot snapshot,
    Purpose purpose,
    Plugin.Catalog targetCatalog,
    EntryEdits edits,
    RewriteReport report,
    OrphanedQuotasAndLeases orphans) {
  private static final Pattern MOUNT_PREFIX =
      Pattern.compile("(namespaces/[^/]+/)?(sys/|(logical|auth)/[^/]+/)");

  private static final String LEASE_PREFIX = "expire/id/";
  private static final String CONTACTS_EXTERNAL_HEADING =
      "Mounts that aren't loaded, because they could contact external systems";

  private record KeptMount(String namespace, Mount mount) {}

  /** A namespace to filter, and whether the target reads a mount table only from a single entry. */
  private record MountScope(
      String path, String storagePrefix, boolean isSameProduct, boolean needsVaultFormat) {
    static MountScope root(UnsealedSnapshot targetSnapshot, boolean isSameProduct) {
      return new MountScope(
          "", "", isSameProduct, new MountTables(targetSnapshot, "").hasVaultFormat());
    }

    /** Child namespaces are only restored from OpenBao to OpenBao. */
    static MountScope child(String path, String storagePrefix) {
      return new MountScope(
          path, storagePrefix, /* isSameProduct= */ true, /* needsVaultFormat= */ false);
    }
  }

  /**
   * Adds the removals and conversions to {@code edits}. Each step needs the one before it: the
   * plugin catalog decides what is reported for a mount, and the mounts decide which entries stay.
   */
  void addEditsFor(UnsealedSnapshot targetSnapshot) throws IOException {
    ServerVersion targetVersion = ServerVersion.lastInstalled(targetSnapshot);
    boolean isSameProduct =
        targetVersion.isOpenBao() == ServerVersion.lastInstalled(snapshot).isOpenBao();
    Optional<ProductConversion> conversion =
        isSameProduct
            ? Optional.empty()
            : Optional.of(new ProductConversion(targetVersion, edits, report));

    if (isIsolated()) {
      removePluginCatalog();
    } else if (conversion.isPresent()) {
      conversion.get().convertCatalog(snapshot);
    }

    Map<String, KeptMount> kept = filterChildNamespaces(targetVersion);
    kept.putAll(filterMounts(MountScope.root(targetSnapshot, isSameProduct)));
    for (KeptMount keptMount : kept.values()) {
      conversion.ifPresent(converter ->
          converter.reportUnsupportedTuning(
              keptMount.mount(), keptMount.namespace() + keptMount.mount().path()));
    }

    filterEntries(kept, conversion);
  }

  /** Returns true for both a test copy and an isolated copy: the source keeps running. */
  private boolean isCopy() {
    return purpose == Purpose.TEST_COPY || isIsolated();
  }

  private boolean isIsolated() {
    return purpose == Purpose.ISOLATED_COPY;
  }

  private void removePluginCatalog() {
    edits.deleteKeyOrPrefix(SnapshotRewriter.PLUGIN_CATALOG_PREFIX);
    edits.deleteKeyOrPrefix("core/plugin-runtime-catalog/");
    if (!snapshot.coreKeysUnder(SnapshotRewriter.PLUGIN_CATALOG_PREFIX).isEmpty()) {
      report.addSkipped(CONTACTS_EXTERNAL_HEADING, "sys/plugins/");
    }
  }

  /** Returns the remaining mounts of the namespaces below the root, by storage prefix. */
  private Map<String, KeptMount> filterChildNamespaces(ServerVersion targetVersion)
      throws IOException {
    Map<String, KeptMount> kept = new HashMap<>();
    Set<String> keptPrefixes = new HashSet<>();
    for (Map.Entry<String, String> namespace :
        NamespaceReader.storagePrefixesByPath(snapshot).entrySet()) {
      String path = namespace.getKey();
      String storagePrefix = namespace.getValue();
      if (!targetVersion.isOpenBao()) {
        report.addSkipped("Namespaces, which Vault Community doesn't have", path);
        orphans.markNotRestored(path);
      } else if (!NamespaceReader.hasSeparateKeyring(snapshot, storagePrefix)) {
        keptPrefixes.add(storagePrefix);
        kept.putAll(filterMounts(MountScope.child(path, storagePrefix)));
      } else if (isCopy()) {
        // A copy must not get leases and static roles, and they can't be found without the
        // namespace's own unseal keys. So leave out the whole namespace.
        report.addSkipped("Namespaces with their own unseal keys", path);
        orphans.markNotRestored(path);
      } else {
        report.addManualStep(
            "After the restore, unseal these namespaces with their own keys", path);
        reportUnchangedTokensAndLeases(path);
      }
    }
    if (isCopy() || !targetVersion.isOpenBao()) {
      removeNamespacesExcept(keptPrefixes);
    }
    return kept;
  }

  /** Without a namespace's own unseal keys, its tokens and leases can't be changed. */
  private void reportUnchangedTokensAndLeases(String namespacePath) {
    if (purpose == Purpose.MOVE_WITH_NEW_KEYS) {
      report.addManualStep(
          "These namespaces move unchanged, with their own keys. Revoke their service tokens, and those of their child namespaces",
          namespacePath);
      report.addManualStep(
          "In these namespaces, each lease of a batch token crashes the active node when it expires. Revoke their leases with 'lease revoke -sync', and repeat that if it gets no response",
          namespacePath);
    }
  }

  /** Goes by storage keys, which also reveal the namespaces whose parent can't be decrypted. */
  private void removeNamespacesExcept(Set<String> keptPrefixes) {
    for (String key : snapshot.rawCoreEntries().keySet()) {
      String prefix = "namespaces/" + key.substring(key.lastIndexOf('/') + 1) + "/";
      if (key.contains(NamespaceReader.CHILD_TABLE_PREFIX) && !keptPrefixes.contains(prefix)) {
        edits.deleteKeyOrPrefix(key);
        edits.deleteKeyOrPrefix(prefix);
      }
    }
  }

  /** Removes the mounts that the target can't or must not run. Returns the rest by prefix. */
  private Map<String, KeptMount> filterMounts(MountScope scope) throws IOException {
    String prefix = scope.storagePrefix();
    MountTables tables = new MountTables(snapshot, prefix);
    List<Mount> mounts = tables.mounts();

    Map<String, KeptMount> kept = new HashMap<>();
    for (Mount mount : mounts) {
      // A server of the same product can run the source's internal mounts, such as sys/.
      boolean isBuiltIntoTarget = scope.isSameProduct() && !mount.isUserMountedOrToken();
      if (isBuiltIntoTarget || canRun(mount)) {
        kept.put(prefix + mount.storagePrefix(), new KeptMount(scope.path(), mount));
        reportRequirements(mount, scope.path() + mount.path());
      } else {
        removeMount(scope, mount);
      }
    }
    if (purpose != Purpose.MOVE) {
      removeTokens(prefix, mounts);
    }

    mounts.removeIf(mount -> !kept.containsKey(prefix + mount.storagePrefix()));
    new MountTableWriter(tables, edits).write(mounts, scope.needsVaultFormat());
    return kept;
  }

  private void reportRequirements(Mount kept, String path) throws IOException {
    if (!kept.isUserMountedOrToken()) {
      return;
    }
    boolean isConnectedEngine = !kept.isAuthMethod() && !kept.hasNoExternalDependency();
    if (purpose == Purpose.TEST_COPY && isConnectedEngine) {
      report.addManualStep(
          "These secrets engines still connect to the source cluster's databases or other external systems. Change their connection settings before you use them",
          path);
    }
    if (!kept.needsNoCatalogEntry()) {
      pluginRequirements().reportFor(Plugin.of(kept), path);
    }
  }

  private PluginRequirements pluginRequirements() {
    return new PluginRequirements(snapshot, targetCatalog, edits, report);
  }

  private void removeMount(MountScope scope, Mount mount) {
    String path = scope.path() + mount.path();
    edits.deleteKeyOrPrefix(scope.storagePrefix() + mount.storagePrefix());
    orphans.markNotRestored(path);
    edits.deleteKeyOrPrefix(scope.storagePrefix() + "sys/" + LEASE_PREFIX + mount.path());
    if (mount.isUserMountedOrToken()) {
      String reason =
          isIsolated() ? CONTACTS_EXTERNAL_HEADING : "Mounts that this cluster has no plugin for";
      report.addSkipped(reason, "%s (%s)".formatted(path, mount.type()));
    }
  }

  /**
   * Removes a namespace's tokens, which are stored in full and also work in the source cluster.
   * Their cubbyholes go too, because wrapped responses can contain further tokens.
   */
  private void removeTokens(String prefix, List<Mount> mounts) {
    List.of("id/", "accessor/", "parent/")
        .forEach(index -> edits.deleteKeyOrPrefix(prefix + "sys/token/" + index));
    mounts.stream()
        .filter(mount -> mount.baseType().equals("cubbyhole"))
        .forEach(mount -> edits.deleteKeyOrPrefix(prefix + mount.storagePrefix()));
    report.addSkipped(
        "The source cluster's tokens and their cubbyholes", "auth/token/, cubbyhole/");
  }

  private boolean canRun(Mount mount) {
    if (isIsolated()) {
      return mount.hasNoExternalDependency();
    }
    // The target can also run an external plugin that only the snapshot registers, because the
    // restore includes the plugin catalog.
    String registrationKey = SnapshotRewriter.PLUGIN_CATALOG_PREFIX + mount.pluginCatalogPath();
    return mount.needsNoCatalogEntry()
        || !targetCatalog.versions(mount.pluginCatalogPath()).isEmpty()
        || snapshot.rawCoreEntries().containsKey(registrationKey)
        || !snapshot.coreKeysUnder(registrationKey + "/").isEmpty();
  }

  private void filterEntries(Map<String, KeptMount> kept, Optional<ProductConversion> conversion)
      throws IOException {
    try (EntryReader reader = new EntryReader(snapshot.archive().open())) {
      while (reader.nextWithPrefix("")) {
        try {
          filterEntry(reader, kept, conversion);
        } catch (DamagedArchiveException damagedRecord) {
          // Leave the damaged record as it is. DecryptionScan separately decides whether a snapshot
          // with this damage may be restored.
        }
      }
    }
  }

  private void filterEntry(
      EntryReader reader, Map<String, KeptMount> kept, Optional<ProductConversion> conversion)
      throws IOException {
    String key = reader.key();
    orphans.removeIfOrphanedQuota(reader);
    if (!isCopy()) {
      orphans.reportIfOrphanedLease(key);
    }
    Matcher mountPrefix = MOUNT_PREFIX.matcher(key);
    KeptMount owner = mountPrefix.lookingAt() ? kept.get(mountPrefix.group()) : null;
    if (owner == null) {
      conversion.ifPresent(converter -> converter.convertOutsideMounts(key));
      return;
    }
    MountStorageEntry entry =
        new MountStorageEntry(
            owner.mount(),
            owner.namespace() + owner.mount().path(),
            mountPrefix.group(),
            key.substring(mountPrefix.end()),
            () -> snapshot.keyring().decrypt(key, reader.value()));
    if (entry.hasTypeAndPrefix("database", "config/")) {
      JsonObject connection = entry.json();
      String name = Json.text(connection, "plugin_name").orElse("");
      String version = Json.text(connection, "plugin_version").orElse("");
      Plugin plugin = new Plugin("database/" + name, version);
      pluginRequirements().reportFor(plugin, entry.toApiPath("config/"));
    }
    if (isCopy()) {
      removeIfUnsafeInCopy(owner.namespace(), entry);
    }
    if (conversion.isPresent()) {
      conversion.get().convert(entry);
    }
  }

  /**
   * Removes the entry if it is a lease, a static role or a write-ahead log entry. With those, a
   * copy would delete the source cluster's database and cloud users, or change their passwords. An
   * isolated copy also loses its login MFA, which can contact external systems.
   */
  private void removeIfUnsafeInCopy(String namespace, MountStorageEntry entry) {
    if (entry.hasTypeAndPrefix("system", LEASE_PREFIX)) {
      edits.deleteKeyOrPrefix(entry.storagePrefix() + "expire/");
      // Report only the start of the lease's path, because the rest differs for each user or role.
      String issuer =
          entry.relativeKey().replaceFirst(LEASE_PREFIX + "((auth/)?([^/]+/){1,2}).*", "$1");
      report.addSkipped("Leases and expiring tokens that were issued by", namespace + issuer);
    } else if (entry.mount().isStaticRoleOrWal(entry.relativeKey())) {
      edits.deleteKeyOrPrefix(entry.storageKey());
      if (entry.relativeKey().startsWith("static-role")) {
        report.addSkipped(
            "Static roles, which would rotate passwords that the source cluster uses",
            entry.mountPath() + "static-roles/");
      }
    } else if (isIsolated() && entry.hasTypeAndPrefix("system", "login-mfa/")) {
      edits.deleteKeyOrPrefix(entry.storageKey());
      report.addSkipped(CONTACTS_EXTERNAL_HEADING, namespace + "identity/mfa/");
    }
  }
}
