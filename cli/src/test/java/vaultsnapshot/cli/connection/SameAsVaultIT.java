package vaultsnapshot.cli.connection;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import vaultsnapshot.core.config.ProxySettings;
import vaultsnapshot.core.errors.ConnectionHelp;
import vaultsnapshot.core.errors.InputProblems;
import vaultsnapshot.core.secret.ClusterSecret;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.vault.VaultClient;
import vaultsnapshot.support.Repository;
import vaultsnapshot.support.commands.TestCommandLine;
import vaultsnapshot.support.fakes.RefusingPort;
import vaultsnapshot.support.fakes.SharedCertificates;
import vaultsnapshot.support.servers.LocalCa;
import vaultsnapshot.support.servers.proxies.ConnectProxy;
import vaultsnapshot.support.servers.proxies.Listeners;
import vaultsnapshot.support.servers.proxies.SocksProxy;
import vaultsnapshot.support.servers.vault.BaoApi;
import vaultsnapshot.support.servers.vault.Product;

/**
 * Wherever {@code bao status} or {@code vault status} connects, the CLI connects too, or its error
 * or the manual's table has the real cause.
 */
final class SameAsVaultIT {
  private static final List<Case> CASES = new ArrayList<>();

  @AutoClose private static Listeners server;
  @AutoClose private static SocksProxy socks;
  @AutoClose private static ConnectProxy tunnel;
  @AutoClose private static RefusingPort deadProxy;
  private static BaoApi admin;
  private static String clusterCa;
  private static String pkiCa;
  private static String bothCas;
  private static URI plain;
  private static URI mutual;
  private static URI withoutClientCertificates;

  /** A shell's variables, and what each client does with them. By default, both connect. */
  static final class Case {
    private final String name;
    private final Map<String, String> variables = new HashMap<>();
    private boolean judgeConnects = true;
    private Optional<String> observed = Optional.empty();
    private Optional<String> causeInTable = Optional.empty();

    Case(String name, Object address) {
      this.name = name;
      variables.put("VAULT_ADDR", address.toString());
      variables.put("VAULT_CACERT", bothCas);
      CASES.add(this);
    }

    Case with(String variable, String value) {
      variables.put(variable, value);
      return this;
    }

    Case without(String variable) {
      variables.remove(variable);
      return this;
    }

    Case judgeFails() {
      judgeConnects = false;
      return this;
    }

    Case failsWith(String text) {
      observed = Optional.of(text);
      return this;
    }

    void explainedBy(String cause) {
      causeInTable = Optional.of(cause);
    }

    @Override
    public String toString() {
      return name;
    }
  }

  @BeforeAll
  static void start() {
    server = new Listeners();
    admin = server.cluster().admin();
    admin.post("sys/mounts/pki", Json.of("type", "pki"));
    pkiCa =
        admin
            .post("pki/root/generate/internal", Json.of("common_name", "ca", "key_type", "ec"))
            .text("certificate");
    admin.post("sys/auth/cert", Json.of("type", "cert"));
    admin.post("auth/cert/certs/backup", Json.of("certificate", pkiCa));
    clusterCa = server.cluster().ca().pem();
    bothCas = server.file(clusterCa + pkiCa);
    plain = server.add(Json.of());
    withoutClientCertificates = server.add(Json.of("tls_disable_client_certs", "true"));

    addClientCertificates();
    addCas();
    addProxies();
    addServerCertificates();
    addGateways();
    server.start();
  }

  private static void addClientCertificates() {
    JsonObject required =
        Json.of("tls_require_and_verify_client_cert", "true", "tls_client_ca_file", bothCas);
    mutual = server.add(required.deepCopy());
    required.addProperty("tls_max_version", "tls12");
    URI mutualWithTls12 = server.add(required);
    Map.of("rsa", List.of(2048), "ec", List.of(256, 384, 521), "ed25519", List.of(0))
        .forEach((type, sizes) ->
            sizes.forEach(bits -> {
              JsonObject client = issue(Json.of("key_type", type, "key_bits", bits));
              new Case("client key: " + type + " " + bits, mutual)
                  .with("VAULT_CLIENT_CERT", server.file(text(client, "certificate")))
                  .with("VAULT_CLIENT_KEY", server.file(text(client, "private_key")));
            }));
    if (Product.chosen() == Product.OPENBAO) {
      JsonObject client = issue(Json.of("key_type", "ec"));
      new Case("client key in a variable", mutual)
          .with("BAO_CLIENT_CERT_BYTES", text(client, "certificate"))
          .with("BAO_CLIENT_KEY_BYTES", text(client, "private_key"));
    }
    for (URI address : List.of(mutual, mutualWithTls12)) {
      new Case("no client certificate", address).judgeFails().failsWith("VAULT_CLIENT_CERT");
    }
  }

