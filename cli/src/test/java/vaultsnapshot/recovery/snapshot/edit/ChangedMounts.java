package vaultsnapshot.recovery.snapshot.edit;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import vaultsnapshot.recovery.snapshot.MountTables;
import vaultsnapshot.recovery.snapshot.NamespaceReader;
import vaultsnapshot.recovery.snapshot.PackedArchive;
import vaultsnapshot.recovery.snapshot.SealedSnapshot;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.mounts.Mount;
import vaultsnapshot.support.servers.vault.LocalCluster;

/** Gives an engine in a snapshot another plugin, so that a test needs no plugin that runs. */
public final class ChangedMounts {
  private ChangedMounts() {}

  /** Writes a copy of the snapshot in which each mount with the plugin's name has the plugin. */
  public static Path withPlugin(Path file, LocalCluster cluster, String name, String version)
      throws IOException {
    try (UnsealedSnapshot snapshot = open(file, cluster)) {
      EntryEdits edits = new EntryEdits(snapshot);
      List<String> folders =
          new ArrayList<>(NamespaceReader.storagePrefixesByPath(snapshot).values());
      folders.add("");
      for (String folder : folders) {
        MountTables tables = new MountTables(snapshot, folder);
        List<Mount> mounts = new ArrayList<>();
        for (Mount mount : tables.mounts()) {
          JsonObject description = mount.json().deepCopy();
          if (mount.path().endsWith(name + "/")) {
            description.addProperty("type", name);
            description.addProperty("plugin_version", version);
          }
          mounts.add(new Mount(mount.tableName(), description));
        }
        new MountTableWriter(tables, edits).write(mounts, tables.hasVaultFormat());
      }
      Path copy = file.resolveSibling("with-plugin.snap");
      try (OutputStream out = Files.newOutputStream(copy)) {
        new RewrittenArchive(snapshot, snapshot, edits).writeTo(out);
      }
      return copy;
    }
  }

  static UnsealedSnapshot open(Path file, LocalCluster cluster) throws IOException {
    return new SealedSnapshot(new PackedArchive(() -> Files.newInputStream(file)))
        .unseal(
            cluster.keys().unsealKeys().stream()
                .limit(cluster.keys().threshold())
                .map(Base64.getDecoder()::decode)
                .toList());
  }
}
