package vaultsnapshot.recovery.write.api;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.regex.Pattern;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.merge.ItemRef;
import vaultsnapshot.recovery.snapshot.NamespaceReader;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.items.FieldRules;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/**
 * Checks a snapshot's PKI engines for private keys that have no CA certificate yet, and for CAs
 * that have been revoked since the snapshot. The checks apply both to API writes and to pauses.
 */
public final class PkiIssuerChecks {
  private static final Pattern ISSUER_RECORD_PATTERN = Pattern.compile("config/issuer/.+");
  private static final Pattern KEY_RECORD_PATTERN = Pattern.compile("config/key/.+");

  private PkiIssuerChecks() {}

  /** Returns whether a private key with this name (or ID, if unnamed) exists without an issuer. */
  public static boolean hasKeyWithoutIssuer(
      SnapshotMounts snapshot, NamespacedMount engine, String name) throws IOException {
    NamespaceReader namespace = snapshot.namespaceReaderOf(engine);
    Set<String> usedKeyIds = new HashSet<>();
    for (JsonObject issuer :
        namespace.readJsonRecords(engine.tableEntry(), ISSUER_RECORD_PATTERN).values()) {
      usedKeyIds.add(text(issuer, "key_id"));
    }
    return namespace.readJsonRecords(engine.tableEntry(), KEY_RECORD_PATTERN).values().stream()
        .anyMatch(key -> nameOrId(key).equals(name) && !usedKeyIds.contains(text(key, "id")));
  }

  /**
   * Finds the wanted CAs of a snapshot that their parent CA has revoked since then.
   *
   * @return for each revoked CA, the current path of the PKI engine that revoked it
   */
  public static Map<ItemRef, String> findRevoked(
      SnapshotMounts snapshot,
      Collection<NamespacedMount> mountsToSearch,
      BiPredicate<NamespacedMount, ItemRef> isWanted,
      LiveMounts liveMounts)
      throws IOException, InterruptedException {
    Map<String, ItemRef> issuersBySerial = new HashMap<>();
    for (NamespacedMount engine : pkiEngines(mountsToSearch)) {
      snapshot
          .namespaceReaderOf(engine)
          .readJsonRecords(engine.tableEntry(), ISSUER_RECORD_PATTERN)
          .forEach((name, issuer) -> {
            FullPath path = engine.path().append("issuer/" + nameOrId(issuer));
            ItemRef item = ItemRef.of(snapshot.storagePrefixOf(engine) + name, path);
            if (isWanted.test(engine, item)) {
              issuersBySerial.put(text(issuer, "serial_number").replace(':', '-'), item);
            }
          });
    }
    // Look for each CA's parent among all PKI engines. The engine that signed a certificate keeps a
    // copy of it under certs/.
    List<NamespacedMount> signers = pkiEngines(snapshot.all());
    Set<String> storageKeys = new HashSet<>();
    for (NamespacedMount signer : signers) {
      String prefix = snapshot.storagePrefixOf(signer);
      for (String serial : issuersBySerial.keySet()) {
        storageKeys.add(prefix + "certs/" + serial);
        storageKeys.add(prefix + "revoked/" + serial);
      }
    }
    Set<String> existingKeys = snapshot.snapshot().readRecords(storageKeys).keySet();
    Map<ItemRef, String> revokerPaths = new HashMap<>();
    for (NamespacedMount signer : signers) {
      String prefix = snapshot.storagePrefixOf(signer);
      for (Map.Entry<String, ItemRef> issuer : issuersBySerial.entrySet()) {
        if (existingKeys.contains(prefix + "certs/" + issuer.getKey())
            && !existingKeys.contains(prefix + "revoked/" + issuer.getKey())) {
          Optional<MountClient> liveSigner = liveMounts.findByUuid(signer);
          if (liveSigner.isPresent() && hasRevoked(liveSigner.get(), issuer.getKey())) {
            revokerPaths.put(issuer.getValue(), liveSigner.get().fullPath());
          }
        }
      }
    }
    return revokerPaths;
  }

  private static List<NamespacedMount> pkiEngines(Collection<NamespacedMount> engines) {
    return engines.stream().filter(engine -> engine.tableEntry().type().equals("pki")).toList();
  }

  private static boolean hasRevoked(MountClient engine, String serial)
      throws IOException, InterruptedException {
    JsonObject certificate = engine.api().readOrEmpty(engine.path() + "cert/" + serial);
    return FieldRules.isNonZero(certificate.get("revocation_time"));
  }

  private static String nameOrId(JsonObject record) {
    return text(record, "name").isEmpty() ? text(record, "id") : text(record, "name");
  }

  private static String text(JsonObject record, String field) {
    return Json.text(record, field).orElse("");
  }
}
