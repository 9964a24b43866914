package vaultsnapshot.cli.connection;

import static java.nio.charset.StandardCharsets.UTF_16;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import okhttp3.tls.HeldCertificate;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.account.AwsSessions;
import vaultsnapshot.cli.context.ExitCode;
import vaultsnapshot.core.config.Environment;
import vaultsnapshot.core.config.ProxySettings;
import vaultsnapshot.core.config.Settings;
import vaultsnapshot.core.errors.InputProblems;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.commands.TestCommandLine;
import vaultsnapshot.support.fakes.FakeVault;
import vaultsnapshot.support.fakes.RefusingPort;
import vaultsnapshot.support.fakes.SharedCertificates;
import vaultsnapshot.support.servers.LocalCa;
import vaultsnapshot.vault.VaultVariables;

final class VaultVariablesTest {
  // Errors show which address a command uses.
  @AutoClose private final RefusingPort vaultPort = new RefusingPort();
  @AutoClose private final RefusingPort baoPort = new RefusingPort();
  private final String vault = vaultPort.address().toString();
  private final String bao = baoPort.address().toString();
  private TestCommandLine cli = new TestCommandLine(Map.of());

  @Test
  void baoVariableReplacesUnsetVaultVariable() {
    assertThat(run(Map.of("BAO_TOKEN", "t", "BAO_ADDR", bao, "VAULT_ADDR", " "), "raft", "peers"))
        .isEqualTo(ExitCode.FAILED);
    assertThat(cli.err()).contains(bao + " (");
    assertThat(run(Map.of("BAO_TOKEN", "t", "BAO_ADDR", bao, "VAULT_ADDR", vault), "raft", "peers"))
        .isEqualTo(ExitCode.FAILED);
    assertThat(cli.err()).contains(vault + " (").doesNotContain(bao);
  }

  @Test
  void differingVariablesAreNamedOnceWithoutTheirValues() {
    Map<String, String> variables =
        Map.of(
            "VAULT_ADDR",
            vault,
            "BAO_ADDR",
            vault + "/",
            "VAULT_TOKEN",
            "canary-1",
            "BAO_TOKEN",
            "canary-2",
            "VAULT_FORMAT",
            "json",
            "BAO_FORMAT",
            "yaml",
            "BAO_NAMESPACE",
            "team");
    run(variables, "raft", "peers");
    assertThat(cli.err())
        .containsOnlyOnce("VAULT_TOKEN and BAO_TOKEN")
        .doesNotContain("canary", "BAO_ADDR", "BAO_FORMAT", "BAO_NAMESPACE");
    run(variables, "version");
    assertThat(cli.err()).isEmpty();
  }

  @Test
  void problemsNameTheVariableThatIsSet() {
    Map<String, String> variables =
        Map.of(
            "BAO_ADDR", "http://vault.example.com",
            "BAO_TOKEN", "two words",
            "BAO_CACERT", "no-such-file",
            "BAO_TLS_SERVER_NAME", "-");
    assertThat(run(variables, "recover", "secret/app/db")).isEqualTo(ExitCode.USAGE);
    assertThat(cli.err())
        .contains("BAO_ADDR is", "BAO_CACERT is", "BAO_TLS_SERVER_NAME must")
        .doesNotContain("VAULT_", "two words");
  }

  /** PowerShell writes such files. */
  @Test
  void certificateIsReadFromUtf16(@TempDir Path folder) throws IOException {
    Path file = Files.writeString(folder.resolve("ca.pem"), new LocalCa().pem(), UTF_16);
    Map<String, String> variables =
        Map.of("VAULT_ADDR", "https://vault.example.com", "VAULT_CACERT", file.toString());
    Environment environment = new Environment(variables, new InputProblems());
    assertThat(VaultVariables.readSettings(environment).caCertificates()).hasSize(1);
    assertThat(environment.problems().messages()).isEmpty();
  }

