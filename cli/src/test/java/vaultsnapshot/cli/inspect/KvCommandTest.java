package vaultsnapshot.cli.inspect;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.RandomAccessFile;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.cli.Commands;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.cli.context.ExitCode;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.commands.Contexts;
import vaultsnapshot.support.commands.TestCommandLine;
import vaultsnapshot.support.snapshots.OpenableSnapshots;

final class KvCommandTest {
  private static final String FILE = OpenableSnapshots.file("snapshot.snap").toString();
  private static final List<String> KEYS = OpenableSnapshots.shares();

  private final TestCommandLine cli = new TestCommandLine(Map.of());

  @Test
  void getPrintsATable() {
    assertThat(cli.run(KEYS, "kv", "get", "secret/app/db", "--snapshot", FILE)).isZero();
    assertThat(cli.out())
        .containsPattern("version +3")
        .containsPattern("owner.*team-ä")
        .containsPattern("password +third");
  }

  @Test
  void getPrintsOneField() {
    assertThat(cli.run(KEYS, "kv", "get", "secret/app/db", "--snapshot", FILE, "--field=password"))
        .isZero();
    assertThat(cli.out()).isEqualTo("third");
  }

  @Test
  void getPrintsAnOldVersionAsJson() {
    String oldVersion = "kv get secret/app/db --format json --secret-version 1 --snapshot " + FILE;
    assertThat(cli.run(KEYS, oldVersion.split(" "))).isZero();
    assertThat(
            JsonParser.parseString(cli.out()).getAsJsonObject().getAsJsonObject("data").get("data"))
        .hasToString("{\"password\":\"first\",\"user\":\"app\"}");
  }

  @Test
  void jsonHasOneSpelling() {
    cli.run(KEYS, "kv", "get", "secret/app/db", "--snapshot", FILE, "--format", "json");
    String formatted = cli.out();
    cli.run(KEYS, "kv", "get", "secret/app/db", "--snapshot", FILE, "--json");
    assertThat(cli.out()).contains("third").isEqualTo(formatted);
  }

  @Test
  void listPrintsJson() {
    cli.run(KEYS, "kv", "list", "--snapshot", FILE, "--json");
    assertThat(Json.objects(Json.parseObject(cli.out()).orElseThrow(), "secrets"))
        .hasSizeGreaterThan(1)
        .anyMatch(secret ->
            secret
                .toString()
                .startsWith("{\"path\":\"secret/app/db\",\"version\":3,\"createdAt\":\"20"));
  }

  @Test
  void decryptPrintsJson() {
    cli.run(KEYS, "verify", FILE, "--decrypt", "--json");
    assertThat(Json.parseObject(cli.out()).orElseThrow().toString())
        .contains("\"passed\":true", "\"decrypted\":97", "\"checkedForForgery\":true");
  }

  @Test
  void verificationEndsWithItsVerdict(@TempDir Path folder) throws IOException {
    cli.run(List.of(), "verify", FILE);
    assertThat(cli.err()).isEqualTo("Passed: 1 snapshot, complete and undamaged.\n");
    byte[] start = Arrays.copyOf(Files.readAllBytes(Path.of(FILE)), 1_000);
    cli.run(List.of(), "verify", Files.write(folder.resolve("cut.snap"), start).toString());
    assertThat(cli.err()).startsWith("Failed: 1 of 1 snapshot.");
  }

  @Test
  void listIsSorted() {
    assertThat(cli.run(KEYS, "kv", "list", "secret/app/", "--snapshot", FILE)).isZero();
    assertThat(cli.out().lines().map(line -> line.replaceFirst(".* ", "")))
        .containsExactly("PATH", "secret/app", "secret/app/db");
  }

  @Test
  void deletedSecretsAreNamedApartFromTheResult() {
    assertThat(cli.run(KEYS, "kv", "list", "--snapshot", FILE)).isZero();
    assertThat(cli.err()).contains("or missing: secret/deleted, secret/never-written\n");
  }

  @ParameterizedTest
  @CsvSource({"deleted, 1, true", "deleted-middle, 2, true", "deleted-middle, 0, false"})
  void deletedVersionIsPrintedWithANote(String name, int version, boolean isDeleted) {
    String get =
        "kv get secret/%s --secret-version %d --snapshot %s".formatted(name, version, FILE);
    assertThat(cli.run(KEYS, get.split(" "))).as(cli::err).isZero();
    assertThat(cli.err().contains("This version was deleted")).isEqualTo(isDeleted);
  }

  @Test
  void pathCanBeginWithANamespace() {
    assertThat(runWithNamespaces(cli, "list", "plain/child")).as(cli::err).isZero();
    assertThat(cli.err()).contains("one of these: plain/child/grandchild/\n");
    String path = cli.out().strip().replaceFirst("(?s).* ", "");
    assertThat(path).isEqualTo("plain/child/one/a");
    assertThat(runWithNamespaces(cli, "get", path)).as(cli::err).isZero();
  }

