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
import vaultsnapshot.recovery.snapshot.Namespace;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.ServerVersion;
import vaultsnapshot.recovery.snapshot.edit.SnapshotRewriter.Purpose;
import vaultsnapshot.recovery.snapshot.mounts.Mount;
import vaultsnapshot.recovery.snapshot.products.MountEntry;
import vaultsnapshot.recovery.snapshot.storage.EntryReader;

/**
 * Decides which of a snapshot's data is restored to another cluster: everything that the target
 * cluster supports and that is safe for the restore's purpose (a move, a test copy or an isolated
 * server). All other data is removed and listed in the report.
 */
record DataFilter(
    OpenSnapshot snapshot,
    Purpose purpose,
    Plugin.Catalog plugins,
    ChangedEntries changes,
    RewriteReport report,
    OrphanedQuotasAndLeases orphans) {
  private static final Pattern MOUNT_PREFIX =
      Pattern.compile("(namespaces/[^/]+/)?(sys/|(logical|auth)/[^/]+/)");

  private static final String LEASES = "expire/id/";
  private static final String CONTACTS_EXTERNAL_HEADING =
      "Mounts that aren't loaded, because they could contact external systems";

  private record KeptMount(String namespace, Mount mount) {}

  void applyFor(OpenSnapshot target) throws IOException {
    ServerVersion server = ServerVersion.of(target);
    boolean sameProduct = server.isOpenBao() == ServerVersion.of(snapshot).isOpenBao();
    Optional<ProductConversion> conversion =
        sameProduct
            ? Optional.empty()
            : Optional.of(new ProductConversion(server, changes, report));
    if (purpose == Purpose.ISOLATED) {
      changes.remove(SnapshotRewriter.PLUGIN_CATALOG);
      changes.remove("core/plugin-runtime-catalog/");
      if (!snapshot.coreKeysUnder(SnapshotRewriter.PLUGIN_CATALOG).isEmpty()) {
        report.addLeftOut(CONTACTS_EXTERNAL_HEADING, "sys/plugins/");
      }
    } else if (conversion.isPresent()) {
      conversion.get().convertCatalog(snapshot);
    }
    if (purpose != Purpose.MOVE) {
      report.addLeftOut(
          "The source cluster's tokens and their cubbyholes", "auth/token/, cubbyhole/");
    }
    Map<String, KeptMount> kept = filterNamespaces(server);
    kept.putAll(filterMounts("", "", new MountTables(target, "").areSingleEntries(), sameProduct));
    for (KeptMount each : kept.values()) {
      conversion.ifPresent(products ->
          products.reportUnsupportedTuning(each.mount(), each.namespace() + each.mount().path()));
    }
    filterEntries(kept, conversion);
  }

  private Map<String, KeptMount> filterNamespaces(ServerVersion server) throws IOException {
    Map<String, KeptMount> kept = new HashMap<>();
    Set<String> keptPrefixes = new HashSet<>();
    for (Map.Entry<String, String> namespace :
        Namespace.storagePrefixesByPath(snapshot).entrySet()) {
      String path = namespace.getKey();
      if (!server.isOpenBao()) {
        report.addLeftOut("Namespaces, which Vault Community doesn't have", path);
        orphans.addLeftOut(path);
      } else if (!Namespace.hasSeparateKeyring(snapshot, namespace.getValue())) {
        keptPrefixes.add(namespace.getValue());
        kept.putAll(filterMounts(path, namespace.getValue(), false, true));
      } else if (purpose == Purpose.MOVE) {
        report.addManualStep(
            "After the restore, unseal these namespaces with their own keys", path);
      } else {
        // A copy must not get leases and static roles, and they can't be found without the
        // namespace's own unseal keys. So leave out the whole namespace.
        report.addLeftOut("Namespaces with their own unseal keys", path);
        orphans.addLeftOut(path);
      }
    }
    if (server.isOpenBao() && purpose == Purpose.MOVE) {
      return kept;
    }
    // Remove every namespace that isn't kept. Find the namespaces by their storage keys, which also
    // reveal those whose parent namespace can't be decrypted.
    for (String key : snapshot.coreEntries().keySet()) {
      String prefix = "namespaces/" + key.substring(key.lastIndexOf('/') + 1) + "/";
      if (key.contains(Namespace.CHILD_RECORDS_PREFIX) && !keptPrefixes.contains(prefix)) {
        changes.remove(key);
        changes.remove(prefix);
      }
    }
    return kept;
  }

  /**
   * Removes the mounts of one namespace that the target cluster can't or must not run, and returns
   * the remaining mounts by storage prefix.
   */
  private Map<String, KeptMount> filterMounts(
      String namespace, String prefix, boolean vaultsForm, boolean sameProduct) throws IOException {
    Map<String, KeptMount> kept = new HashMap<>();
    MountTables tables = new MountTables(snapshot, prefix);
    List<Mount> mounts = tables.mounts();
    for (Mount mount : mounts) {
      String name = "%s%s (%s)".formatted(namespace, mount.path(), mount.type());
      if ((sameProduct && !mount.isUserMounted()) || canRun(mount)) {
        kept.put(prefix + mount.storagePrefix(), new KeptMount(namespace, mount));
        if (purpose == Purpose.COPY
            && !mount.isAuthMethod()
            && mount.isUserMounted()
            && !mount.isSelfContained()) {
          report.addManualStep(
              "These secrets engines still connect to the source cluster's databases or other external systems. Change their connection settings before you use them",
              namespace + mount.path());
        }
        if (mount.isUserMounted() && !mount.needsNoCatalogEntry()) {
          checkPlugin(Plugin.of(mount), namespace + mount.path());
        }
        continue;
      }
      changes.remove(prefix + mount.storagePrefix());
      orphans.addLeftOut(namespace + mount.path());
      changes.remove(prefix + "sys/" + LEASES + mount.path());
      if (mount.isUserMounted()) {
        report.addLeftOut(
            purpose == Purpose.ISOLATED
                ? CONTACTS_EXTERNAL_HEADING
                : "Mounts that this cluster has no plugin for",
            name);
      }
    }
    if (purpose != Purpose.MOVE) {
      removeTokens(prefix, mounts);
    }
    mounts.removeIf(mount -> !kept.containsKey(prefix + mount.storagePrefix()));
    new MountTableWriter(tables, changes).write(mounts, vaultsForm);
    return kept;
  }

  /**
   * Removes a namespace's tokens, which are stored in full and also work in the source cluster.
   * Their cubbyholes go too, because wrapped responses can contain further tokens.
   */
  private void removeTokens(String prefix, List<Mount> mounts) {
    List.of("id/", "accessor/", "parent/")
        .forEach(index -> changes.remove(prefix + "sys/token/" + index));
    mounts.stream()
        .filter(mount -> mount.typeWithoutNsPrefix().equals("cubbyhole"))
        .forEach(mount -> changes.remove(prefix + mount.storagePrefix()));
  }

  private boolean canRun(Mount mount) {
    if (purpose == Purpose.ISOLATED) {
      return mount.isSelfContained();
    }
    // The target can also run an external plugin that only the snapshot registers, because the
    // restore includes the plugin catalog.
    String registration = SnapshotRewriter.PLUGIN_CATALOG + mount.plugin();
    return mount.needsNoCatalogEntry()
        || !plugins.versions(mount.plugin()).isEmpty()
        || snapshot.coreEntries().containsKey(registration)
        || !snapshot.coreKeysUnder(registration + "/").isEmpty();
  }

  /**
   * Returns the plugin in the version that the snapshot's catalog pins. If there is no pin, or the
   * pin isn't restored, returns the plugin unchanged.
   */
  private Plugin withPinnedVersion(Plugin plugin) throws IOException {
    String pin = Plugin.PINS + plugin.name();
    if (changes.isRemovedOrReplaced(pin)) {
      return plugin;
    }
    return snapshot
        .coreJson(pin)
        .flatMap(entry -> Json.text(entry, "version"))
        .map(version -> new Plugin(plugin.name(), version))
        .orElse(plugin);
  }

  private void checkPlugin(Plugin mounted, String path) throws IOException {
    Plugin plugin = withPinnedVersion(mounted);
    Optional<String> file =
        snapshot
            .coreJson(plugin.registration())
            .flatMap(entry -> Json.printableText(entry, "command"));
    if (file.isPresent() && plugins.has(plugin)) {
      report.addExternalRequirement(
          "Each node needs the binary of the registered plugin %s, used by"
              .formatted(plugin.title()),
          path);
    } else if (file.isPresent() && !changes.isRemovedOrReplaced(plugin.registration())) {
      report.addManualStep(
          "Install the plugin %s on each node with the file name %s. It is used by"
              .formatted(plugin.title(), file.get()),
          path);
    } else if (!plugins.has(plugin)) {
      report.addManualStep(
          "Install the plugin %s on each node and register it. It is used by"
              .formatted(plugin.title()),
          path);
    }
  }

  private void filterEntries(Map<String, KeptMount> kept, Optional<ProductConversion> conversion)
      throws IOException {
    try (EntryReader reader = new EntryReader(snapshot.archive().open())) {
      while (reader.next("")) {
        try {
          filterEntry(reader, kept, conversion);
        } catch (DamagedArchiveException damaged) {
          // Leave the damaged record as it is. RecordCheck separately decides whether a snapshot
          // with this damage may be restored.
        }
      }
    }
  }

  private void filterEntry(
      EntryReader reader, Map<String, KeptMount> kept, Optional<ProductConversion> conversion)
      throws IOException {
    String key = reader.key();
    orphans.filterRateLimit(reader);
    if (purpose == Purpose.MOVE) {
      orphans.reportIfOrphanedLease(key);
    }
    Matcher folder = MOUNT_PREFIX.matcher(key);
    KeptMount owner = folder.lookingAt() ? kept.get(folder.group()) : null;
    if (owner == null) {
      conversion.ifPresent(products -> products.convertOther(key));
      return;
    }
    MountEntry entry =
        new MountEntry(
            owner.mount(),
            owner.namespace() + owner.mount().path(),
            folder.group(),
            key.substring(folder.end()),
            () -> snapshot.keyring().decrypt(key, reader.value()));
    if (entry.is("database", "config/")) {
      JsonObject connection = entry.json();
      checkPlugin(
          new Plugin(
              "database/" + Json.text(connection, "plugin_name").orElse(""),
              Json.text(connection, "plugin_version").orElse("")),
          entry.pathIn("config/"));
    }
    if (purpose != Purpose.MOVE) {
      filterUnlessMove(owner.namespace(), entry);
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
  private void filterUnlessMove(String namespace, MountEntry entry) {
    if (entry.is("system", LEASES)) {
      changes.remove(entry.storagePrefix() + "expire/");
      // Report only the first segments of the lease's path, because the rest differs for each user
      // or role.
      String issuer = entry.name().replaceFirst(LEASES + "((auth/)?([^/]+/){1,2}).*", "$1");
      report.addLeftOut("Leases and expiring tokens that were issued by", namespace + issuer);
    } else if (entry.mount().triggersExternalChanges(entry.name())) {
      changes.remove(entry.key());
      if (entry.name().startsWith("static-role")) {
        report.addLeftOut(
            "Static roles, which would rotate passwords that the source cluster uses",
            entry.mountPath() + "static-roles/");
      }
    } else if (purpose == Purpose.ISOLATED && entry.is("system", "login-mfa/")) {
      changes.remove(entry.key());
      report.addLeftOut(CONTACTS_EXTERNAL_HEADING, namespace + "identity/mfa/");
    }
  }
}