  private static void addCas() {
    String odd = SharedCertificates.CA_WITHOUT_SUBJECT;
    String other = new LocalCa().pem();
    new Case("CA in a variable", plain)
        .without("VAULT_CACERT")
        .with("VAULT_CACERT_BYTES", clusterCa);
    new Case("CA file wins", plain).with("VAULT_CACERT_BYTES", other);
    new Case("CA without a subject", plain).with("VAULT_CACERT", server.file(odd + clusterCa));
    new Case("skipped CA is named", plain)
        .with("VAULT_CACERT", server.file(other + odd))
        .judgeFails()
        .failsWith("Java can't parse them: certificate 2 of 2");
    new Case("no CA remains", plain)
        .with("VAULT_CACERT", server.file(odd))
        .judgeFails()
        .failsWith("no certificate that Java can parse")
        .explainedBy("without a subject");
    new Case("SSL_CERT_FILE", plain)
        .without("VAULT_CACERT")
        .with("SSL_CERT_FILE", bothCas)
        .failsWith("ignores them: SSL_CERT_FILE");
    new Case("VAULT_SKIP_VERIFY", plain)
        .without("VAULT_CACERT")
        .with("VAULT_SKIP_VERIFY", "true")
        .failsWith("ignores them: VAULT_SKIP_VERIFY");
    new Case("server name with a dot", plain).with("VAULT_TLS_SERVER_NAME", SocksProxy.NAME + ".");
    new Case("wrong server name", plain)
        .with("VAULT_TLS_SERVER_NAME", "other.invalid.")
        .judgeFails()
        .failsWith("use a name from the certificate");
  }

  /** Only the proxies can resolve the name, so a client that bypasses them fails. */
  private static void addProxies() {
    String named = "https://" + SocksProxy.NAME + ":" + plain.getPort();
    socks = new SocksProxy();
    tunnel = ConnectProxy.forAllNames(plain);
    deadProxy = new RefusingPort();
    String dead = deadProxy.address().getAuthority();
    String viaSocks = "socks5://" + socks.authority();
    for (String variable : List.of("VAULT_PROXY_ADDR", "VAULT_HTTP_PROXY")) {
      new Case(variable + " ignores NO_PROXY", named)
          .with(variable, tunnel.variable())
          .with("HTTPS_PROXY", "http://" + dead)
          .with("NO_PROXY", "*");
    }
    new Case("VAULT_PROXY_ADDR wins", named)
        .with("VAULT_PROXY_ADDR", tunnel.variable())
        .with("VAULT_HTTP_PROXY", "http://" + dead);
    new Case("proxy covers loopback", "https://" + dead)
        .with("VAULT_PROXY_ADDR", tunnel.variable());
    new Case("SOCKS", named).with("HTTPS_PROXY", viaSocks);
    new Case("SOCKS to an IP address", plain).with("VAULT_PROXY_ADDR", viaSocks);
    new Case("SOCKS with a password", named)
        .with("VAULT_PROXY_ADDR", "socks5h://me:pass@" + socks.authority());
    new Case("SOCKS isn't used for loopback", plain).with("HTTPS_PROXY", "socks5://" + dead);
    new Case("SOCKS with a wrong password", named)
        .with("VAULT_PROXY_ADDR", "socks5://me:canary@" + socks.authority())
        .judgeFails()
        .failsWith("the proxy rejected the user name or password");
    new Case("SOCKS to an unknown name", "https://other.invalid")
        .with("VAULT_PROXY_ADDR", viaSocks)
        .judgeFails()
        .failsWith("the proxy returned 'host unreachable'");
    new Case("SOCKS proxy is down", plain)
        .with("VAULT_PROXY_ADDR", "socks5://" + dead)
        .judgeFails()
        .failsWith("the proxy can't be reached");
  }

  private static void addServerCertificates() {
    new Case(
            "no digitalSignature",
            listenerWith(issue(Json.of("key_type", "rsa", "key_usage", "KeyEncipherment"))))
        .failsWith("KeyUsage does not allow digital signatures")
        .explainedBy("digitalSignature");
    new Case("no serverAuth", listenerWith(issue(Json.of("key_type", "ec", "server_flag", false))))
        .judgeFails()
        .failsWith("Extended key usage does not permit")
        .explainedBy("serverAuth");
    if (Product.chosen() == Product.OPENBAO) {
      new Case("ML-DSA", listenerWith(issue(Json.of("key_type", "mldsa", "key_bits", 65))))
          .failsWith("handshake_failure")
          .explainedBy("ML-DSA");
    }
    // Java 27 has this key exchange.
    if (Product.chosen() == Product.OPENBAO && Runtime.version().feature() < 27) {
      JsonObject postQuantum = Json.of("tls_key_exchange_preferences", List.of("X25519MLKEM768"));
      new Case("only X25519MLKEM768", server.add(postQuantum))
          .failsWith("handshake_failure")
          .explainedBy("X25519MLKEM768");
    }
  }

