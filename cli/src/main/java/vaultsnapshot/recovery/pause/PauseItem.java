package vaultsnapshot.recovery.pause;

import com.google.gson.JsonObject;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.core.config.Secret;
import vaultsnapshot.core.errors.Failures;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.recovery.cluster.UrlPaths;
import vaultsnapshot.recovery.compare.RecordComparison;
import vaultsnapshot.recovery.snapshot.edit.RecordChange;
import vaultsnapshot.recovery.snapshot.items.IdentityChange;
import vaultsnapshot.recovery.snapshot.items.StalePasswords;
import vaultsnapshot.recovery.snapshot.items.StoredItem;
import vaultsnapshot.recovery.snapshot.mounts.Mount;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;
import vaultsnapshot.vault.LogicalApi;

/**
 * An item whose storage records are recovered during the pause.
 *
 * @param path the item's Vault path, including its namespace
 * @param mount the item's mount in the running cluster
 * @param relativeKey the storage key of the item's main record, relative to the mount, or empty for
 *     an entity or group
 * @param loginName the username or role ID that Vault may have locked out after failed logins, if
 *     the item has one
 * @param hasOldCredentials whether the item gets the snapshot's credentials instead of keeping the
 *     current ones. A database or directory may no longer accept them
 * @param identityChanges the change to this entity or group, or empty for other items
 */
public record PauseItem(
    String path,
    NamespacedMount mount,
    String relativeKey,
    Optional<Secret> loginName,
    boolean hasOldCredentials,
    List<RecordChange> recordChanges,
    List<IdentityChange> identityChanges) {

  /**
   * Marks a static role's record if it gets its old password. {@link #finishRecovery} then rotates
   * the password, which clears the mark, so a mark that remains shows a missed rotation.
   */
  public static PauseItem of(
      String path, NamespacedMount mount, StoredItem item, RecordComparison comparison) {
    List<RecordChange> changes = comparison.recordChanges(path, mount.uuid());
    boolean hasStalePassword =
        comparison.revertsCredentials()
            && StalePasswords.supportsRotateRole(mount.tableEntry())
            && item.parsedKey().relativeKey().startsWith(StalePasswords.STATIC_ROLE_PREFIX);
    return new PauseItem(
        path,
        mount,
        item.parsedKey().relativeKey(),
        comparison.userLockoutName(mount.tableEntry()),
        comparison.revertsCredentials(),
        hasStalePassword
            ? changes.stream().map(PauseItem::withStalePasswordMark).toList()
            : changes,
        List.of());
  }

  private static RecordChange withStalePasswordMark(RecordChange role) {
    return new RecordChange(
        role.itemPath(),
        role.mountUuid(),
        role.key(),
        role.before(),
        role.after().map(StalePasswords::withRotationMark));
  }

  boolean isPolicy() {
    return mount.tableEntry().baseType().equals("system") && relativeKey.startsWith("policy/");
  }

  boolean isLdapLibrary() {
    return StalePasswords.supportsLibraries(mount.tableEntry())
        && relativeKey.startsWith(StalePasswords.LIBRARY_PREFIX);
  }

  /**
   * Returns whether OpenBao standbys keep a stale copy of this item until they restart. They cache
   * everything but roles, users and TOTP keys ({@code key/}). An API write after the pause
   * refreshes policies, entities and groups, but can't do so for an entity or group that was
   * removed.
   */
  public boolean isStaleOnStandbys() {
    if (!identityChanges.isEmpty()) {
      return identityChanges.stream().anyMatch(change -> change.after().isEmpty());
    }
    return mount.tableEntry().isUserMountedOrToken()
        ? !relativeKey.matches("(?s)(roles?|static-role|user|key)/.*")
        : !isPolicy();
  }

  public boolean needsUnlockOrRotation() {
    return loginName.isPresent() || needsRotation();
  }

  private boolean needsRotation() {
    return hasOldCredentials && relativeKey.startsWith("static-role/");
  }

  /**
   * Makes the item usable after the restore. Depending on the item, this clears a lockout, rotates
   * passwords, rebuilds CRLs or tests a database connection. Returns a message with a remedy for
   * each failure.
   */
  public List<String> finishRecovery(LogicalApi api) throws InterruptedException {
    Mount entry = mount.tableEntry();
    String itemName = relativeKey.substring(relativeKey.indexOf('/') + 1);
    if (loginName.isPresent()) {
      return clearLockout(api, entry).stream().toList();
    }
    if (isLdapLibrary()) {
      return LdapCheckIn.run(api, entry.path(), itemName).stream().toList();
    }
    if (needsRotation()) {
      return MountRepair.rotatePassword(api, entry.path(), itemName).stream().toList();
    }
    if (entry.type().equals("pki") && relativeKey.startsWith("config/issuer/")) {
      return MountRepair.rebuildCrls(api, entry.path()).stream().toList();
    }
    return hasOldCredentials && entry.type().equals("database") && relativeKey.startsWith("config/")
        ? MountRepair.testConnection(api, entry.path(), itemName).stream().toList()
        : List.of();
  }

  /**
   * Clears the login lockout of this user or role. If that fails, it returns a message that says
   * what to do manually, because a second run couldn't tell this lockout from a legitimate one.
   */
  public Optional<String> clearLockout(LogicalApi api, Mount entry) throws InterruptedException {
    String endpoint = "sys/locked-users/%s/unlock/".formatted(mount.accessor());
    try {
      // Vault 1.12 and earlier have no lockouts, so this endpoint is missing and there is nothing
      // to unlock.
      Optional<JsonObject> lockedUsers =
          loginName.isPresent() ? api.read("sys/locked-users") : Optional.empty();
      if (lockedUsers.isPresent()
          && !UrlPaths.worksInVaultCli(endpoint + loginName.get().value())) {
        boolean mountHasLockouts = lockedUsers.get().toString().contains(mount.accessor());
        return mountHasLockouts
            ? Optional.of(
                "%s was recovered, but may be locked out after failed logins. Vault can't unlock a name or role ID that doesn't fit in a URL, so wait until the lockout ends."
                    .formatted(path))
            : Optional.empty();
      }
      if (lockedUsers.isPresent()) {
        // Passing the name as secret data redacts it from error messages.
        JsonObject body = Json.of("login", loginName.get().value());
        api.writeRedacting(endpoint + loginName.get().value(), body, /* secretPart= */ body);
      }
      return Optional.empty();
    } catch (VaultException failure) {
      // A role ID is a credential, so the suggested command looks it up instead of containing it.
      String arguments =
          relativeKey.startsWith("user/")
              ? api.vaultCliArguments(endpoint + relativeKey.substring("user/".length()))
              : "%s\"$(vault read -field=role_id %s)\""
                  .formatted(
                      api.vaultCliArguments(endpoint),
                      api.vaultCliArguments(entry.path() + relativeKey + "/role-id"));
      return Optional.of(
          "%s was recovered, but its login lockout couldn't be cleared: %s If failed logins have locked it out, run: vault write -force %s"
              .formatted(path, Failures.messageAsSentence(failure), arguments));
    }
  }
}
