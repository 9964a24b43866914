package vaultsnapshot.recovery.pause;

import com.google.gson.JsonObject;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.core.config.Secret;
import vaultsnapshot.core.errors.Failures;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.vault.DataApi;
import vaultsnapshot.core.vault.UrlPaths;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.recovery.compare.RecordComparison;
import vaultsnapshot.recovery.snapshot.Engine;
import vaultsnapshot.recovery.snapshot.Mount;
import vaultsnapshot.recovery.snapshot.edit.RecordChange;
import vaultsnapshot.recovery.snapshot.items.IdentityChange;
import vaultsnapshot.recovery.snapshot.items.StalePasswords;
import vaultsnapshot.recovery.snapshot.items.StoredItem;

/**
 * An item whose records come back during the pause.
 *
 * @param path with its namespace
 * @param engine as it is now
 * @param name its main record's name below the engine
 * @param login the user's name or the role ID, which Vault locks out after failed logins
 * @param hasOldCredentials whether other systems may no longer accept its password
 * @param identities the entity or group itself, and the others that change with it
 */
public record MergedItem(
    String path,
    Engine engine,
    String name,
    Optional<Secret> login,
    boolean hasOldCredentials,
    List<RecordChange> records,
    List<IdentityChange> identities) {

  /** Returns an item that gets the records of a comparison. */
  public static MergedItem of(
      String path, Engine engine, StoredItem item, RecordComparison records) {
    List<RecordChange> changes = records.changes(path, engine.uuid());
    boolean hasStalePassword =
        records.hasOldCredentials()
            && StalePasswords.hasStaticRoles(engine.mount())
            && item.source().name().startsWith(StalePasswords.STATIC_ROLES);
    return new MergedItem(
        path,
        engine,
        item.source().name(),
        records.login(engine.mount()),
        records.hasOldCredentials(),
        hasStalePassword ? changes.stream().map(MergedItem::markStale).toList() : changes,
        List.of());
  }

  private static RecordChange markStale(RecordChange role) {
    return new RecordChange(
        role.item(),
        role.engineId(),
        role.key(),
        role.before(),
        role.after().map(StalePasswords::markRole));
  }

  boolean isPolicy() {
    return engine.mount().rootType().equals("system") && name.startsWith("policy/");
  }

  boolean isLibrary() {
    return StalePasswords.hasLibraries(engine.mount()) && name.startsWith(StalePasswords.LIBRARIES);
  }

  /**
   * The standbys of OpenBao read roles and users each time, but keep all settings in memory. They
   * read a policy or an identity again when it is written, but a removed one can't be written.
   */
  public boolean isCachedByStandbys() {
    if (!identities.isEmpty()) {
      return identities.stream().anyMatch(change -> change.after().isEmpty());
    }
    return engine.mount().hasUserData()
        ? !name.matches("(?s)(roles?|static-role|user|key)/.*")
        : !isPolicy();
  }

  /** Returns whether it may be locked or have an old password after the restore. */
  public boolean needsActivation() {
    return login.isPresent() || needsRotation();
  }

  private boolean needsRotation() {
    return hasOldCredentials && name.startsWith("static-role/");
  }

  /**
   * Unlocks a login, rotates a password, builds revocation lists or tries a connection. Returns
   * what doesn't work yet, and what to do about it.
   */
  public List<String> activate(DataApi api) throws InterruptedException {
    Mount mount = engine.mount();
    String last = name.substring(name.indexOf('/') + 1);
    if (login.isPresent()) {
      return unlock(api, mount).stream().toList();
    }
    if (isLibrary()) {
      return LibraryCheckIn.run(api, mount.path(), last).stream().toList();
    }
    if (needsRotation()) {
      return RestoredMount.rotate(api, mount.path(), last).stream().toList();
    }
    if (mount.type().equals("pki") && name.startsWith("config/issuer/")) {
      return RestoredMount.buildRevocationLists(api, mount.path()).stream().toList();
    }
    return hasOldCredentials && mount.type().equals("database") && name.startsWith("config/")
        ? RestoredMount.connect(api, mount.path(), last).stream().toList()
        : List.of();
  }

  /**
   * Returns the manual command if this fails: a second run can't tell it from a legitimate lockout.
   */
  public Optional<String> unlock(DataApi api, Mount mount) throws InterruptedException {
    String endpoint = "sys/locked-users/%s/unlock/".formatted(engine.accessor());
    try {
      // Vault 1.12 and earlier have no lockouts.
      Optional<JsonObject> locked =
          login.isPresent() ? api.read("sys/locked-users") : Optional.empty();
      if (locked.isPresent() && !UrlPaths.worksInCommand(endpoint + login.get().value())) {
        boolean mountHasLockouts = locked.get().toString().contains(engine.accessor());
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
      // A role ID is a credential, so the command looks it up.
      String arguments =
          name.startsWith("user/")
              ? api.arguments(endpoint + name.substring("user/".length()))
              : "%s\"$(vault read -field=role_id %s)\""
                  .formatted(
                      api.arguments(endpoint), api.arguments(mount.path() + name + "/role-id"));
      return Optional.of(
          "%s was recovered, but its login lockout couldn't be cleared: %s If failed logins have locked it out, run: vault write -force %s"
              .formatted(path, Failures.sentence(failure), arguments));
    }
  }
}
