package vaultsnapshot.recovery.restore.consequences;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import vaultsnapshot.recovery.restore.consequences.ExternallyUsedSecrets.CryptoKey;
import vaultsnapshot.recovery.restore.consequences.ExternallyUsedSecrets.Password;

/**
 * The cryptographic keys and passwords that a restore reverts, although existing ciphertexts and
 * external systems still depend on the current ones. Each list is sorted by path.
 *
 * @param revertedPasswords the paths of the items whose password is reverted to an older one
 * @param overdueRoles the paths of the static roles whose password Vault rotates right after the
 *     restore, because the rotation is overdue in the snapshot
 */
public record RevertedCredentials(
    List<LostKey> lostKeys, List<String> revertedPasswords, List<String> overdueRoles) {
  /** Whether a key that the restore removes can be recovered safely from the pre-restore backup. */
  public enum Recoverability {
    /** Recovering the key removes nothing that the restore brought back. */
    SAFE,
    /** Recovering the key is safe once its namespace, which the snapshot lacks, is created. */
    NEEDS_NAMESPACE,
    /** The key was trimmed or recreated, so recovering it would replace the snapshot's versions. */
    REPLACES_VERSIONS
  }

  /**
   * A cryptographic key, or some versions of a transit key, that the running cluster has and the
   * snapshot lacks.
   *
   * @param versions the versions that the restore removes; empty if the whole key disappears
   * @param pathToRecover the key's path, or its mount's path if the mount disappears too
   * @param missingNamespaces the key's namespace and its parents, if the snapshot lacks them
   */
  public record LostKey(
      String path,
      List<Long> versions,
      String pathToRecover,
      List<String> missingNamespaces,
      Recoverability recoverability) {}

  static RevertedCredentials fromSnapshotAlone(ExternallyUsedSecrets snapshot, Instant now) {
    return new RevertedCredentials(List.of(), List.of(), overdueRoles(snapshot, now));
  }

  static RevertedCredentials between(
      ExternallyUsedSecrets snapshot, ExternallyUsedSecrets current, Instant now) {
    List<LostKey> keys = new ArrayList<>();
    current.keys().forEach((id, key) -> findLostKey(id, key, snapshot).ifPresent(keys::add));
    keys.sort(Comparator.comparing(LostKey::path));
    List<String> passwords = new ArrayList<>();
    for (Map.Entry<String, Password> entry : current.passwords().entrySet()) {
      Password old = snapshot.passwords().get(entry.getKey());
      // Leave out a role whose rotation is overdue, because it gets a new password anyway.
      if (old != null
          && !old.isRotationOverdue(now)
          && revertsToOlderPassword(old, entry.getValue())) {
        passwords.add(entry.getValue().path());
      }
    }
    return new RevertedCredentials(
        keys, passwords.stream().sorted().distinct().toList(), overdueRoles(snapshot, now));
  }

  private static Optional<LostKey> findLostKey(
      String id, CryptoKey key, ExternallyUsedSecrets snapshot) {
    CryptoKey old = snapshot.keys().get(id);

    if (old == null) {
      boolean snapshotHasMount =
          snapshot.mountPrefixes().contains(key.parsedKey().mountStoragePrefix());
      List<String> missing = missingNamespaces(key.parsedKey().namespace(), snapshot);
      return Optional.of(
          new LostKey(
              key.path(),
              List.of(),
              snapshotHasMount ? key.path() : key.parsedKey().mountPath(),
              missing,
              missing.isEmpty() ? Recoverability.SAFE : Recoverability.NEEDS_NAMESPACE));
    }
    List<Long> versions =
        key.versions().keySet().stream()
            .filter(version -> !hasSameVersion(old, key, version))
            .toList();
    if (versions.isEmpty()) {
      return Optional.empty();
    }
    // Other keys, such as a CA's, have no versions to lose, and are recovered as a whole.
    if (!key.parsedKey().isTransitKey()) {
      return Optional.of(
          new LostKey(key.path(), List.of(), key.path(), List.of(), Recoverability.SAFE));
    }
    boolean replacesVersions =
        key.oldestVersion() > old.oldestVersion()
            || versions.stream().anyMatch(old.versions()::containsKey);
    Recoverability recoverability =
        replacesVersions ? Recoverability.REPLACES_VERSIONS : Recoverability.SAFE;
    return Optional.of(new LostKey(key.path(), versions, key.path(), List.of(), recoverability));
  }

  private static List<String> missingNamespaces(String namespace, ExternallyUsedSecrets snapshot) {
    List<String> missing = new ArrayList<>();
    // The path ends with a slash, so this adds the namespace itself after its parents.
    for (int end = namespace.indexOf('/'); end > 0; end = namespace.indexOf('/', end + 1)) {
      missing.add(namespace.substring(0, end));
    }
    missing.removeAll(snapshot.namespaces());
    return missing;
  }

  /**
   * Returns whether the snapshot's copy of a key has this version. One below the lowest listed
   * version ({@code min_decryption_version}) is assumed to match, because it is stored only in the
   * transit key's archive, which isn't read.
   */
  private static boolean hasSameVersion(CryptoKey old, CryptoKey key, long version) {
    String fingerprint = old.versions().get(version);
    return fingerprint == null
        ? old.versions().higherKey(version) != null
        : fingerprint.equals(key.versions().get(version));
  }

  /** When rolling back an earlier restore, the snapshot has the newer password instead. */
  private static boolean revertsToOlderPassword(Password old, Password current) {
    boolean isSnapshotNewer =
        old.rotatedAt()
            .flatMap(oldRotation -> current.rotatedAt().map(oldRotation::isAfter))
            .orElse(false);
    return !old.hash().equals(current.hash()) && !isSnapshotNewer;
  }

  private static List<String> overdueRoles(ExternallyUsedSecrets snapshot, Instant now) {
    return snapshot.passwords().values().stream()
        .filter(password -> password.isRotationOverdue(now))
        .map(Password::path)
        .sorted()
        .toList();
  }

  /** Returns whether keys or passwords must be recovered from the pre-restore backup afterwards. */
  public boolean needsRepair() {
    return !lostKeys.isEmpty() || !revertedPasswords.isEmpty();
  }

  public List<LostKey> lostKeys(Recoverability recoverability) {
    return lostKeys.stream().filter(key -> key.recoverability() == recoverability).toList();
  }

  /** Returns what one {@code recover} can copy from the pre-restore backup without any loss. */
  public List<String> pathsToRecover() {
    return Stream.concat(
            lostKeys(Recoverability.SAFE).stream().map(LostKey::pathToRecover),
            revertedPasswords.stream())
        .distinct()
        .toList();
  }
}
