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
import vaultsnapshot.vault.DataApi;

/**
 * An item whose storage records are recovered during the pause.
 *
 * @param path the item's Vault path, including its namespace
 * @param mount the item's mount in the running cluster
 * @param name the storage key of the item's main record, relative to the mount, or empty for an
 *     entity or group
 * @param login the username or role ID that Vault may have locked out after failed logins, if the
 *     item has one
 * @param hasOldCredentials whether the item gets the snapshot's credentials instead of keeping the
 *     current ones. A database or directory may no longer accept them
 * @param identities the change to this entity or group, or empty for other items
 */
public record PauseItem(
    String path,
    NamespacedMount mount,
    String name,
    Optional<Secret> login,
    boolean hasOldCredentials,
    List<RecordChange> records,
    List<IdentityChange> identities) {

  /**
   * Creates an item from the comparison of its storage records in the snapshot and in the cluster.
   * A static role that gets its old password is marked as needing a rotation.
   */
  public static PauseItem of(
      String path, NamespacedMount mount, StoredItem item, RecordComparison records) {
    List<RecordChange> changes = records.changes(path, mount.uuid());
    boolean hasStalePassword =
        records.revertsCredentials()
            && StalePasswords.hasStaticRoles(mount.entry())
            && item.parsedKey().relativeKey().startsWith(StalePasswords.STATIC_ROLES);
    return new PauseItem(
        path,
        mount,
        item.parsedKey().relativeKey(),
        records.lockoutName(mount.entry()),
        records.revertsCredentials(),
        hasStalePassword ? changes.stream().map(PauseItem::markStale).toList() : changes,
        List.of());
  }

  private static RecordChange markStale(RecordChange role) {
    return new RecordChange(
        role.item(),
        role.mountId(),
        role.key(),
        role.before(),
        role.after().map(StalePasswords::markRole));
  }

  boolean isPolicy() {
    return mount.entry().typeWithoutNsPrefix().equals("system") && name.startsWith("policy/");
  }

  boolean isLibrary() {
    return StalePasswords.hasLibraries(mount.entry()) && name.startsWith(StalePasswords.LIBRARIES);
  }

  /**
   * Returns whether OpenBao standbys keep a stale copy of this item until they restart. They read
   * roles and users on each request, but cache all settings. They cache policies, entities and
   * groups too, but an API write after the pause refreshes those. That isn't possible for an entity
   * or group that was removed.
   */
  public boolean isCachedByStandbys() {
    if (!identities.isEmpty()) {
      return identities.stream().anyMatch(change -> change.after().isEmpty());
    }
    return mount.entry().isUserMounted()
        ? !name.matches("(?s)(roles?|static-role|user|key)/.*")
        : !isPolicy();
  }

  /**
   * Returns whether the item may need a further request after the restore, because it is a user or
   * role that may be locked out, or a static role with an outdated password.
   */
  public boolean needsUnlockOrRotation() {
    return login.isPresent() || needsRotation();
  }

  private boolean needsRotation() {
    return hasOldCredentials && name.startsWith("static-role/");
  }

  /**
   * Makes the item usable after the restore. Depending on the item, this clears a lockout, rotates
   * passwords, rebuilds CRLs or tests a database connection. Returns a message with a remedy for
   * each failure.
   */
  public List<String> finishRecovery(DataApi api) throws InterruptedException {
    Mount entry = mount.entry();
    String last = name.substring(name.indexOf('/') + 1);
    if (login.isPresent()) {
      return unlock(api, entry).stream().toList();
    }
    if (isLibrary()) {
      return LibraryCheckIn.run(api, entry.path(), last).stream().toList();
    }
    if (needsRotation()) {
      return RestoredMount.rotatePassword(api, entry.path(), last).stream().toList();
    }
    if (entry.type().equals("pki") && name.startsWith("config/issuer/")) {
      return RestoredMount.buildRevocationLists(api, entry.path()).stream().toList();
    }
    return hasOldCredentials && entry.type().equals("database") && name.startsWith("config/")
        ? RestoredMount.testConnection(api, entry.path(), last).stream().toList()
        : List.of();
  }

  /**
   * Clears the login lockout of this user or role. If that fails, it returns a message that says
   * what to do manually, because a second run couldn't tell this lockout from a legitimate one.
   */
  public Optional<String> unlock(DataApi api, Mount entry) throws InterruptedException {
    String endpoint = "sys/locked-users/%s/unlock/".formatted(mount.accessor());
    try {
      // Vault 1.12 and earlier have no lockouts, so this endpoint is missing and there is nothing
      // to unlock.
      Optional<JsonObject> locked =
          login.isPresent() ? api.read("sys/locked-users") : Optional.empty();
      if (locked.isPresent() && !UrlPaths.worksInCommand(endpoint + login.get().value())) {
        boolean mountHasLockouts = locked.get().toString().contains(mount.accessor());
        return mountHasLockouts
            ? Optional.of(
                "%s was recovered, but may be locked out after failed logins. Vault can't unlock a name or role ID that doesn't fit in a URL, so wait until the lockout ends."
                    .formatted(path))
            : Optional.empty();
      }
      if (locked.isPresent()) {
        JsonObject secret = Json.of("login", login.get().value());
        api.write(endpoint + login.get().value(), secret, secret);
      }
      return Optional.empty();
    } catch (VaultException failure) {
      // A role ID is a credential, so the suggested command looks it up instead of containing it.
      String arguments =
          name.startsWith("user/")
              ? api.vaultCliArguments(endpoint + name.substring("user/".length()))
              : "%s\"$(vault read -field=role_id %s)\""
                  .formatted(
                      api.vaultCliArguments(endpoint),
                      api.vaultCliArguments(entry.path() + name + "/role-id"));
      return Optional.of(
          "%s was recovered, but its login lockout couldn't be cleared: %s If failed logins have locked it out, run: vault write -force %s"
              .formatted(path, Failures.messageAsSentence(failure), arguments));
    }
  }
}
