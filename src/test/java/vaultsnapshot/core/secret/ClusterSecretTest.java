package vaultsnapshot.core.secret;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import okhttp3.tls.HeldCertificate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.core.config.Secret;
import vaultsnapshot.core.errors.InputProblems;
import vaultsnapshot.support.Seed;
import vaultsnapshot.support.servers.LocalCa;

final class ClusterSecretTest {
  private static final LocalCa CA = new LocalCa();

  private final InputProblems problems = new InputProblems();

  @Test
  void loginMethodIsInferredFromKeys() {
    Secret one = new Secret("1");
    assertThat(login("{'token':'1'}")).isEqualTo(new Login.Token(one));
    assertThat(login("{'role_id':'r','secret_id':'1'}"))
        .isEqualTo(new Login.AppRole("approle", "r", Optional.of(one)));
    assertThat(login("{'username':'u','password':'1','mount':'auth/people'}"))
        .isEqualTo(new Login.Userpass("people", "u", one));
    assertThat(login("{'jwt':'1','role':'r'}"))
        .isEqualTo(new Login.Jwt("jwt", Optional.of("r"), one));
    assertThat(login("{'role':'r','server_id':'vault','sts_region':'eu-west-1'}"))
        .isEqualTo(
            new Login.Aws(
                "aws",
                Optional.of("r"),
                Optional.of("vault"),
                Optional.of("eu-west-1"),
                List.of()));
  }

  @Test
  void secretOfAnEarlyVersionWorks() {
    assertThat(login("{'token':'1','address':'https://vault:8200','namespace':'admin'}"))
        .isEqualTo(new Login.Token(new Secret("1")));
  }

  @Test
  void explicitLoginMethodIsUsed() {
    assertThat(login("{'method':'ldap','username':'u','password':' 1\\r\\n'}"))
        .isEqualTo(new Login.Ldap("ldap", "u", new Secret(" 1")));
    assertThat(login("{'method':'aws'}"))
        .isEqualTo(
            new Login.Aws("aws", Optional.empty(), Optional.empty(), Optional.empty(), List.of()));
  }

  @ParameterizedTest
  @ValueSource(strings = {"'method':'aws'", "'role':'r'", "'sts_region':'eu-west-1'"})
  void blankKeysAreNotBlamedIfAwsIsIntended(String setting) {
    assertThat(login("{'role_id':''," + setting + "}")).isEqualTo(login("{" + setting + "}"));
  }

