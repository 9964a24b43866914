package vaultsnapshot.recovery.recover.paused;

import com.google.gson.JsonObject;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.core.config.Secret;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.vault.DataApi;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.recovery.snapshot.Mount;
import vaultsnapshot.recovery.snapshot.edit.RecordChange;

/**
 * An item whose records come back during the pause.
 *
 * @param path as the user types it
 * @param mount its engine as it is now
 * @param name its main record's name below the engine
 * @param login the user's name or the role ID, which Vault locks out after failed logins
 * @param hasOldCredentials whether other systems may no longer accept its password
 */
public record MergedItem(
    String path,
    String namespace,
    Mount mount,
    String name,
    Optional<Secret> login,
    boolean hasOldCredentials,
    List<RecordChange> records) {
  /** The standbys of OpenBao read roles and users each time, but keep all settings in memory. */
  public boolean isCachedByStandbys() {
    return !mount.hasUserData() || !name.matches("(?s)(roles?|static-role|user|key)/.*");
  }

  /** Returns whether it may be locked or have an old password after the restore. */
  public boolean needsActivation() {
    return login.isPresent() || needsRotation();
  }

  private boolean needsRotation() {
    return hasOldCredentials && name.startsWith("static-role/");
  }

  /**
   * Does what the restore alone doesn't. Returns what doesn't work yet, and what to do about it.
   */
  List<String> activate(DataApi api) throws InterruptedException {
    String last = name.substring(name.indexOf('/') + 1);
    try {
      // Vault 1.12 and earlier have no lockouts.
      if (login.isPresent() && api.read("sys/locked-users").isPresent()) {
        String accessor = Json.text(mount.description(), "accessor").orElse("");
        JsonObject secret = Json.of("login", login.get().value());
        api.write(
            "sys/locked-users/%s/unlock/%s".formatted(accessor, login.get().value()),
            secret,
            secret);
      }
      if (needsRotation()) {
        api.write(mount.path() + "rotate-role/" + last, Json.of());
      }
    } catch (VaultException failure) {
      return List.of(
          "%s is back, but couldn't be %s: %s"
              .formatted(path, login.isPresent() ? "unlocked" : "rotated", failure.getMessage()));
    }
    return hasOldCredentials && mount.type().equals("database") && name.startsWith("config/")
        ? RestoredMount.connect(api, mount.path(), last).stream().toList()
        : List.of();
  }
}