  private static void addGateways() {
    for (int status : List.of(301, 308)) {
      String redirect = "return %d %s$request_uri".formatted(status, plain);
      Case ingress = new Case("ingress returns " + status, server.addGateway("http", redirect));
      ingress.judgeConnects = status == 301;
      ingress.failsWith("a redirect with status").explainedBy("redirects `http://` to `https://`");
    }
    String loop = "return 308 https://$http_host$request_uri";
    new Case("ingress redirects to itself", server.addGateway("https", loop))
        .judgeFails()
        .failsWith("a redirect with status")
        .explainedBy("terminates TLS in front of it");
    new Case(
            "proxy speaks HTTP",
            server.addGateway("https", "proxy_pass http://" + plain.getAuthority()))
        .judgeFails()
        .failsWith("a proxy forwards it without TLS");
    new Case("error page", server.addGateway("https", "return 500"))
        .judgeFails()
        .failsWith("an error that doesn't come from Vault")
        .explainedBy("gateway's own error page");
  }

  @ParameterizedTest
  @FieldSource("CASES")
  void cliConnectsOrSaysWhyNot(Case shell) throws Exception {
    ProcessBuilder judge = new ProcessBuilder(Product.chosen().program().toString(), "status");
    judge.environment().clear();
    judge.environment().putAll(shell.variables);
    judge.environment().putAll(Map.of("VAULT_MAX_RETRIES", "0", "HOME", "/nonexistent"));
    Process status = judge.redirectErrorStream(true).start();
    String verdict = new String(status.getInputStream().readAllBytes(), UTF_8);
    assertThat(status.waitFor() == 0).as(verdict).isEqualTo(shell.judgeConnects);
    TestCommandLine cli =
        new TestCommandLine(
            shell.with("VAULT_TOKEN", server.cluster().keys().rootToken()).variables);

    int exitCode = cli.run(List.of(), "raft", "peers");

    assertThat(exitCode == 0).as(cli.err()).isEqualTo(shell.observed.isEmpty());
    assertThat(cli.err()).contains(shell.observed.orElse("")).doesNotContain("canary");
    if (shell.causeInTable.isPresent()) {
      assertOnlyTheTableNamesACause(
          cli.err(), shell.observed.orElseThrow(), shell.causeInTable.get());
    }
  }

  @Test
  void functionLogsInWithAKeyAsPkiIssuesIt() throws Exception {
    logInWithCertificate(mutual);
  }

  @Test
  void listenerThatDisablesClientCertificatesIsInTheTable() {
    assertThatThrownBy(() -> logInWithCertificate(withoutClientCertificates))
        .satisfies(failure ->
            assertOnlyTheTableNamesACause(
                failure.getMessage(),
                "didn't ask for a client certificate",
                "tls_disable_client_certs"));
  }

  private static void logInWithCertificate(URI address) throws IOException, InterruptedException {
    JsonObject client = issue(Json.of("key_type", "ec"));
    JsonObject json =
        Json.of(
            "ca_cert",
            SharedCertificates.CA_WITHOUT_SUBJECT + clusterCa,
            "tls_server_name",
            "localhost.",
            "client_cert",
            text(client, "certificate"),
            "client_key",
            text(client, "private_key"));
    InputProblems problems = new InputProblems();
    ClusterSecret secret = ClusterSecret.parse(json.toString(), key -> key, problems);
    problems.throwIfAny("secret");
    try (VaultClient vault =
        new VaultClient(
            secret.toVaultSettings(List.of(address), ProxySettings.NONE),
            Instant.now().plusSeconds(60))) {
      vault.login(vault.findActiveNode(), secret.login());
    }
  }

  private static void assertOnlyTheTableNamesACause(String error, String observed, String cause)
      throws IOException {
    assertThat(error)
        .contains(observed, ConnectionHelp.SEE_TROUBLESHOOTING)
        .doesNotContain("ca_cert", "client_cert", "login page", "api_addr", "no error message");
    assertThat(Files.readAllLines(Repository.file("docs/recover/network.md")))
        .anyMatch(row -> row.startsWith("|") && row.contains(observed) && row.contains(cause));
  }

  private static URI listenerWith(JsonObject issued) {
    return server.add(text(issued, "certificate") + "\n" + text(issued, "private_key"), Json.of());
  }

  private static JsonObject issue(JsonObject role) {
    role.addProperty("allow_any_name", true);
    admin.post("pki/roles/any", role);
    return admin
        .post(
            "pki/issue/any",
            Json.of("common_name", "localhost", "ip_sans", "127.0.0.1", "ttl", "1h"))
        .data();
  }

  private static String text(JsonObject json, String field) {
    return json.get(field).getAsString();
  }
}
