package vaultsnapshot.lambda;

import static org.assertj.core.api.Assertions.assertThat;
import static vaultsnapshot.support.fakes.LoopbackServer.noAnswer;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import mockwebserver3.MockResponse;
import mockwebserver3.RecordedRequest;
import okhttp3.tls.HeldCertificate;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import vaultsnapshot.support.backup.Events;
import vaultsnapshot.support.backup.FunctionSetup;
import vaultsnapshot.support.backup.RunningFunction;
import vaultsnapshot.support.commands.CommandLineProcess;
import vaultsnapshot.support.commands.CommandRunner;
import vaultsnapshot.support.fakes.FakeVault;
import vaultsnapshot.support.fakes.SharedCertificates;
import vaultsnapshot.support.servers.function.InvocationResult;
import vaultsnapshot.support.servers.vault.BaoSetup;
import vaultsnapshot.support.servers.vault.KvStore;
import vaultsnapshot.support.servers.vault.LocalCluster;
import vaultsnapshot.support.snapshots.SyntheticSnapshot;

/**
 * Puts a recognisable value into each kind of secret, and searches for it in everything that runs
 * leave behind.
 */
final class SecretsIT {
  private static final String MARK = "canary";

  /** Each value has characters that JSON escapes. */
  private static final String VALUE = MARK + "\"\\<>" + MARK;

  private static final List<String> LOGIN_PATHS =
      List.of(
          "approle/login",
          "userpass/login/ada",
          "ldap/login/ada",
          "jwt/login",
          "aws/login",
          "cert/login");

  @TempDir private Path folder;

  /** The places in which secrets could be, with their content. */
  private final Map<String, String> found = new TreeMap<>();

  /** Secrets that servers and libraries generate. */
  private final List<String> generated = new ArrayList<>(List.of(FakeVault.TOKEN));

  private final Queue<String> processes = new ConcurrentLinkedQueue<>();

  @AutoClose
  private final FakeVault vault =
      FakeVault.startLeader().serveSnapshot(SyntheticSnapshot.small(135));

  private void watchProcesses() {
    Thread.ofPlatform()
        .daemon()
        .start(() -> {
          while (Files.exists(folder)) {
            ProcessHandle.current()
                .descendants()
                .flatMap(process -> process.info().commandLine().stream())
                .filter(command -> !processes.contains(command))
                .forEach(processes::add);
            LockSupport.parkNanos(Duration.ofMillis(500).toNanos());
          }
        });
  }

  @Test
  void functionLeavesNoSecretAnywhere() throws IOException {
    watchProcesses();
    HeldCertificate client = SharedCertificates.CA.clientCertificate("backup");
    generated.addAll(
        client.privateKeyPkcs8Pem().lines().filter(line -> !line.startsWith("-")).toList());
    List<Map<String, String>> logins =
        List.of(
            Map.of("role_id", "role", "secret_id", VALUE),
            Map.of("username", "ada", "password", VALUE),
            Map.of("method", "ldap", "username", "ada", "password", VALUE),
            Map.of("role", "backup", "jwt", VALUE),
            Map.of("role", "backup"),
            Map.of(
                "client_cert", client.certificatePem(), "client_key", client.privateKeyPkcs8Pem()),
            Map.of("token", MARK));
    FunctionSetup deployment =
        FunctionSetup.create(new JsonObject()).with("AWS_SESSION_TOKEN", MARK);
    try (RunningFunction function = deployment.start()) {
      for (Map<String, String> login : logins) {
        deployment.putSecret(secret(login));
        LOGIN_PATHS.forEach(path -> vault.answer("/v1/auth/" + path, SecretsIT::repeatRequest));
        found.put("refused " + login.keySet(), function.failure(Events.labelled("refused")));
        LOGIN_PATHS.forEach(path -> vault.login(path, _ -> true, ""));
        String label = "run-" + logins.indexOf(login);
        if (!login.containsKey("token")) {
          found.put(label, function.answer(Events.labelled(label)).toString());
        }
      }
      deployment.putSecret(secret(logins.getFirst()));
      vault.answer(
          FakeVault.SNAPSHOT,
          _ -> {
            function.process().kill();
            return noAnswer();
          });
      InvocationResult killed =
          function.process().invoke(Events.labelled("killed"), Duration.ofMinutes(1));
      assertThat(killed).isInstanceOf(InvocationResult.Failure.class);
      found.put("log", function.process().outputText());
      readFiles(function.process().temporaryFolder());
    }
    readBucket(deployment);
    assertThat(deployment.keys()).hasSize(2 * (logins.size() - 1));
    assertNoSecretWasFound();
  }