  @ParameterizedTest
  @CsvSource({
    "plain/child/one, one is a path that contains secrets",
    "plain/, plain/ is a namespace"
  })
  void pathInANamespaceThatIsNoSecretIsExplained(String path, String error) {
    runWithNamespaces(cli, "get", path);
    assertThat(cli.err()).contains(error);
  }

  private static int runWithNamespaces(TestCommandLine cli, String command, String path) {
    String file = OpenableSnapshots.file("namespaces.snap").toString();
    List<String> key = Json.textList(OpenableSnapshots.json("namespaces-shares.json"), "keys");
    return cli.run(key, "kv", command, path, "--snapshot", file);
  }

  @Test
  void variableCanNameTheFirstNamespaceOfAPath() {
    TestCommandLine inside = new TestCommandLine(Map.of("VAULT_NAMESPACE", "plain"));
    assertThat(runWithNamespaces(cli, "get", "plain/child/one/a")).as(cli::err).isZero();
    assertThat(runWithNamespaces(inside, "get", "child/one/a")).as(inside::err).isZero();
    assertThat(inside.out()).isEqualTo(cli.out());
  }

  @Test
  void snapshotInThePlaceOfThePathIsNamed() {
    assertThat(cli.run(KEYS, "kv", "list", FILE)).isEqualTo(ExitCode.USAGE);
    assertThat(cli.err()).contains("use: --snapshot " + FILE);
    assertThat(cli.run(KEYS, "recover", "secret/app", FILE)).isEqualTo(ExitCode.USAGE);
    assertThat(cli.err()).contains("use: --snapshot " + FILE);
  }

  /** Each write takes time, so that a million secrets took more than a minute. */
  @Test
  void listIsWrittenInLargePieces() {
    List<Integer> lines = new ArrayList<>();
    PrintStream out =
        new PrintStream(OutputStream.nullOutputStream(), true, StandardCharsets.UTF_8) {
          @Override
          public void write(byte[] bytes, int offset, int length) {
            lines.add(
                (int) new String(bytes, offset, length, StandardCharsets.UTF_8).lines().count());
          }
        };
    InputStream keys =
        new ByteArrayInputStream(String.join("\n", KEYS).getBytes(StandardCharsets.UTF_8));
    CommandContext context = Contexts.of(Map.of(), keys, out, out, false, InstantSource.system());
    assertThat(new Commands(context).run("kv", "list", "--snapshot", FILE)).isZero();
    assertThat(lines).anyMatch(count -> count > 10);
  }

