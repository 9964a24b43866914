package vaultsnapshot.recovery.pause;

import com.google.gson.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.recovery.cluster.MountCheck;
import vaultsnapshot.recovery.cluster.PluginCatalog;
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.snapshot.edit.Plugin;
import vaultsnapshot.recovery.snapshot.items.RotatingEngine;
import vaultsnapshot.recovery.snapshot.items.StalePasswords;
import vaultsnapshot.recovery.snapshot.mounts.Mount;
import vaultsnapshot.vault.LogicalApi;

/** Gets recovered mounts working: checks plugins before the pause, and does the rest after it. */
public final class MountRepair {

  private MountRepair() {}

  /** The server might not start with a mount whose plugin it no longer has. */
  public static Optional<Note> findMissingPlugin(PluginCatalog plugins, Mount mount) {
    if (!plugins.isReadable()) {
      return Optional.of(ItemProblem.PLUGINS_UNREADABLE.note());
    }
    if (mount.needsNoCatalogEntry() || plugins.has(Plugin.of(mount))) {
      return Optional.empty();
    }
    return Optional.of(ItemProblem.PLUGIN_MISSING.note(Plugin.of(mount).displayName()));
  }

  /**
   * Makes a recovered mount usable: has OpenBao standbys load it, tests its database connections,
   * and rotates the passwords of its static roles and LDAP libraries. Returns a message with a
   * remedy for each problem.
   */
  public static List<String> finishRecovery(LogicalApi api, Mount mount)
      throws InterruptedException {
    List<String> problems = new ArrayList<>(loadOnStandbysAndCheck(api, mount));
    try {
      if (problems.isEmpty() && mount.type().equals("database")) {
        for (String name : api.list(mount.path() + "config")) {
          testConnection(api, mount.path(), name).ifPresent(problems::add);
        }
      }
      // Rotate all static roles, because their passwords may have changed between the snapshot and
      // the mount's deletion.
      if (StalePasswords.supportsRotateRole(mount)) {
        String prefix = mount.path() + RotatingEngine.of(mount).orElseThrow().apiPrefix();
        for (String role : listRecursively(api, prefix)) {
          rotatePassword(api, mount.path(), role).ifPresent(problems::add);
        }
      }
      if (StalePasswords.supportsLibraries(mount)) {
        for (String library : listRecursively(api, mount.path() + StalePasswords.LIBRARY_PREFIX)) {
          LdapCheckIn.run(api, mount.path(), library).ifPresent(problems::add);
        }
      }
    } catch (VaultException failure) {
      problems.add(checkFailedMessage(mount, failure));
    }
    return problems;
  }

  private static List<String> listRecursively(LogicalApi api, String prefix)
      throws VaultException, InterruptedException {
    List<String> names = new ArrayList<>();
    for (String name : api.list(prefix)) {
      if (name.endsWith("/")) {
        listRecursively(api, prefix + name).forEach(rest -> names.add(name + rest));
      } else {
        names.add(name);
      }
    }
    return names;
  }

  static List<String> loadOnStandbysAndCheck(LogicalApi api, Mount mount)
      throws InterruptedException {
    try {
      // OpenBao standbys notice a mount only when its mount table entry is written, so tune it
      // without changing anything.
      JsonObject noOpBody = Json.of("description", mount.json().get("description"));
      api.write("sys/mounts/" + mount.path() + "tune", noOpBody);
      Optional<String> error = MountCheck.probeForError(api, mount.path());
      if (error.isPresent()) {
        return List.of(
            "%s doesn't respond, although it is mounted: %s. Check that each node has the plugin %s, and read the active node's log."
                .formatted(mount.path(), error.get(), Plugin.of(mount).displayName()));
      }
      return List.of();
    } catch (VaultException failure) {
      return List.of(checkFailedMessage(mount, failure));
    }
  }

  private static String checkFailedMessage(Mount mount, VaultException failure) {
    return "%s couldn't be checked: %s. Send the mount a request to confirm that it works. If you run OpenBao, restart the standby nodes before that test."
        .formatted(mount.path(), failure.getMessage());
  }

  /** Makes Vault and the external system agree on a static role's password. Returns any error. */
  public static Optional<String> rotatePassword(LogicalApi api, String mount, String role)
      throws InterruptedException {
    String path = mount + "rotate-role/" + role;
    try {
      requestRotation(api, path);
      return Optional.empty();
    } catch (VaultException failure) {
      return Optional.of(
          "The static role %s in the mount %s may return an old password, because it couldn't be rotated: %s. Once Vault can connect to the database or directory server, run: vault write -force %s"
              .formatted(role, mount, failure.getMessage(), api.vaultCliArguments(path)));
    }
  }

  /**
   * Vault responds with "duplicate item" if the engine queues the role during the request, as it
   * does after a restore and on a timer. That error hides the rotation's result, so rotate again.
   */
  private static void requestRotation(LogicalApi api, String path)
      throws VaultException, InterruptedException {
    try {
      api.write(path, Json.of());
    } catch (VaultException failure) {
      if (!failure.getMessage().contains("duplicate item")) {
        throw failure;
      }
      api.write(path, Json.of());
    }
  }

  /** A recovered PKI issuer lacks its CRL, which was deleted with it. Returns any error. */
  public static Optional<String> rebuildCrls(LogicalApi api, String mount)
      throws InterruptedException {
    try {
      api.read(mount + "crl/rotate");
      return Optional.empty();
    } catch (VaultException failure) {
      return Optional.of(
          "The CRLs of %s couldn't be built. Fix the following error, then read the mount's crl/rotate endpoint to rebuild them: %s"
              .formatted(mount, failure.getMessage()));
    }
  }

  /** Resets a database connection, to test whether the snapshot's password is still valid. */
  static Optional<String> testConnection(LogicalApi api, String mount, String name)
      throws InterruptedException {
    try {
      api.write(mount + "reset/" + name, new JsonObject());
      return Optional.empty();
    } catch (VaultException failure) {
      String path = mount + "config/" + name;
      return Optional.of(
          "%s can't connect to its database: %s. If the database password has changed since the snapshot, give Vault the current password: vault write %s password=-"
              .formatted(path, failure.getMessage(), api.vaultCliArguments(path)));
    }
  }
}
