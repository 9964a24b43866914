package vaultsnapshot.support.servers.vault;

import static org.assertj.core.api.Assertions.assertThat;
import static vaultsnapshot.support.JsonText.json;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A secret, a user, a transit key and a CA, as most clusters have them. */
public final class SampleData {
  private static final Map<String, String> SECRET = Map.of("value", "original");
  private static final String PLAINTEXT = "aGVsbG8=";

  private final String ciphertext;
  private final String issuer;

  private SampleData(String ciphertext, String issuer) {
    this.ciphertext = ciphertext;
    this.issuer = issuer;
  }

  /** Creates the data in a cluster that has none of it. */
  public static SampleData create(BaoApi admin) {
    BaoSetup setup = new BaoSetup(admin);
    setup.kv("app").write("db", SECRET);
    setup.policy("reader", "path \"app/*\" { capabilities = [\"read\"] }");
    setup.enableAuth("userpass", "people");
    setup.user("people", "ann", "secret", List.of("reader"));
    admin.post("sys/mounts/transit", json("{'type':'transit'}"));
    admin.post("transit/keys/payments");
    admin.post("sys/mounts/pki", json("{'type':'pki'}"));
    String issuer =
        admin
            .post("pki/root/generate/internal", json("{'common_name':'CA','key_type':'ec'}"))
            .text("certificate");
    admin.post("pki/roles/server", json("{'allow_any_name':true,'key_type':'ec','max_ttl':'1h'}"));
    return new SampleData(
        admin
            .post("transit/encrypt/payments", json("{'plaintext':'" + PLAINTEXT + "'}"))
            .text("ciphertext"),
        issuer);
  }

  /** Checks that all of it works in another cluster. */
  public void assertUsable(BaoApi admin) {
    BaoAnswer login = admin.post("auth/people/login/ann", json("{'password':'secret'}"));
    BaoApi user = admin.withToken(login.token());
    assertThat(new KvStore(user, "app").read("db")).isEqualTo(Optional.of(SECRET));
    assertThat(
            admin
                .post("transit/decrypt/payments", json("{'ciphertext':'" + ciphertext + "'}"))
                .text("plaintext"))
        .isEqualTo(PLAINTEXT);
    assertThat(admin.post("pki/issue/server", json("{'common_name':'server'}")).text("issuing_ca"))
        .isEqualTo(issuer);
  }
}
