package vaultsnapshot.support.operator;

import static org.assertj.core.api.Assertions.assertThat;

import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.servers.vault.BaoApi;

public final class KvEngines {
  private KvEngines() {}

  /** Enables a KV engine, and waits until it accepts requests. */
  public static void mount(BaoApi api, String path, String version) {
    api.post("sys/mounts/" + path, Json.of("type", "kv", "options", Json.of("version", version)));
    if (version.equals("2")) {
      api.awaitStatus(path + "/config", 200);
    }
  }

  /** Deletes the data of MOUNT/db, which must be the mount's only secret. */
  public static void loseData(OperatedCluster vault, String mount) {
    String storage = "sys/raw/logical/" + vault.read("sys/mounts/" + mount, "uuid") + "/";
    vault.delete(firstIn(vault, firstIn(vault, firstIn(vault, storage) + "versions/")));
    assertThat(vault.admin().statusOf(mount + "/data/db")).contains(500);
  }

  private static String firstIn(OperatedCluster vault, String path) {
    return path + vault.admin().list(path).getFirst();
  }
}
