package vaultsnapshot.lambda;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import vaultsnapshot.support.backup.Events;
import vaultsnapshot.support.backup.FunctionSetup;
import vaultsnapshot.support.backup.PreparedCluster;
import vaultsnapshot.support.backup.RunningFunction;
import vaultsnapshot.support.servers.Waiting;
import vaultsnapshot.support.servers.vault.KvStore;

/** The product in one test: back up a cluster, lose a secret, restore the snapshot. */
@Tag("both-products")
final class BackupAndRestoreIT {
  private static final Map<String, String> SECRET = Map.of("password", "correct horse");

  @Test
  void restoredSnapshotBringsTheSecretBack(@TempDir Path folder) throws IOException {
    try (PreparedCluster cluster = PreparedCluster.start(1)) {
      KvStore store = cluster.setup().kv("kv");
      store.write("app/db", SECRET);
      FunctionSetup deployment = FunctionSetup.create(cluster.secret());
      JsonObject receipt;
      try (RunningFunction function = deployment.start()) {
        receipt = function.answer(Events.scheduledAt(Instant.now()));
      }
      store.delete("app/db");
      assertThat(store.read("app/db")).isEmpty();

      Path snapshot = folder.resolve("downloaded.snap");
      Files.write(snapshot, deployment.bytes(receipt.get("key").getAsString()));
      cluster.openBao().admin().restore(snapshot, false);

      Waiting.until(
          "the restored secret",
          Duration.ofSeconds(30),
          () -> store.read("app/db").equals(Optional.of(SECRET)));
    }
  }
}
