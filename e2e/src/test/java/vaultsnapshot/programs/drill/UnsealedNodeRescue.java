package vaultsnapshot.programs.drill;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.manual.Page;
import vaultsnapshot.support.operator.KvEngines;
import vaultsnapshot.support.servers.vault.BaoApi;

/** The work that only a node without its KMS key still has, and that kms-key-lost.md saves. */
final class UnsealedNodeRescue {
  private static final String PLAINTEXT = "b3JkZXI=";
  private static final JsonObject EARLIER = Json.of("password", "earlier");

  /** Has the two fields in which KV v2 wraps a secret, which mislead {@code -field=data}. */
  private static final JsonObject LATER =
      Json.of("password", "later", "data", "two\nlines", "metadata", Json.of("version", "1"));

  private final Instant snapshotTime;
  private JsonObject ciphertext = Json.of();

  /** Writes the data that the snapshot has. */
  UnsealedNodeRescue(BaoApi admin) throws InterruptedException {
    KvEngines.mount(admin, "secret", "2");
    KvEngines.mount(admin, "legacy", "1");
    admin.post("secret/data/untouched", Json.of("data", EARLIER));
    admin.post("secret/data/app/changed", Json.of("data", EARLIER));
    admin.post("secret/data/app/deleted", Json.of("data", EARLIER));
    admin.post("legacy/changed", EARLIER);
    admin.post("sys/mounts/transit", Json.of("type", "transit"));
    admin.post("transit/keys/orders");
    admin.post("transit/keys/signing", Json.of("type", "ed25519"));
    admin.post("transit/keys/checksums", Json.of("type", "hmac", "key_size", 32));
    // The page compares whole seconds.
    Thread.sleep(1_000);
    snapshotTime = Instant.now().truncatedTo(ChronoUnit.SECONDS);
  }

  void workAfterSnapshot(BaoApi admin) {
    admin.post("secret/data/app/changed", Json.of("data", LATER));
    admin.post("secret/data/app/team/added", Json.of("data", LATER));
    admin.post("secret/data/app/deleted", Json.of("data", LATER));
    admin.post("secret/delete/app/deleted", Json.of("versions", List.of(2)));
    admin.post("legacy/changed", LATER);
    admin.post("transit/keys/orders/rotate");
    ciphertext = admin.post("transit/encrypt/orders", Json.of("plaintext", PLAINTEXT)).data();
  }

  /** Returns the page's commands up to the list of transit keys, for both KV mounts. */
  List<String> searchCommands(Page page) {
    List<String> blocks = new ArrayList<>();
    for (String block : page.section("Save newer data").commandBlocks()) {
      blocks.add(
          block
              .replace("2026-12-17T06:00:00", snapshotTime.toString().replace("Z", ""))
              .replace("save_newer secret/", "save_newer secret/; save_newer legacy/"));
    }
    blocks.removeLast();
    return blocks;
  }

  /** Judges the list of transit keys, and returns the command that exports the changed one. */
  String exportCommand(Page page, String listedKeys) {
    String rotatedAt = listedKeys.replaceFirst("(?s).*orders (\\S+).*", "$1");
    assertThat(Instant.parse(rotatedAt)).isAfterOrEqualTo(snapshotTime);
    assertThat(listedKeys).containsPattern("signing \\d{4}-").contains("checksums ");
    return page.section("Save newer data").commandBlocks().getLast();
  }

  void assertRescued(BaoApi admin) {
    assertThat(admin.post("transit/decrypt/orders", ciphertext).text("plaintext"))
        .isEqualTo(PLAINTEXT);
    assertThat(admin.get("secret/data/app/changed").data().get("data")).isEqualTo(LATER);
    assertThat(admin.get("secret/data/app/team/added").data().get("data")).isEqualTo(LATER);
    assertThat(admin.get("legacy/changed").data()).isEqualTo(LATER);
    assertThat(admin.get("secret/metadata/untouched").text("current_version"))
        .as("the version of a secret that needed no rescue")
        .isEqualTo("1");
    assertThat(admin.get("secret/data/app/deleted").data().get("data"))
        .as("a secret whose latest version couldn't be saved")
        .isEqualTo(EARLIER);
  }
}