  @Test
  void commandLineLeavesNoSecretAnywhere() throws IOException {
    watchProcesses();
    try (LocalCluster openBao = LocalCluster.start(1)) {
      generated.add(openBao.keys().rootToken());
      generated.addAll(openBao.keys().unsealKeys());
      KvStore store = new BaoSetup(openBao.admin()).kv("app");
      store.write("db", Map.of("password", VALUE));
      FunctionSetup deployment = FunctionSetup.create(new JsonObject());
      Path temporary = Files.createDirectory(folder.resolve("tmp"));
      Map<String, String> variables = new HashMap<>(deployment.environment());
      variables.putAll(openBao.variables());
      variables.put("AWS_SECRET_ACCESS_KEY", MARK);
      variables.put("JAVA_TOOL_OPTIONS", "-Djava.io.tmpdir=" + temporary);
      CommandLineProcess cli = new CommandLineProcess(folder, variables);
      List<String> keys = new ArrayList<>(openBao.keys().quorum());

      run(cli, List.of(), "snapshot");
      store.write("db", Map.of("password", VALUE + "2"));
      keys.add("no");
      run(cli, keys, "recover", "app/db", "--overwrite");
      keys.set(keys.size() - 1, "yes");
      assertThat(run(cli, keys, "recover", "app/db", "--overwrite")).contains("Recovered app/db");
      run(cli, keys, "kv", "list");
      run(cli, keys, "verify", "--decrypt");
      run(cli, List.of(MARK, MARK), "verify", "--decrypt");
      run(cli, List.of(), "restore", "newest", "--confirm", "127.0.0.1");
      variables.put("VAULT_TOKEN", MARK);
      run(new CommandLineProcess(folder, variables), List.of(), "snapshot");
      readFiles(temporary);
      readBucket(deployment);
    }
    assertNoSecretWasFound();
  }

  /**
   * Each value of each command gets a key in Base64 and in hexadecimal, with servers that answer.
   */
  @Test
  void secretInTheWrongPlaceIsNotRepeated() {
    try (LocalCluster openBao = LocalCluster.start(1)) {
      new BaoSetup(openBao.admin()).kv("app").write("db", Map.of("password", VALUE));
      Map<String, String> variables =
          new HashMap<>(FunctionSetup.create(new JsonObject()).environment());
      variables.putAll(openBao.variables());
      CommandRunner cli = new CommandRunner(variables);
      assertThat(cli.run("snapshot").exitCode()).isZero();
      List<String> keys = openBao.keys().quorum();
      // The first one has the mark in each of its folders, and the second one is a valid name.
      List<String> secrets =
          List.of(
              "Zq8" + MARK + "XwYt/K3" + MARK + "LmN+pQ7rS/" + MARK + "U9vWab",
              "c0ffee".repeat(11));
      List<List<String>> places = WrongPlaces.ofAllCommands();
      assertThat(places).hasSizeGreaterThan(100);
      for (List<String> place : places) {
        for (String secret : secrets) {
          String[] arguments =
              place.stream()
                  .map(word -> word.replace(WrongPlaces.SECRET, secret))
                  .toArray(String[]::new);
          CommandLineProcess.Result result = cli.answer(keys, arguments);
          assertThat(result.out() + result.err())
              .as(String.join(" ", arguments))
              .doesNotContainIgnoringCase(MARK, "c0ffee", "Internal error");
        }
      }
    }
  }

  private String run(CommandLineProcess cli, List<String> answers, String... arguments) {
    CommandLineProcess.Result result = cli.answer(answers, arguments);
    String output = result.out() + result.err();
    found.put(found.size() + " " + String.join(" ", arguments), output);
    return output;
  }

  /** Some proxies do this in their error messages. */
  private static MockResponse repeatRequest(RecordedRequest request) {
    JsonObject error = new JsonObject();
    error.add("errors", new JsonArray());
    error.getAsJsonArray("errors").add(request.getHeaders() + FakeVault.body(request));
    return FakeVault.json(400, error.toString());
  }

  private String secret(Map<String, String> login) {
    JsonObject secret = new JsonObject();
    login.forEach(secret::addProperty);
    secret.addProperty("address", vault.address().toString());
    secret.addProperty("ca_cert", SharedCertificates.CA.pem());
    return secret.toString();
  }

  private void readFiles(Path directory) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        found.put(file.toString(), Files.readString(file, StandardCharsets.ISO_8859_1));
      }
    }
  }

  private void readBucket(FunctionSetup deployment) {
    for (String key : deployment.keys()) {
      found.put(key, new String(deployment.bytes(key), StandardCharsets.ISO_8859_1));
      found.put(key + " metadata", deployment.head(key).toString() + deployment.tags(key));
    }
  }

  private void assertNoSecretWasFound() {
    assertThat(processes).isNotEmpty();
    found.put("process list", String.join("\n", processes));
    generated.add(MARK);
    assertThat(found)
        .allSatisfy((place, content) -> assertThat(content).as(place).doesNotContain(generated));
  }
}
