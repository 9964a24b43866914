package vaultsnapshot.recovery.snapshot.edit;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.PackedArchive;
import vaultsnapshot.recovery.snapshot.SealedSnapshot;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.seal.SealCipher;
import vaultsnapshot.support.servers.Waiting;
import vaultsnapshot.support.servers.vault.BaoApi;
import vaultsnapshot.support.servers.vault.LocalCluster;
import vaultsnapshot.support.servers.vault.LocalNode;
import vaultsnapshot.support.snapshots.OpenableSnapshots;
import vaultsnapshot.support.snapshots.Rewrites;
import vaultsnapshot.support.snapshots.Verification;

/** A real OpenBao takes a rewritten snapshot of an old HashiCorp Vault. */
final class SnapshotRewriterIT {
  @TempDir private static Path folder;
  @AutoClose private static LocalCluster target;

  @BeforeAll
  static void start() {
    target = LocalCluster.start(1);
  }

  @Test
  void openBaoTakesSnapshotOfHashiCorpVault() throws Exception {
    JsonObject recorded = OpenableSnapshots.json("vault-1.15.3.json");
    restore(OpenableSnapshots.vault());
    BaoApi admin = target.admin();
    for (Map.Entry<String, JsonElement> read : recorded.getAsJsonObject("reads").entrySet()) {
      assertThat(admin.get(encode(read.getKey())).data())
          .as(read.getKey())
          .satisfies(data ->
              assertThat(data.asMap())
                  .containsAllEntriesOf(read.getValue().getAsJsonObject().asMap()));
    }
    for (Map.Entry<String, JsonElement> transit : recorded.getAsJsonObject("transit").entrySet()) {
      JsonObject body = Json.of("ciphertext", transit.getKey());
      String key = admin.list("transit/keys").getFirst();
      assertThat(admin.post("transit/decrypt/" + key, body).data().get("plaintext"))
          .isEqualTo(transit.getValue());
    }
  }

  /** Replaces the target's data, and unseals it with its own keys. */
  private static void restore(UnsealedSnapshot snapshot) throws IOException {
    byte[] archive = rewrite(snapshot, open(target));
    assertThat(Verification.of(archive).unknownContent()).isEmpty();
    LocalNode node = target.leader();
    target.admin().restore(Files.write(folder.resolve("rewritten.snap"), archive), false);
    Waiting.until("the node seals itself", Duration.ofSeconds(60), node::isSealed);
    node.unseal(target.keys());
    node.awaitUnsealed();
  }

  private static byte[] rewrite(UnsealedSnapshot snapshot, UnsealedSnapshot target)
      throws IOException {
    try (snapshot;
        target) {
      return Rewrites.archive(snapshot, target, SnapshotRewriter.Purpose.MOVE);
    }
  }

  private static UnsealedSnapshot open(LocalCluster cluster) throws IOException {
    Path file = cluster.admin().snapshot(Files.createTempFile(folder, "cluster", ".snap"));
    return open(file, cluster.keys().quorum());
  }

  private static UnsealedSnapshot open(Path file, List<String> unsealKeys) throws IOException {
    byte[] key = OpenableSnapshots.combine(unsealKeys.toArray(String[]::new));
    return new SealedSnapshot(new PackedArchive(() -> Files.newInputStream(file)))
        .unseal(SealCipher.forKey(key));
  }

  private static String encode(String path) {
    return java.net.URI.create("x:/" + path.replace(" ", "%20")).toASCIIString().substring(3);
  }
}