  @Test
  void tokenOfTheLastLoginIsUsed(@TempDir Path home) throws IOException {
    Files.writeString(home.resolve(".vault-token"), FakeVault.TOKEN + "\n");
    try (FakeVault node = FakeVault.startWithoutTls().asLeader()) {
      String peers = "/v1/sys/storage/raft/configuration";
      Map<String, String> variables =
          Map.of("VAULT_ADDR", node.address().toString(), "HOME", home.toString());
      run(variables, "raft", "peers");
      assertThat(node.requests(peers).getLast().getHeaders().get("X-Vault-Token"))
          .isEqualTo(FakeVault.TOKEN);
      Map<String, String> withToken = new HashMap<>(variables);
      withToken.put("BAO_TOKEN", "t");
      run(withToken, "raft", "peers");
      assertThat(node.requests(peers).getLast().getHeaders().get("X-Vault-Token")).isEqualTo("t");
    }
  }

  @Test
  void tokenHelperWinsOverAnOldTokenFile(@TempDir Path home) throws IOException {
    useHelper(home, "echo \"$1 $VAULT_ADDR\" >> \"$HOME/calls\"; echo new");

    assertThat(sentToken(home, "VAULT_ADDR", Map.of())).isEqualTo("new");
    assertThat(Files.readString(home.resolve("calls"))).matches("get http://\\S+\n");
  }

  @Test
  void helperWithoutATokenMeansNoLogin(@TempDir Path home) throws IOException {
    useHelper(home, "true");

    assertThat(sentToken(home, "VAULT_ADDR", Map.of())).isEmpty();
    assertThat(cli.err()).contains("run 'vault login'");
  }

  @Test
  void failedHelperIsNamed(@TempDir Path home) throws IOException {
    Path helper = useHelper(home, "echo half; exit 7");

    assertThat(sentToken(home, "VAULT_ADDR", Map.of())).isEmpty();
    assertThat(cli.err()).contains("The token helper " + helper + " failed with exit code 7");
  }

  @Test
  void variableWinsOverTheHelper(@TempDir Path home) throws IOException {
    useHelper(home, "echo half; exit 7");

    assertThat(sentToken(home, "VAULT_ADDR", Map.of("VAULT_TOKEN", "set"))).isEqualTo("set");
  }

  @Test
  void commandWithoutAClusterIgnoresTheHelper(@TempDir Path home) throws IOException {
    useHelper(home, "echo half; exit 7");

    run(Map.of("HOME", home.toString()), "verify", "missing");

    assertThat(cli.err()).doesNotContain("token helper");
  }

  @Test
  void fileOfAnotherProgramIsNoConfiguration(@TempDir Path home) throws IOException {
    Files.writeString(home.resolve(".vault-token"), "file");
    Files.writeString(home.resolve(".vault"), "the password of Ansible's vault");

    assertThat(sentToken(home, "VAULT_ADDR", Map.of())).isEqualTo("file");
  }

  @Test
  void tokenPathOfOpenBaoIsUsed(@TempDir Path home) throws IOException {
    Files.writeString(home.resolve(".vault-token"), "file");
    String other = Files.writeString(home.resolve("other"), "other\n").toString();

    assertThat(sentToken(home, "BAO_ADDR", Map.of("BAO_TOKEN_PATH", other))).isEqualTo("other");
  }

  @ParameterizedTest
  @CsvSource({
    "VAULT_ADDR, config, VAULT_CONFIG_PATH, helped",
    "BAO_ADDR, config, BAO_CONFIG_PATH, helped",
    "BAO_ADDR, .vault, '', file",
    "BAO_ADDR, .bao, '', helped",
    "VAULT_ADDR, .bao, '', helped"
  })
  void helperIsFoundWhereTheProductLooksForIt(
      String addressVariable, String file, String pathVariable, String token, @TempDir Path home)
      throws IOException {
    Files.writeString(home.resolve(".vault-token"), "file");
    Files.writeString(
        home.resolve(file), "{\"token_helper\": \"%s\"}".formatted(helper(home, "echo helped")));
    Map<String, String> path =
        pathVariable.isEmpty() ? Map.of() : Map.of(pathVariable, "~/" + file);

    assertThat(sentToken(home, addressVariable, path)).isEqualTo(token);
  }

