package vaultsnapshot.support.commands;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import vaultsnapshot.support.operator.Buckets;
import vaultsnapshot.support.operator.OperatedCluster;
import vaultsnapshot.support.servers.InstalledTools;
import vaultsnapshot.support.servers.WorkFolder;
import vaultsnapshot.support.servers.vault.LocalCluster;

/**
 * An AOT cache for the packaged CLI, which all test processes share. It has the classes of one
 * training run, and loading any other class takes most of a short command's time.
 */
public enum StartUpCache {
  /** Quick to create, for the few commands of the demo. */
  SMALL,
  /** Trained on an undo from S3 with a pause, because the tests start the CLI hundreds of times. */
  LARGE;

  /** Creates the cache if the jar is newer, and returns the JVM option that uses it. */
  synchronized String option() {
    Path jar = InstalledTools.commandLineJar();
    Path cache = jar.resolveSibling("cli-" + name().toLowerCase(Locale.ROOT) + ".aot");
    try (FileChannel file =
            FileChannel.open(
                Path.of(cache + ".lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        FileLock _ = file.lock()) {
      if (cache.toFile().lastModified() < jar.toFile().lastModified()) {
        train("-XX:AOTCacheOutput=" + cache);
      }
      return "-XX:AOTCache=" + cache;
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  private void train(String option) throws IOException {
    if (this == SMALL) {
      try (WorkFolder work = WorkFolder.temporary("cache")) {
        new CommandLineProcess(work.path(), Map.of("SNAPSHOT_BUCKET", "missing"))
            .startWith(option, "list")
            .await();
      }
      return;
    }
    try (OperatedCluster vault = new OperatedCluster(LocalCluster.start(1))) {
      Map<String, String> variables = new HashMap<>(Buckets.newBucket("prod"));
      variables.putAll(vault.variables());
      Map.of("secret", "kv2", "auth/approle", "approle").forEach(vault::enable);
      List<String> items =
          List.of(
              "secret/data/a",
              "sys/policies/acl/a",
              "auth/approle/role/a",
              "identity/entity/name/a");
      items.forEach(path -> vault.write(path, "{'data':{'a':'old'},'policy':'# old'}"));
      Buckets.put(variables, "prod/20260101T000000Z.snap", Path.of(vault.snapshot()));
      items
          .subList(0, 2)
          .forEach(path -> vault.write(path, "{'data':{'a':'new'},'policy':'# new'}"));
      items.subList(2, 4).forEach(vault::delete);
      CommandLineProcess.Running undo =
          new CommandLineProcess(vault.file(""), variables)
              .startWith(option, "undo", "newest", "--confirm=127.0.0.1");
      try (Writer input = undo.process().outputWriter()) {
        input.write(String.join("\n", vault.keys()) + "\n");
      }
      undo.await();
    }
  }
}
