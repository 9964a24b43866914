package vaultsnapshot.support.keys;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.backup.BackupFunction;
import vaultsnapshot.support.servers.vault.BaoApi;

/**
 * Judges a cluster on the day after a restore, through the server's API.
 *
 * @param retiredKeys quorums of unseal or recovery keys that must no longer work
 */
public record Aftermath(
    KeyedCluster cluster, List<List<String>> retiredKeys, Path auditLog, BackupFunction function) {
  public void assertHealthy() throws IOException {
    // A running node caches its seal's settings, so check the keys before the restart too.
    assertOnlyCurrentKeysWork();
    cluster.restart();
    assertOnlyCurrentKeysWork();

    String name = UUID.randomUUID().toString();
    cluster.admin().post("sys/policies/acl/" + name, Json.of("policy", "# " + name));
    assertThat(auditLog).as("the audit log").content().contains(name);

    Path backup = function.download(function.backUp(cluster.server()), cluster.newFile());
    assertThat(cluster.hunter(backup).read(backup).get("sys/policy/" + name))
        .as("the next backup")
        .contains(name);
  }

  private void assertOnlyCurrentKeysWork() {
    assertThat(generatesRootToken(cluster.shares())).as("the current keys work").isTrue();
    assertThat(retiredKeys).as("the retired keys").isNotEmpty().noneMatch(this::generatesRootToken);
  }

  private boolean generatesRootToken(List<String> shares) {
    BaoApi anonymous = cluster.server().leader().api();
    anonymous.delete("sys/generate-root/attempt");
    JsonObject attempt = anonymous.post("sys/generate-root/attempt").body();
    for (String share : shares) {
      JsonObject status =
          anonymous
              .call(
                  "POST",
                  "sys/generate-root/update",
                  Optional.of(Json.of("key", share, "nonce", attempt.get("nonce").getAsString())))
              .body();
      if (Json.bool(status, "complete").orElse(false)) {
        byte[] token = Base64.getDecoder().decode(status.get("encoded_token").getAsString());
        String otp = attempt.get("otp").getAsString();
        for (int i = 0; i < token.length; i++) {
          token[i] = (byte) (token[i] ^ otp.charAt(i));
        }
        return cluster.accepts(new String(token, UTF_8));
      }
    }
    return false;
  }
}
