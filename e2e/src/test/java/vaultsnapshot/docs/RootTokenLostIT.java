package vaultsnapshot.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import vaultsnapshot.support.backup.BackupFunction;
import vaultsnapshot.support.keys.KeyedCluster;
import vaultsnapshot.support.keys.KeyedCluster.Unseal;
import vaultsnapshot.support.manual.Page;
import vaultsnapshot.support.servers.vault.BaoSetup;
import vaultsnapshot.support.servers.vault.ClusterBuilder;
import vaultsnapshot.support.servers.vault.KvStore;
import vaultsnapshot.support.servers.vault.Product;

/** Follows root-token-lost.md on a rekeyed cluster. The shell still has the revoked root token. */
@Tag("both-products")
final class RootTokenLostIT {
  private static final boolean IS_VAULT = Product.chosen() == Product.VAULT;
  private static final String SEAL_KEY = "locked-out";

  private final Page page = Page.read("docs/outage/root-token-lost.md");
  private boolean hasSetting;

  RootTokenLostIT() throws IOException {}

  @Test
  void settingLetsTheCurrentKeysGenerateARootToken() throws Exception {
    try (KeyedCluster cluster = new KeyedCluster(Unseal.AUTO, SEAL_KEY, this::configure)) {
      lockOut(cluster);
      assertThatThrownBy(() -> generateToken(cluster)).hasMessageContaining("Code: 40");

      hasSetting = true;
      cluster.server().leader().configure(List.of(), SEAL_KEY);
      cluster.restart();

      String token = generateToken(cluster);
      assertThat(
              cluster.admin().withToken(token).get("auth/token/lookup-self").data().get("policies"))
          .hasToString("[\"root\"]");
    }
  }

  @Test
  void newClustersRootTokenReadsTheMovedData() throws Exception {
    Map<String, String> secret = Map.of("password", "moved");
    try (KeyedCluster source = new KeyedCluster(Unseal.AUTO, SEAL_KEY);
        KeyedCluster target = new KeyedCluster(Unseal.AUTO, IS_VAULT ? SEAL_KEY : "new")) {
      new BaoSetup(source.admin()).kv("kv").write("db", secret);
      BackupFunction function = new BackupFunction(source.admin());
      lockOut(source);
      Path snapshot = function.download(function.backUp(source.server()), source.newFile());
      source.server().leader().kill();

      target.restore(snapshot, source.input(), "--move", "--no-backup");

      assertThat(new KvStore(target.admin(), "kv").read("db")).contains(secret);
    }
  }

  @Test
  @Tag("openbao-only")
  void newClusterWithTheSameStaticKeyLosesItsRootToken() {
    assumeFalse(IS_VAULT, "Vault has no static seal");
    try (KeyedCluster source = new KeyedCluster(Unseal.AUTO, SEAL_KEY);
        KeyedCluster target = new KeyedCluster(Unseal.AUTO, SEAL_KEY)) {
      assertThat(target.restore(source.snapshot(), source.input(), "--move", "--no-backup"))
          .contains("Your current token will stop working");
      assertThat(target.accepts(target.server().keys().rootToken())).isFalse();
    }
  }

  private static void lockOut(KeyedCluster cluster) {
    cluster.rekey();
    cluster.admin().post("auth/token/revoke-self");
  }

  private void configure(JsonObject node) {
    String[] setting = page.inlineCode(IS_VAULT ? "enable_" : "disable_").split(" = ", 2);
    JsonObject block = IS_VAULT ? node : ClusterBuilder.listenerOf(node);
    block.remove(setting[0]);
    if (hasSetting) {
      block.add(setting[0], JsonParser.parseString(setting[1]));
    }
  }

  private String generateToken(KeyedCluster cluster) throws Exception {
    return IS_VAULT ? generateWithVault(cluster) : generateWithOpenBao(cluster);
  }

  private String generateWithVault(KeyedCluster cluster) throws Exception {
    String screen = cluster.type(page.inlineCode("vault operator generate-root -init"), _ -> "");
    String otp = find("(?m)^OTP +(\\S+)", screen);
    for (String share : cluster.shares()) {
      screen =
          cluster.type(
              "vault operator generate-root", shown -> shown.endsWith("hidden): ") ? share : "");
    }
    String decode =
        page.inlineCode("vault operator generate-root -decode")
            .replace("=OTP", "=" + otp)
            .replace("ENCODED", find("Encoded Token +(\\S+)", screen));
    return cluster.type(decode, _ -> "").strip();
  }

  private String generateWithOpenBao(KeyedCluster cluster) throws Exception {
    String screen = cluster.type(page.inlineCode("bao write -f"), _ -> "");
    String otp = find("otp +(\\S+)", screen);
    String submit =
        page.inlineCode("bao write sys").replace("NONCE", find("nonce +(\\S+)", screen));
    for (String share : cluster.shares()) {
      screen = cluster.type("echo " + share + " | " + submit, _ -> "");
    }
    String input = "(echo %s; echo %s) | ".formatted(find("encoded_token +(\\S+)", screen), otp);
    return cluster.type(input + page.blocks("text"), _ -> "").strip();
  }

  private static String find(String pattern, String text) {
    Matcher matcher = Pattern.compile(pattern).matcher(text);
    assertThat(matcher.find()).as("%s in %s", pattern, text).isTrue();
    return matcher.group(1);
  }
}