  @ParameterizedTest
  @ValueSource(strings = {"secret/app/db", "/secret/app/db", "secret/app/db/", " secret/app/db "})
  void pathIsReadAsVaultDoes(String path) {
    assertThat(cli.run(KEYS, "kv", "get", path, "--snapshot", FILE, "--field=password")).isZero();
    assertThat(cli.out()).isEqualTo("third");
    assertThat(cli.run(KEYS, "kv", "list", path, "--snapshot", FILE)).isZero();
    assertThat(cli.out()).contains("secret/app/db");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "get|secret/data/app/db|secret/data/app/db isn't in this snapshot, but secret/app/db is.",
        "get|secret|secret is a path that contains secrets",
        "get|''|Specify a secret's path",
        "get|secret/missing|secret/missing isn't in this snapshot.",
        "list|secret/missing|The snapshot contains no secrets at secret/missing."
      })
  void wrongPathIsExplained(String command, String path, String message) {
    assertThat(cli.run(KEYS, "kv", command, path, "--snapshot", FILE)).isNotZero();
    assertThat(cli.err()).contains(message);
    assertThat(cli.out()).isEmpty();
  }

  @Test
  void allCantBeUsedWithOneSnapshot() {
    assertThat(cli.run(KEYS, "verify", "--decrypt", "--all", "--snapshot", FILE)).isNotZero();
  }

  @Test
  void decryptPrintsOnlyCounts() {
    assertThat(cli.run(KEYS, "verify", "--decrypt", "--snapshot", FILE)).isZero();
    assertThat(cli.out())
        .isEqualTo(
            "97 entries decrypted\n4 entries needed no decryption, such as the seal's settings\nPassed: The keys decrypt the whole snapshot.\n");
  }

  @Test
  void wrongKeysAreExplained() {
    List<String> wrongKeys = List.of(KEYS.get(0), KEYS.get(1), KEYS.get(2).replace('N', 'M'));
    assertThat(cli.run(wrongKeys, "kv", "list", "--snapshot", FILE)).isEqualTo(ExitCode.FAILED);
    assertThat(cli.err())
        .contains("typos", "when the snapshot was taken")
        .doesNotContain(KEYS.get(0));
  }

  @Test
  void missingKeyIsNamed() {
    assertThat(cli.run(KEYS.subList(0, 2), "kv", "list", "--snapshot", FILE))
        .isEqualTo(ExitCode.FAILED);
    assertThat(cli.err()).contains("Expected unseal key 3 of 3");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "\"%s\",\n\"%s\",\n\"%s\"",
        "Unseal Key 1: %s\nUnseal Key 2: %s\nUnseal Key 3: %s\n\nInitial Root Token: hvs.x",
        "\uFEFF%s\r\n\r\n\u00A0%s\u00A0\r\n%s\r\n",
        "%s %s,%s",
        "%s\n%s\n%s\n",
        "{\n\"unseal_keys_b64\": [\n\"%s\",\n\"%s\",\n\"%s\"\n],",
      })
  void keysAreReadAsPeopleStoreThem(String form) {
    String inGroups = KEYS.get(0).replaceAll(".{11}", "$0 ");
    String first = form.startsWith("%s\n") ? inGroups : KEYS.get(0);
    String input = form.formatted(first, KEYS.get(1), KEYS.get(2));
    for (Charset charset : List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16LE)) {
      InputStream keys = new ByteArrayInputStream(input.getBytes(charset));
      assertThat(cli.run(keys, "kv", "list", "--snapshot", FILE)).as(cli.err()).isZero();
    }
  }

  @Test
  void lineOfAnUnreadableKeyIsNamed() {
    List<String> keys = List.of(KEYS.get(0), KEYS.get(1).substring(1), KEYS.get(2));
    assertThat(cli.run(keys, "kv", "list", "--snapshot", FILE)).isEqualTo(ExitCode.FAILED);
    assertThat(cli.err())
        .containsSubsequence("The key on line 2 wasn't accepted", "Expected unseal key 3 of 3");
  }

  @Test
  void keysOfAKubernetesSecretAreDecoded() {
    List<String> encoded =
        KEYS.stream()
            .map(key -> "  unseal-key: " + base64(key.getBytes(StandardCharsets.UTF_8)))
            .toList();

    assertThat(cli.run(encoded, "kv", "list", "--snapshot", FILE)).as(cli::err).isZero();
  }

  @Test
  void keyThatIsEncryptedWithPgpIsNamed() {
    byte[] packet = new byte[370];
    packet[0] = (byte) 0xc1;
    for (String line :
        List.of(
            base64(packet), "Unseal Key 1: " + base64(packet), HexFormat.of().formatHex(packet))) {
      cli.run(
          List.of(line, "", "Vault initialized with 5 key shares."),
          "kv",
          "list",
          "--snapshot",
          FILE);

      assertThat(cli.err()).contains("may still be encrypted with PGP", "base64 -d | gpg -dq");
    }
  }

  @Test
  void staticSealAsksForItsKeyAndNamesRecoveryKeys() {
    String file = OpenableSnapshots.file("static.snap").toString();

    cli.run(KEYS, "kv", "list", "--snapshot", file);
    assertThat(cli.err()).contains("Expected static seal key", "It looks like a recovery key");

    // The only recovery key of a cluster is as long as the seal's key.
    cli.run(List.of(base64(new byte[32])), "kv", "list", "--snapshot", file);
    assertThat(cli.err()).contains("not a recovery key");
  }

  @Test
  void rawStaticKeyGetsTheCommandThatConvertsIt() {
    String file = OpenableSnapshots.file("static.snap").toString();
    String raw = "0123456789abcdefghijklmnopqrstuv";
    for (String key :
        List.of(
            raw, raw.replace('a', '\n'), base64((raw + "\n").getBytes(StandardCharsets.UTF_8)))) {
      cli.run(List.of(key), "kv", "list", "--snapshot", file);

      assertThat(cli.err()).contains("head -c 32 KEY_FILE | base64").doesNotContain(key);
    }
  }

  private static String base64(byte[] bytes) {
    return Base64.getEncoder().encodeToString(bytes);
  }

  @Test
  void truncatedFileIsRefusedBeforeKeysAreRead(@TempDir Path folder) throws IOException {
    byte[] complete = Files.readAllBytes(Path.of(FILE));
    Path truncated =
        Files.write(folder.resolve("truncated.snap"), Arrays.copyOf(complete, complete.length - 9));
    assertThat(cli.run(List.of(), "kv", "get", "secret/app/db", "--snapshot", truncated.toString()))
        .isEqualTo(ExitCode.PROBLEM_FOUND);
    assertThat(cli.out()).isEmpty();
  }

  @Test
  void temporaryFolderCanBeChosen(@TempDir Path folder) {
    String missing = folder.resolve("missing").toString();
    TestCommandLine other = new TestCommandLine(Map.of("TMPDIR", missing));
    assertThat(other.run(KEYS, "kv", "list", "--snapshot", FILE)).isEqualTo(ExitCode.FAILED);
    assertThat(other.err()).contains(missing);
  }

  @Test
  void missingSpaceIsReportedBeforeTheSnapshotIsRead(@TempDir Path folder) throws IOException {
    Path large = Files.copy(Path.of(FILE), folder.resolve("large.snap"));
    try (RandomAccessFile file = new RandomAccessFile(large.toFile(), "rw")) {
      // The file uses no space.
      file.setLength(8_000_000_000_000L);
    }
    assertThat(cli.run(KEYS, "kv", "list", "--snapshot", large.toString()))
        .isEqualTo(ExitCode.FAILED);
    assertThat(cli.err())
        .contains("is too small for the snapshot", " TB more", "Set TMPDIR to another directory");
  }
}
