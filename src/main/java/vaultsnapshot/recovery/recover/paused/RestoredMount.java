package vaultsnapshot.recovery.recover.paused;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.core.vault.DataApi;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.recovery.cluster.MountCheck;
import vaultsnapshot.recovery.cluster.PluginCatalog;
import vaultsnapshot.recovery.snapshot.Mount;
import vaultsnapshot.recovery.snapshot.edit.Plugin;

/** Makes sure that an engine or login method works after the restore that brings it back. */
final class RestoredMount {
  private RestoredMount() {}

  /** Fails if the cluster no longer has a plugin, because it might not start with its mount. */
  public static void requirePlugins(PluginCatalog plugins, List<Mount> mounts) throws IOException {
    if (!plugins.isKnown()) {
      throw new ExplainedException(
          "Your token may not list the cluster's plugins. Its policy needs: "
              + PluginCatalog.POLICY);
    }
    for (Mount mount : mounts) {
      if (!mount.isBuiltIn() && !plugins.has(Plugin.of(mount))) {
        throw new ExplainedException(
            Printable.line(
                "%s needs the plugin '%s'. Register it first."
                    .formatted(mount.path(), Plugin.of(mount).title())));
      }
    }
  }

  /** Returns what doesn't work yet, and what to do about it. */
  public static List<String> activate(DataApi api, Mount mount) throws InterruptedException {
    try {
      // Standbys of OpenBao notice a mount only when its entry is written.
      JsonObject unchanged = Json.of("description", mount.description().get("description"));
      api.write("sys/mounts/" + mount.path() + "tune", unchanged);
      Optional<String> error = MountCheck.findError(api, mount.path());
      if (error.isPresent()) {
        return List.of(
            "%s doesn't answer: %s. Check that each node has the plugin %s, and read the active node's log."
                .formatted(mount.path(), error.get(), Plugin.of(mount).title()));
      }
      return mount.type().equals("database") ? connect(api, mount.path()) : List.of();
    } catch (VaultException failure) {
      return List.of(
          "%s couldn't be checked: %s. Try it yourself. With OpenBao, restart the standbys first."
              .formatted(mount.path(), failure.getMessage()));
    }
  }

  private static List<String> connect(DataApi api, String engine)
      throws VaultException, InterruptedException {
    List<String> problems = new ArrayList<>();
    for (String name : api.list(engine + "config")) {
      connect(api, engine, name).ifPresent(problems::add);
    }
    return problems;
  }

  /** Only the database knows whether the password in the snapshot is still valid. */
  static Optional<String> connect(DataApi api, String engine, String name)
      throws InterruptedException {
    try {
      api.write(engine + "reset/" + name, new JsonObject());
      return Optional.empty();
    } catch (VaultException failure) {
      String path = engine + "config/" + name;
      return Optional.of(
          "%s can't connect: %s. If its password was changed since the snapshot, enter the present one: vault write %s password=-"
              .formatted(path, failure.getMessage(), api.arguments(path)));
    }
  }
}