  /** Configures a token helper, and leaves the token of an earlier login in its file. */
  private static Path useHelper(Path home, String script) throws IOException {
    Files.writeString(home.resolve(".vault-token"), "old");
    Path helper = helper(home, script);
    Files.writeString(
        home.resolve(".vault"),
        "# token_helper = \"/former\"\r\ntoken_helper = \"%s\"\r\n".formatted(helper));
    return helper;
  }

  private static Path helper(Path home, String script) throws IOException {
    Path helper = Files.writeString(home.resolve("token helper"), "#!/bin/sh\n" + script + "\n");
    assertThat(helper.toFile().setExecutable(true)).isTrue();
    return helper;
  }

  /** Returns the token that a command sends, or an empty text. */
  private String sentToken(Path home, String addressVariable, Map<String, String> others) {
    try (FakeVault node = FakeVault.startWithoutTls().asLeader()) {
      Map<String, String> variables = new HashMap<>(others);
      variables.put(addressVariable, node.address().toString());
      variables.put("HOME", home.toString());
      run(variables, "raft", "peers");
      return node.requests("/v1/sys/storage/raft/configuration").stream()
          .map(request -> request.getHeaders().get("X-Vault-Token"))
          .findFirst()
          .orElse("");
    }
  }

  @Test
  void joinUsesTheTlsVariablesForTheLeaderToo(@TempDir Path folder) throws IOException {
    HeldCertificate client = SharedCertificates.CA.clientCertificate("node");
    Path cas = Files.createDirectory(folder.resolve("cas"));
    SharedCertificates.CA.writePem(cas.resolve("ca.pem"));
    String certificate =
        Files.writeString(folder.resolve("cert.pem"), client.certificatePem()).toString();
    String key =
        Files.writeString(folder.resolve("key.pem"), client.privateKeyPkcs8Pem()).toString();
    try (FakeVault node = FakeVault.startLeader()) {
      String join = "/v1/sys/storage/raft/join";
      node.answer(join, FakeVault.json(200, "{\"joined\":true}"));
      Map<String, String> variables =
          Map.of(
              "VAULT_ADDR",
              node.address().toString(),
              "VAULT_CAPATH",
              cas.toString(),
              "VAULT_CLIENT_CERT",
              certificate,
              "VAULT_CLIENT_KEY",
              key,
              "VAULT_TLS_SERVER_NAME",
              "localhost");
      assertThat(run(variables, "raft", "join", "https://leader:8200")).as(cli.err()).isZero();
      JsonObject body =
          Json.parseObject(FakeVault.body(node.requests(join).getFirst())).orElseThrow();
      assertThat(body.get("leader_tls_servername").getAsString()).isEqualTo("localhost");
      assertThat(body.get("leader_ca_cert").getAsString())
          .isEqualToIgnoringNewLines(SharedCertificates.CA.pem());
      assertThat(body.get("leader_client_cert").getAsString())
          .isEqualToIgnoringNewLines(client.certificatePem());
      assertThat(body.get("leader_client_key").getAsString())
          .isEqualToIgnoringNewLines(client.privateKeyPkcs8Pem());
    }
  }

  @Test
  void joinNamesASkippedCa() {
    try (FakeVault node = FakeVault.startLeader()) {
      node.answer("/v1/sys/storage/raft/join", FakeVault.json(200, "{\"joined\":true}"));
      String cas = SharedCertificates.CA.pem() + SharedCertificates.CA_WITHOUT_SUBJECT;
      Map<String, String> variables =
          Map.of("VAULT_ADDR", node.address().toString(), "BAO_CACERT_BYTES", cas);

      assertThat(run(variables, "raft", "join", "https://leader:8200")).as(cli.err()).isZero();

      assertThat(cli.err())
          .containsSubsequence("skipped", "certificate 2 of 2", "in BAO_CACERT_BYTES");
    }
  }

