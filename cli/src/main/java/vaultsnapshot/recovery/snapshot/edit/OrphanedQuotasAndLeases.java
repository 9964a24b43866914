package vaultsnapshot.recovery.snapshot.edit;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.NamespaceReader;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.items.ParkedPath;
import vaultsnapshot.recovery.snapshot.items.Quotas;
import vaultsnapshot.recovery.snapshot.storage.EntryReader;

/** Removes the quotas, and reports the leases, of mounts and namespaces that aren't restored. */
final class OrphanedQuotasAndLeases {
  private static final String RATE_LIMIT_PREFIX = "sys/quotas/rate-limit/";
  private static final String LEASE_PREFIX = "sys/expire/id/";

  private final UnsealedSnapshot snapshot;
  private final EntryEdits edits;
  private final RewriteReport report;
  private final Set<String> leftOutPaths = new HashSet<>();

  private final Map<String, String> namespacesByPrefix;

  OrphanedQuotasAndLeases(UnsealedSnapshot snapshot, EntryEdits edits, RewriteReport report)
      throws IOException {
    this.snapshot = snapshot;
    this.edits = edits;
    this.report = report;
    namespacesByPrefix =
        NamespaceReader.storagePrefixesByPath(snapshot).entrySet().stream()
            .collect(Collectors.toMap(Map.Entry::getValue, Map.Entry::getKey));
  }

  /** Marks a path such as {@code team/auth/ldap/} as not restored, for the checks below. */
  void markNotRestored(String path) {
    leftOutPaths.add(path);
  }

  /** The server would keep an orphaned rate limit quota, but reject every update to it. */
  void removeIfOrphanedQuota(EntryReader entry) throws IOException {
    String key = entry.key();
    if (key.startsWith(RATE_LIMIT_PREFIX)) {
      JsonObject quota = snapshot.decryptJson(key, entry.value());
      String path =
          Json.text(quota, "namespace_path").orElse("") + Json.text(quota, "mount_path").orElse("");
      // A parked quota couldn't return to its mount, so its pause could never be ended.
      Optional<ParkedPath> parked = ParkedPath.parse(Quotas.targetPathOf(quota));
      if (isLeftOut(parked.map(each -> each.originalPath() + "/").orElse(path))) {
        edits.deleteKeyOrPrefix(key);
        report.addSkipped("Rate limit quotas of mounts and namespaces that aren't restored", key);
      }
    }
  }

  /**
   * After a move, no cluster will revoke a lease whose mount isn't restored. Token leases are
   * skipped, because their tokens are removed with them.
   */
  void reportIfOrphanedLease(String key) {
    // For example, namespaces/ID/sys/expire/id/database/creds/app/LEASE.
    int start = key.indexOf(LEASE_PREFIX);
    if (start < 0 || key.startsWith("auth/", start + LEASE_PREFIX.length())) {
      return;
    }
    String namespace = start == 0 ? "" : namespacesByPrefix.get(key.substring(0, start));
    String issuingPath =
        namespace + key.substring(start + LEASE_PREFIX.length(), key.lastIndexOf('/') + 1);
    if (namespace != null && isLeftOut(issuingPath)) {
      report.addManualStep(
          "These leases will never be revoked, because their mounts aren't restored. Delete the leased database or cloud users yourself",
          issuingPath);
    }
  }

  private boolean isLeftOut(String path) {
    return leftOutPaths.stream().anyMatch(path::startsWith);
  }
}
