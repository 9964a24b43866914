package vaultsnapshot.support.everything;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HexFormat;
import vaultsnapshot.core.archive.Sha256;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.servers.vault.BaoApi;

/**
 * The plugin {@code acme}. Servers register it, but it ends at once, as a file for another
 * processor would.
 */
public final class IdlePlugin {
  private static final String FILE = "acme-plugin";
  private static final byte[] PROGRAM = "#!/bin/sh\nexit 1\n".getBytes(StandardCharsets.UTF_8);

  private IdlePlugin() {}

  /** Returns a new {@code plugin_directory} with the plugin's file. */
  public static String install(Path folder) throws IOException {
    Path plugins = Files.createDirectory(folder.resolve("plugins")).toRealPath();
    Files.setPosixFilePermissions(
        Files.write(plugins.resolve(FILE), PROGRAM), PosixFilePermissions.fromString("rwx------"));
    return plugins.toString();
  }

  /** Registers it as a plugin of the kind {@code secret} or {@code auth}. */
  public static void register(BaoApi admin, String kind, String version) {
    String hash = HexFormat.of().formatHex(Sha256.newDigest().digest(PROGRAM));
    admin.post(
        "sys/plugins/catalog/" + kind + "/acme",
        Json.of("command", FILE, "sha256", hash, "version", version));
  }
}