  @Test
  void connectionSettingsAreRead() {
    ClusterSecret secret =
        read(
            "{'token':'1','tls_server_name':'vault.example.com',"
                + "'allowed_hosts':'vault-1.example.com, *.vault.example.com','ca_cert':'"
                + CA.pem().replace("\n", "\\\\n")
                + "'}");
    assertThat(problems.messages()).isEmpty();
    assertThat(secret.caCertificates()).hasSize(1);
    assertThat(secret.tlsServerName()).contains("vault.example.com");
    assertThat(secret.allowedHosts()).hasSize(2);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'roleId':'r','secretId':'1'}",
        "{'role-id':'r','secret-id':'1'}",
        "{'ROLE_ID':'r','Secret ID':'1'}",
        "{'role_id ':'r','secret_id':1}",
        "{'VAULT_ROLE_ID':'r','VAULT_SECRET_ID':'1','method':'AppRole'}",
        "{'role_id':'r','secret_id':'1','token':'','username':null,'allowed_hosts':[]}",
        "{'role_id':'r','roleId':'r','secret_id':'1'}",
      })
  void keysAreReadInAllSpellings(String json) {
    assertThat(login(json))
        .isEqualTo(new Login.AppRole("approle", "r", Optional.of(new Secret("1"))));
  }

  @Test
  void eachLoginCanHaveClientCertificate() {
    HeldCertificate client = CA.clientCertificate("backup");
    ClusterSecret secret =
        read(
            "{'jwt':'1','client_cert':'%s','client_key':'%s'}"
                .formatted(client.certificatePem(), client.privateKeyPkcs8Pem()));
    assertThat(problems.messages()).isEmpty();
    assertThat(secret.login()).isInstanceOf(Login.Jwt.class);
    assertThat(secret.clientCertificate().orElseThrow().chain())
        .containsExactly(client.certificate());
  }

  @Test
  void listsAreRead() {
    String pem = CA.pem().replace("\n", "\\n");
    ClusterSecret secret =
        read(
            "{'token':'1','allowed_hosts':['a.example.com','b.example.com'],'ca_cert':['%s','%s']}"
                .formatted(pem, pem));
    assertThat(problems.messages()).isEmpty();
    assertThat(secret.allowedHosts()).hasSize(2);
    assertThat(secret.caCertificates()).hasSize(2);
  }

  @ParameterizedTest
  @CsvSource({"note", "Notes", "comment", "description"})
  void remarkIsNeverATypo(String key) {
    for (String login : List.of("'method':'aws'", "'role':'backup'", "'role_id':'r'")) {
      ClusterSecret secret = read("{%s,'%s':'Ask the platform team'}".formatted(login, key));
      assertThat(secret.unknownKeysWarning().orElseThrow()).contains(key);
    }
    assertThat(problems.messages()).isEmpty();
    read("{'method':'cert','%s':'Ask the platform team'}".formatted(key));
    assertThat(problems.messages()).allMatch(problem -> problem.startsWith("client_"));
  }

  @Test
  void problemWithManyKeysIsShort() {
    read(
        IntStream.range(0, 5_000)
            .mapToObj("'key%d':'x'"::formatted)
            .collect(Collectors.joining(",", "{'role_id':'r',", "}")));
    assertThat(problems.messages())
        .singleElement()
        .asString()
        .contains("and 4990 more")
        .hasSizeLessThan(500);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "canary | The Secrets Manager secret isn't a JSON object",
        "{'role_id':'canary','token':{}} | token must be a string",
        "{'token':'','secret_id':'canary'} | role_id is missing",
        "{'token':'t','role':'canary'} | role isn't used by the token auth method",
        "{'username':'u','passwort':'canary'} | passwort looks like a misspelling of password",
        "{'token':'t','ca_cret':'canary'} | ca_cret looks like a misspelling of ca_cert",
        "{'role_id':'r','secret_id_accessor':'canary'} | secret_id is missing, and",
        "{'role_id':'r','canary':'x'} | secret_id is missing, and",
        "{'vault_login':'canary'} | method is missing, and",
        "{'role':'r','oidc_token':'canary'} | method is missing, and",
        "{'token':'canary','VAULT_TOKEN':'canary2'} | VAULT_TOKEN is set twice",
        "{'method':'canary'} | method must be token, approle",
        "{'token':'t','ca_cert':'canary'} | ca_cert contains no certificate",
        "{'client_cert':'canary','client_key':'canary'} | client_key isn't an unencrypted RSA",
        "{'token':'t','allowed_hosts':'canary/'} | allowed_hosts must be a list of hosts",
        "{'token':'t','tls_server_name':'canary!'} | tls_server_name must be a host name",
        "{'role':'r','sts_region':'canary'} | sts_region must be a Region"
      })
  void problemShowsTheKeyButNoValue(String json, String problem) {
    read(json);
    assertThat(problems.messages())
        .anySatisfy(found -> assertThat(found).startsWith(problem))
        .noneSatisfy(found -> assertThat(found).contains("canary"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        ",}",
        " 'canary':1}",
        "}canary",
        ",canary:1}",
        ",'a':'\\canary'}",
        ",'a':'\\ucanary'}",
        ""
      })
  void syntaxErrorHasItsPositionButNoText(String end) {
    Random random = Seed.random();
    for (int run = 0; run < 20; run++) {
      int breaks = random.nextInt(1, 50);
      String valid = " ".repeat(random.nextInt(2_000)) + "'canary at line 0 column 0':'canary'";

      read("{" + "\n".repeat(breaks) + valid + end);

      String problem = problems.messages().getLast();
      assertThat(problem)
          .contains("near line " + (breaks + 1) + ", column ")
          .doesNotContain("canary");
      assertThat(Integer.parseInt(problem.replaceFirst(".*column (\\d+).*", "$1")))
          .isBetween(valid.length() + 1, valid.length() + end.length() + 1);
    }
  }

  @Test
  void allProblemsAreReportedTogether() {
    read("{'method':'cert','ca_cert':'x','jwt':'x'}");
    assertThat(problems.messages())
        .extracting(problem -> problem.replaceFirst(" .*", ""))
        .containsExactlyInAnyOrderElementsOf(
            List.of("client_cert", "client_key", "ca_cert", "jwt"));
  }

  @Test
  void randomMisspellingsAreRejectedAndRandomKeysAreHidden() {
    Random random = Seed.random();
    for (int run = 1; run <= 100; run++) {
      StringBuilder typo = new StringBuilder("tlsservername");
      for (int edit = 0; edit < 2; edit++) {
        int at = random.nextInt(typo.length());
        switch (random.nextInt(3)) {
          case 0 -> typo.insert(at, 'x');
          case 1 -> typo.setCharAt(at, 'x');
          default -> typo.deleteCharAt(at);
        }
      }
      assertThat(SecretKeyNames.knownKeysSimilarTo(typo.toString())).contains("tls_server_name");
      String password =
          random.ints(12, 'a', 'z').mapToObj(Character::toString).collect(Collectors.joining());
      assertThat(read("{'token':'t','" + password + "':'x'}").unknownKeys())
          .containsExactly("(hidden)");
    }
    assertThat(SecretKeyNames.knownKeysSimilarTo("xxx_server_name")).isEmpty();
    assertThat(problems.messages()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'role_id':'r','secret_id':'1','secret_id_accessor':'a','secret_id_ttl':0}",
        "{'role_id':'r','secret_id':'1','secret_id2':'a'}",
        "{'token':'t','rotated_at':1,'rotatedAt':2,'metadata':{'by':['job']}}",
        "{'role_id':'r','secret_id':'1','note':'a'}",
        "{'method':'aws','rotated_at':1}",
        "{'role':'r','sts_region':'eusc-de-east-1'}",
        "{'role':'r','sts_region':'eu-west-1','rotated_at':1}"
      })
  void extraKeysAreTolerated(String json) {
    read(json);
    assertThat(problems.messages()).isEmpty();
  }

  private Login login(String json) {
    Login login = read(json).login();
    assertThat(problems.messages()).isEmpty();
    return login;
  }

  private ClusterSecret read(String json) {
    return ClusterSecret.parse(json.replace('\'', '"'), key -> key, problems);
  }
}
