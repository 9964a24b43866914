package vaultsnapshot.cli.recover.kv;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.PackedArchive;
import vaultsnapshot.recovery.snapshot.SealedSnapshot;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.kv.KvSecret;
import vaultsnapshot.recovery.snapshot.kv.KvSecretReader;
import vaultsnapshot.recovery.snapshot.kv.ListedSecret;
import vaultsnapshot.recovery.snapshot.seal.KeyLine;
import vaultsnapshot.recovery.snapshot.seal.SealCipher;
import vaultsnapshot.recovery.snapshot.seal.ShamirShares;
import vaultsnapshot.support.Seed;
import vaultsnapshot.support.operator.KvEngines;
import vaultsnapshot.support.servers.vault.BaoAnswer;
import vaultsnapshot.support.servers.vault.BaoApi;

/** Compares the secrets in a snapshot with those that the API returns, after random changes. */
@Tag("both-products-weekly")
final class StoredSecretsIT {
  private static final List<String> NAMES =
      List.of("a", "a/b", "team ü/密码", "c?d#e%20", "f'g", "h", "h/i", "j", "k", "l");

  @TempDir private static Path folder;
  @AutoClose private static KvCluster vault;
  private static BaoApi api;

  @BeforeAll
  static void start() {
    vault = new KvCluster(folder);
    api = vault.admin();
  }

  @Test
  void snapshotContainsTheSecretsOfTheApi() throws IOException, InterruptedException {
    Random random = Seed.random();
    for (String mount : List.of("v1", "v2", "deep/v2")) {
      KvEngines.mount(api, mount, mount.equals("v1") ? "1" : "2");
    }
    for (int i = 0; i < 150; i++) {
      change(random);
      if (i == 75) {
        api.post("sys/rotate");
      }
    }
    byte[] archive = Files.readAllBytes(api.snapshot(folder.resolve("random.snap")));
    SealedSnapshot sealed =
        new SealedSnapshot(new PackedArchive(() -> new ByteArrayInputStream(archive)));
    List<byte[]> keys = new ArrayList<>();
    for (String key : vault.keys()) {
      keys.addAll(KeyLine.keysIn(key.getBytes(StandardCharsets.US_ASCII)));
    }
    try (UnsealedSnapshot opened = sealed.unseal(SealCipher.forKey(ShamirShares.combine(keys)))) {
      KvSecretReader secrets = new KvSecretReader(opened.namespace(""));
      Map<String, ListedSecret> found = new HashMap<>();
      secrets.list("", secret -> found.put(secret.path(), secret));
      // The other tests write to other mounts of the same server.
      found.keySet().removeIf(path -> !path.matches("(v1|v2|deep/v2)/.*"));
      int compared = 0;
      for (String name : NAMES) {
        compared += compareUnversioned(secrets, found, "v1/" + name);
        compared += compareVersions(secrets, found, "v2", name);
        compared += compareVersions(secrets, found, "deep/v2", name);
      }
      assertThat(compared).isGreaterThan(20);
      assertThat(found).isEmpty();
    }
  }

  /** Writes, deletes, undeletes or destroys a random secret. */
  private static void change(Random random) {
    String name = NAMES.get(random.nextInt(NAMES.size()));
    String mount = random.nextBoolean() ? "v2" : "deep/v2";
    JsonObject versions = JsonParser.parseString("{\"versions\": [1, 2]}").getAsJsonObject();
    JsonObject custom =
        JsonParser.parseString("{\"max_versions\": 3, \"custom_metadata\": {\"owner\": \"ä\"}}")
            .getAsJsonObject();
    JsonObject data = randomData(random);
    JsonObject versioned = Json.of("data", data);
    switch (random.nextInt(12)) {
      case 0 -> call("DELETE", "v1/" + name, new JsonObject());
      case 1 -> call("DELETE", mount + "/data/" + name, new JsonObject());
      case 2 -> call("POST", mount + "/destroy/" + name, versions);
      case 3 -> call("POST", mount + "/undelete/" + name, versions);
      case 4 -> call("POST", mount + "/metadata/" + name, custom);
      case 5 -> call("DELETE", mount + "/metadata/" + name, new JsonObject());
      case 6, 7 -> call("POST", "v1/" + name, data);
      default -> call("POST", mount + "/data/" + name, versioned);
    }
  }

  private static JsonObject randomData(Random random) {
    JsonObject data = new JsonObject();
    data.addProperty("text", "<ü> " + random.nextLong());
    data.addProperty("number", random.nextInt() / 8.0);
    data.addProperty("long", "x".repeat(random.nextInt(20_000)));
    data.add("nested", JsonParser.parseString("{\"list\": [1, null, true, {}]}"));
    return data;
  }

  private static int compareUnversioned(
      KvSecretReader secrets, Map<String, ListedSecret> found, String path)
      throws IOException, InterruptedException {
    BaoAnswer live = call("GET", path, new JsonObject());
    assertThat(found.remove(path) != null).as(path).isEqualTo(live.isSuccess());
    if (live.isSuccess()) {
      assertThat(secrets.read(path, Optional.empty()).data()).as(path).isEqualTo(live.data());
    }
    return live.isSuccess() ? 1 : 0;
  }

  private static int compareVersions(
      KvSecretReader secrets, Map<String, ListedSecret> found, String mount, String name)
      throws IOException, InterruptedException {
    String path = mount + "/" + name;
    BaoAnswer live = call("GET", mount + "/metadata/" + name, new JsonObject());
    assertThat(found.remove(path) != null).as(path).isEqualTo(live.isSuccess());
    if (!live.isSuccess()) {
      return 0;
    }
    JsonObject versions = live.data().getAsJsonObject("versions");
    for (String number : versions.keySet()) {
      if (!versions.getAsJsonObject(number).get("destroyed").getAsBoolean()) {
        KvSecret secret = secrets.read(path, Optional.of(Long.valueOf(number)));
        JsonObject answer =
            api.call(
                    "GET", encode(mount + "/data/" + name) + "?version=" + number, Optional.empty())
                .data();
        assertThat(secret.versionMetadata()).contains(answer.getAsJsonObject("metadata"));
        JsonElement data = answer.get("data");
        if (!data.isJsonNull()) {
          assertThat(secret.data()).as(path + " " + number).isEqualTo(data);
        }
      }
    }
    return versions.size();
  }

  private static BaoAnswer call(String method, String path, JsonObject body) {
    return api.call(method, encode(path), Optional.of(body).filter(json -> !json.isEmpty()));
  }

  private static String encode(String path) {
    try {
      return new URI(null, null, "/" + path, null).toASCIIString().substring(1);
    } catch (URISyntaxException impossible) {
      throw new IllegalArgumentException(impossible);
    }
  }
}
