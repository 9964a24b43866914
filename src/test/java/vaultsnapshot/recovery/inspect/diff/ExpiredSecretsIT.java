package vaultsnapshot.recovery.inspect.diff;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.OpenableSnapshots;
import vaultsnapshot.recovery.snapshot.seal.SealKeyUnwrapper;
import vaultsnapshot.support.servers.BaoApi;
import vaultsnapshot.support.servers.LocalCluster;
import vaultsnapshot.support.servers.Waiting;

/** The lookup for one mount's metadata must not be reused for other records or mounts. */
final class ExpiredSecretsIT {
  private static OpenSnapshot snapshot;

  @BeforeAll
  static void takeSnapshot(@TempDir Path folder) throws IOException {
    try (LocalCluster cluster = LocalCluster.start(1)) {
      BaoApi api = cluster.admin();
      for (String mount : List.of("a", "b")) {
        api.post("sys/mounts/" + mount, Json.of("type", "kv-v2"));
        Waiting.until(
            "KV v2 responds",
            Duration.ofSeconds(30),
            () -> api.statusOf(mount + "/config").equals(Optional.of(200)));
        for (String ttl : List.of("1h", "2h", "99h")) {
          api.post(mount + "/metadata/" + ttl, Json.of("delete_version_after", ttl));
          api.post(mount + "/data/" + ttl, Json.of("data", Json.of("password", "1")));
        }
      }
      api.post("sys/mounts/v1", Json.of("type", "kv"));
      api.post("v1/app/metadata/db", Json.of("password", "1"));
      byte[] key = OpenableSnapshots.combine(cluster.keys().unsealKeys().toArray(String[]::new));
      byte[] archive = Files.readAllBytes(api.snapshot(folder.resolve("kv.snap")));
      snapshot = OpenableSnapshots.sealed(archive).unseal(SealKeyUnwrapper.of(key));
    }
  }

  @AfterAll
  static void close() {
    snapshot.close();
  }

  @ParameterizedTest
  @CsvSource({"'', a/1h a/2h b/1h b/2h", "a/, a/1h a/2h", "b/2h, b/2h"})
  void findsTheSecretsThatExpireWithinADay(String path, String expected) throws IOException {
    try (Side side = new Side(snapshot)) {
      ExpiredSecrets expired =
          new ExpiredSecrets(side, side.takenAt.plus(Duration.ofDays(1)), new Scope("", path));
      for (side.advance(); side.hasRecord(); side.advance()) {
        expired.checkRecord();
      }

      assertThat(expired.found())
          .map(item -> item.change().path())
          .containsExactlyInAnyOrder(expected.split(" "));
    }
  }
}
