package vaultsnapshot.recovery.inspect.diff;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.damage.DamagedRecords;
import vaultsnapshot.recovery.snapshot.seal.SealCipher;
import vaultsnapshot.support.servers.vault.BaoApi;
import vaultsnapshot.support.servers.vault.LocalCluster;
import vaultsnapshot.support.snapshots.OpenableSnapshots;

final class ExpiredSecretsIT {
  @AutoClose private static UnsealedSnapshot onlyKvV2;
  @AutoClose private static UnsealedSnapshot first;
  @AutoClose private static UnsealedSnapshot second;

  @BeforeAll
  static void takeSnapshots(@TempDir Path folder) throws IOException {
    try (LocalCluster cluster = LocalCluster.start(1)) {
      BaoApi api = cluster.admin();
      for (String mount : List.of("a", "b", "disabled")) {
        enableWithSecrets(api, "", mount, "1h", "2h", "3h", "99h");
      }
      api.post("sys/namespaces/team", Json.of());
      enableWithSecrets(api, "team/", "c", "50h");
      onlyKvV2 = open(cluster, folder.resolve("only-v2.snap"));
      api.post("sys/mounts/v1", Json.of("type", "kv"));
      api.post("v1/app/metadata/db", Json.of("password", "1"));
      first = open(cluster, folder.resolve("first.snap"));
      api.post("a/undelete/3h", Json.of("versions", List.of(1)));
      api.delete("b/metadata/3h");
      api.delete("sys/mounts/disabled");
      second = open(cluster, folder.resolve("second.snap"));
    }
    // As the commands do. The check collects the secrets' deletion times.
    DamagedRecords.findInSnapshot(second);
    DamagedRecords.findInSnapshot(first, second);
  }

  private static void enableWithSecrets(BaoApi api, String namespace, String name, String... ttls) {
    api.post(namespace + "sys/mounts/" + name, Json.of("type", "kv-v2"));
    String mount = namespace + name;
    api.awaitStatus(mount + "/config", 200);
    for (String ttl : ttls) {
      api.post(mount + "/metadata/" + ttl, Json.of("delete_version_after", ttl));
      api.post(mount + "/data/" + ttl, Json.of("data", Json.of("password", "1")));
    }
  }

  private static UnsealedSnapshot open(LocalCluster cluster, Path file) throws IOException {
    byte[] key = OpenableSnapshots.combine(cluster.keys().unsealKeys().toArray(String[]::new));
    byte[] archive = Files.readAllBytes(cluster.admin().snapshot(file));
    return OpenableSnapshots.sealed(archive).unseal(SealCipher.forKey(key));
  }

  @ParameterizedTest
  @CsvSource({"'', a/1h a/2h b/1h b/2h", "a/, a/1h a/2h", "b/2h, b/2h"})
  void findsTheUnchangedSecretsThatExpireWithinADay(String path, String expected)
      throws IOException {
    try (DiffSide before = new DiffSide(first);
        DiffSide after = new DiffSide(second)) {
      ExpiredSecrets expired = new ExpiredSecrets(before, after, new DiffScope("", path));

      assertThat(expired.findExpiredBy(before.takenAt.plus(Duration.ofDays(1))))
          .map(item -> item.change().path())
          .containsExactlyInAnyOrder(expected.split(" "));
    }
  }

  @ParameterizedTest
  @CsvSource({"1, true", "4, false", "50, true"})
  void damageCheckFindsTheDeletionTimesOfEveryNamespace(int hours, boolean expected)
      throws IOException {
    Instant time = onlyKvV2.takenAt().plus(Duration.ofHours(hours));

    DamagedRecords.findInSnapshot(onlyKvV2);

    assertThat(onlyKvV2.kvDeletionTimes().mayHaveAnyBetween(time.minusSeconds(900), time))
        .isEqualTo(expected);
  }
}