  @Test
  void socksProxyIsUsedForBackupsButNotForAws() throws IOException {
    Map<String, String> variables =
        Map.of("HOME", "/nonexistent", "https_proxy", "socks5://127.0.0.1:1080");
    List<String> warnings = new ArrayList<>();
    AwsSessions aws = new AwsSessions(variables);
    aws.enableWarnings(InstantSource.system(), warnings::add);

    aws.session(Optional.empty(), "eu-west-1");
    aws.session(Optional.empty(), "eu-west-2");

    assertThat(warnings).singleElement().asString().contains("don't use the SOCKS proxy");
    assertThat(
            Settings.readForCli(new Environment(variables, new InputProblems())).proxy().isSocks())
        .isTrue();
  }

  @Test
  void proxyVariablesAreUsed() {
    Map<String, String> variables =
        Map.of(
            "VAULT_ADDR", "https://vault.example.com",
            "HTTPS_PROXY", "proxy.example.com:3128",
            "NO_PROXY", "internal.example.com");
    ProxySettings proxy =
        VaultVariables.readSettings(new Environment(variables, new InputProblems())).proxy();
    assertThat(proxy.proxyFor(URI.create("https://vault.example.com")))
        .contains(URI.create("http://proxy.example.com:3128"));
    assertThat(proxy.proxyFor(URI.create("https://internal.example.com"))).isEmpty();
  }

  @Test
  void namespaceComesFromEitherVariable() {
    for (String name : new String[] {"VAULT_NAMESPACE", "BAO_NAMESPACE"}) {
      assertThat(
              VaultVariables.namespace(VaultVariables.withBaoVariables(Map.of(name, "/team/a/"))))
          .isEqualTo("team/a");
    }
    assertThat(VaultVariables.namespace(VaultVariables.withBaoVariables(Map.of()))).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "recover secret/app/db",
        "restore newest",
        "raft join https://vault-1.example.com",
        "raft remove-peer n",
        "raft bootstrap"
      })
  void changeNeedsOneAddress(String command) {
    Map<String, String> variables =
        Map.of(
            "VAULT_ADDR", vault, "VAULT_TOKEN", "t", "BAO_ADDR", bao.replace("//", "//me:canary@"));
    assertThat(run(variables, command.split(" "))).isEqualTo(ExitCode.USAGE);
    assertThat(cli.err())
        .contains(
            "VAULT_ADDR and BAO_ADDR are different: "
                + vault
                + " and "
                + baoPort.address().getAuthority())
        .doesNotContain("canary");
    assertThat(run(variables, (command + " --help").split(" "))).isEqualTo(ExitCode.SUCCESS);
  }

  @Test
  void sameAddressInBothVariablesIsAccepted() {
    Map<String, String> variables =
        Map.of("VAULT_ADDR", vault, "VAULT_TOKEN", "t", "BAO_ADDR", vault + "/");
    assertThat(run(variables, "recover", "secret/app/db")).isEqualTo(ExitCode.FAILED);
    assertThat(cli.err()).contains(vault + " (");
  }

  /** A function must not change its cluster because of a variable that it ignored before. */
  @Test
  void functionsIgnoreBaoVariables() {
    InputProblems problems = new InputProblems();
    Settings.read(new Environment(Map.of("BAO_ADDR", bao), problems));
    assertThat(problems.messages()).anyMatch(problem -> problem.startsWith("VAULT_ADDR isn't set"));
  }

  private int run(Map<String, String> variables, String... arguments) {
    cli = new TestCommandLine(variables);
    return cli.run(List.of(), arguments);
  }
}
