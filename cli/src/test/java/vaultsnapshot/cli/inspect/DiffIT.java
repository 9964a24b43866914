package vaultsnapshot.cli.inspect;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.sync.RequestBody;
import vaultsnapshot.cli.context.ExitCode;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.PackedArchive;
import vaultsnapshot.recovery.snapshot.SealedSnapshot;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.storage.EntryReader;
import vaultsnapshot.recovery.snapshot.storage.Keyring;
import vaultsnapshot.support.commands.CommandLineProcess;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.CommandRunner;
import vaultsnapshot.support.damage.Incident;
import vaultsnapshot.support.everything.Everything;
import vaultsnapshot.support.servers.aws.LocalAws;
import vaultsnapshot.support.servers.backends.PostgresServer;
import vaultsnapshot.support.servers.vault.BaoApi;
import vaultsnapshot.support.servers.vault.LocalCluster;
import vaultsnapshot.support.servers.vault.Product;

/**
 * Runs {@code diff} on four snapshots of a cluster that has one of everything. Each is a file, such
 * as {@code 13.snap}, and an object in the bucket, dated 2025-12-24 at that hour.
 *
 * <pre>
 * 12:00  the intact cluster
 * 13:00  after ordinary work, such as logins, which is no change
 * 14:00  after a random half of {@link Incident}'s damages, and more ordinary work
 * 15:00  after the other damages, and more ordinary work
 * </pre>
 *
 * <p>{@code -Dseed} selects another half. Only the nested class changes the cluster.
 */
@Tag("both-products-weekly")
final class DiffIT {
  private static final String BUCKET = "diff";

  @TempDir private static Path folder;
  @AutoClose private static PostgresServer database;
  @AutoClose private static LocalCluster cluster;
  private static BaoApi admin;

  /** The unseal keys of the four snapshots. */
  private static List<String> keys;

  /** The lines that {@code diff} must print between 13:00 and 14:00. */
  private static List<String> damagesUntil14;

  /** The lines that {@code diff} must print between 14:00 and 15:00. */
  private static List<String> damagesUntil15;

  @BeforeAll
  static void takeFourSnapshots() {
    database = PostgresServer.start();
    cluster = LocalCluster.builder().withRawStorage().start();
    admin = cluster.admin();
    keys = cluster.keys().quorum();
    LocalAws.shared().createBucket(BUCKET);
    Everything.create(admin, database);
    Incident incident = Incident.prepare(admin);
    takeSnapshotAt("12");

    incident.ordinaryWork();
    takeSnapshotAt("13");

    damagesUntil14 = incident.damage(incident.remaining() / 2);
    incident.ordinaryWork();
    takeSnapshotAt("14");

    damagesUntil15 = incident.damage(incident.remaining());
    incident.ordinaryWork();
    takeSnapshotAt("15");
  }

  @Test
  void ordinaryWorkIsNoChange() {
    Result result = diff("12.snap", "13.snap");

    assertThat(result.out()).isEmpty();
    assertThat(result.err().lines().skip(2))
        .singleElement()
        .asString()
        .startsWith("0 added, 0 changed, 0 deleted. Not shown: ")
        .contains("tokens", "leases", "certificates", "cubbyholes", "lockouts", "secret IDs");
  }

  @Test
  void eachDamageIsNamedAndNothingElse() {
    assertThat(lines(diff("2025-12-24T13:00Z", "2025-12-24T14:00Z")))
        .containsExactlyInAnyOrderElementsOf(damagesUntil14);
    assertThat(lines(diff("14.snap", "newest")))
        .containsExactlyInAnyOrderElementsOf(damagesUntil15);
  }

  /** The jar has only a part of the library that decompresses groups. */
  @Test
  @Tag("openbao-only")
  void packagedCommandReadsGroups() {
    Result result =
        new CommandLineProcess(folder, Map.of()).answer(keys, "diff", "13.snap", "15.snap");

    assertThat(lines(result)).as(result.err()).contains("~ identity/group/name/dev members -grace");
  }

  @Test
  void runningClusterIsComparedAndNothingIsStored() {
    int objectsBefore = objectsInBucket();

    Result result = diff("13.snap");

    assertThat(lines(result)).containsExactlyInAnyOrderElementsOf(allDamages());
    assertThat(objectsInBucket()).isEqualTo(objectsBefore);
  }

  @Test
  void outputContainsNoSecret() throws IOException {
    Set<String> secrets = new HashSet<>(keys);
    secrets.add(Incident.CANARY);
    collectSecrets("13.snap", secrets);
    collectSecrets("15.snap", secrets);
    assertThat(secrets).hasSizeGreaterThan(100);

    for (Result result :
        List.of(
            diff("12.snap", "15.snap"),
            diff("12.snap", "15.snap", "--json"),
            diff("15.snap", "12.snap", "--json"))) {
      assertThat(result.out()).contains("auth/approle/role/mailer");
      assertThat(result.out() + result.err()).doesNotContain(secrets);
    }
  }

  @Test
  @Tag("openbao-only")
  void jsonHasTheSameChanges() {
    JsonObject json = Json.parseObject(diff("13.snap", "15.snap", "--json").out()).orElseThrow();

    assertThat(Json.objects(json, "changes"))
        .hasSameSizeAs(allDamages())
        .filteredOn(change -> change.get("path").getAsString().equals("auth/approle/role/web"))
        .singleElement()
        .asString()
        .contains(
            "\"kind\":\"changed\"",
            "\"removed\":[\"app-web\"],\"added\":[\"default\"]",
            "\"from\":\"1h\",\"to\":\"1m\"");
    assertThat(json.get("deleted").getAsLong()).isEqualTo(count(allDamages(), "-"));
  }

  @Test
  @Tag("openbao-only")
  void pathSelectsAnItemOrFolder() {
    assertThat(linesAt("auth/approle/role/")).hasSize(6);
    assertThat(diff("13.snap", "15.snap", "--path", "/kv2/victim/new").out())
        .matches("~ kv2/victim/new  version 1 -> 2, at [-\\dT]*\\d\\d:\\d\\d:\\d\\dZ?\n");
    assertThat(linesAt("database")).anyMatch(line -> line.contains("sys/mounts/database/tune"));
    assertThat(linesAt("totp")).containsExactly("- totp/ engine with 2 entries");
    assertThat(linesAt("totp/keys/phone")).containsExactly("- totp/keys/phone");
    assertThat(linesAt("totp/keys/never")).isEmpty();
  }

  @Test
  @Tag("openbao-only")
  void partOfANameSelectsNothing() {
    Result partOfName = diff("13.snap", "15.snap", "--path", "kv2/victim/ne");
    assertThat(partOfName.out()).isEmpty();
    assertThat(partOfName.err())
        .contains(allDamages().size() + " changes at other paths", "No changes found under");
  }

  @Test
  @Tag("openbao-only")
  void pathsStartInTheSelectedNamespace() {
    Result result = run(Map.of("VAULT_NAMESPACE", "team/child"), keys, "13.snap", "15.snap");
    assertThat(lines(result))
        .contains("- auth/approle/role/mailer with 2 secret IDs")
        .hasSameSizeAs(allDamages().stream().filter(line -> line.contains("team/child/")).toList());
  }

  @Test
  @Tag("openbao-only")
  void unknownNamespaceIsRefused() {
    Result mistyped = run(Map.of("VAULT_NAMESPACE", "teem"), keys, "13.snap", "15.snap");
    assertThat(mistyped.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(mistyped.err()).contains("has no namespace 'teem'");
  }

  @Test
  @Tag("openbao-only")
  void historyHasALineForEachInterval() {
    Result result = diff("--since", "2025-12-24T12:30Z");

    assertThat(lines(result))
        .containsExactly(
            "FROM UNTIL ADDED CHANGED DELETED",
            "2025-12-24T12:00:00Z 2025-12-24T13:00:00Z 0 0 0",
            row("14", damagesUntil14),
            row("15", damagesUntil15));
    assertThat(result.err())
        .startsWith("Downloading 4 snapshots (")
        .contains("snapshot 4 of 4", "add --path PATH or --json", "any row's FROM and UNTIL");
  }

  @Test
  @Tag("openbao-only")
  void historyOfAPathShowsItsChange() {
    String line = "~ kv2/victim/new version 1 -> 2";
    assertThat(lines(diff("--since", "2025-12-24T14:00Z", "--path", "kv2/victim/new")))
        .hasSize(3)
        .contains(row(damagesUntil14.contains(line) ? "14" : "15", List.of(line)) + " " + line);
  }

  @Test
  @Tag("openbao-only")
  void jsonOfTheHistoryHasTheChanges() {
    JsonObject json = Json.parseObject(diff("--since", "2025-12-24T15:00Z", "--json").out()).get();
    assertThat(Json.objects(json, "intervals"))
        .singleElement()
        .satisfies(one -> assertThat(Json.objects(one, "changes")).hasSameSizeAs(damagesUntil15));
  }

  @Test
  @Tag("openbao-only")
  void historyGoesOnAfterADamagedSnapshot() throws IOException {
    byte[] whole = Files.readAllBytes(folder.resolve("14.snap"));
    put("damaged", "13", RequestBody.fromFile(folder.resolve("13.snap")));
    put("damaged", "14", RequestBody.fromBytes(Arrays.copyOf(whole, whole.length / 2)));
    put("damaged", "15", RequestBody.fromFile(folder.resolve("15.snap")));

    Result result = run(Map.of("CLUSTER_NAME", "damaged"), keys, "--since", "2025-12-24");

    result.assertExitCode(ExitCode.PROBLEM_FOUND);
    assertThat(result.err()).contains("Skipped damaged/20251224T140000Z.snap");
    assertThat(lines(result)).hasSize(2).contains(row(13, "15", allDamages()));
  }

  /** JUnit runs these after the other tests. Each takes its own snapshot to compare with. */
  @Nested
  final class ChangingTheCluster {
    /** One test rekeys the cluster, and the others may run before or after it. */
    private static List<String> currentKeys;

    @BeforeAll
    static void startWithTheFirstKeys() {
      currentKeys = keys;
    }

    /** No request of the API leaves such a state. */
    @Test
    void recordsThatVanishAloneAreShown() {
      admin.snapshot(folder.resolve("intact.snap"));
      String kv = "sys/raw/logical/" + uuid("upgraded") + "/";
      kv += admin.list(kv).getFirst();
      String version = kv + "versions/" + admin.list(kv + "versions/").getFirst();
      admin.delete(version + admin.list(version).getFirst());
      admin.delete(kv + "salt");
      admin.delete("sys/raw/logical/" + uuid("transit") + "/archive/hmac");
      admin.put("sys/raw/logical/" + uuid("pki") + "/role/odd", Json.of("value", Incident.CANARY));
      admin.put("sys/raw/logical/no-engine/a", Json.of("value", Incident.CANARY));
      admin.put("sys/raw/core/news", Json.of("value", Incident.CANARY));

      Result result = diffWithCluster("intact.snap");

      assertThat(lines(result).stream().map(line -> line.replaceAll("/[-0-9a-f/]{36,}", "/*/")))
          .containsExactly(
              "+ pki/role/odd record in the storage",
              "+ sys/raw/logical/no-engine/a record in the storage",
              "~ transit/keys/hmac archive",
              "- upgraded/*/salt record in the storage",
              "- upgraded/*/versions/*/ record in the storage");
      assertThat(result.err()).contains("changed by Vault's own housekeeping: core/news\n");
    }

    @Test
    void rotationIsANote() {
      admin.snapshot(folder.resolve("before-rotation.snap"));
      admin.post("sys/rotate");

      Result rotated = diffWithCluster("before-rotation.snap");

      assertThat(rotated.out()).isEmpty();
      assertThat(rotated.err())
          .contains("key was rotated")
          .doesNotContain("rekeyed", "Vault's own housekeeping");
    }

    @Test
    void rekeyIsANoteAndNeedsOnlyTheNewKeys() {
      admin.snapshot(folder.resolve("old-keys.snap"));
      admin.post("sys/rotate");
      currentKeys = rekey();
      admin.snapshot(folder.resolve("new-keys.snap"));
      for (Result result :
          List.of(
              run(Map.of(), currentKeys, "old-keys.snap"),
              run(Map.of(), currentKeys, "old-keys.snap", "new-keys.snap"))) {
        result.assertExitCode(0);
        assertThat(result.out()).isEmpty();
        assertThat(result.err()).contains("was rekeyed", "key was rotated");
      }
    }

    private static List<String> rekey() {
      String path = Product.chosen() == Product.VAULT ? "sys/rekey/" : "sys/rotate/root/";
      JsonObject answer =
          admin
              .post(path + "init", Json.of("secret_shares", 1, "secret_threshold", 1))
              .dataOrBody();
      for (String key : currentKeys) {
        answer =
            admin
                .post(path + "update", Json.of("key", key, "nonce", answer.get("nonce")))
                .dataOrBody();
      }
      return Json.textList(answer, "keys_base64");
    }

    private static Result diffWithCluster(String snapshot) {
      return run(Map.of(), currentKeys, snapshot).assertExitCode(0);
    }
  }

  private static int objectsInBucket() {
    return LocalAws.shared().s3().listObjectsV2(list -> list.bucket(BUCKET)).keyCount();
  }

  /** Adds the long texts and numbers of all fields whose names sound like a secret. */
  private static void collectSecrets(String file, Set<String> secrets) throws IOException {
    SealedSnapshot sealed =
        new SealedSnapshot(new PackedArchive(() -> Files.newInputStream(folder.resolve(file))));
    try (UnsealedSnapshot snapshot =
            sealed.unseal(keys.stream().map(Base64.getDecoder()::decode).toList());
        EntryReader reader = new EntryReader(snapshot.archive().open())) {
      while (reader.nextWithPrefix("")) {
        if (Keyring.looksEncrypted(reader.value()) && !reader.key().equals("core/keyring")) {
          byte[] content = snapshot.keyring().decrypt(reader.key(), reader.value());
          Json.parseObject(new String(content, StandardCharsets.UTF_8))
              .ifPresent(json -> collectSecrets("", json, secrets));
        }
      }
    }
  }

  private static void collectSecrets(String name, JsonElement value, Set<String> secrets) {
    switch (value) {
      case JsonObject object ->
          object.asMap().forEach((field, member) -> collectSecrets(field, member, secrets));
      case JsonArray array -> array.forEach(member -> collectSecrets(name, member, secrets));
      case JsonPrimitive single
          when single.getAsString().length() >= 12
              && name.matches("(?i).*(key|secret|password|hash|token|role_id|hmac)|(ec_)?[dpq]") ->
          secrets.add(single.getAsString());
      default -> {
        // No secret.
      }
    }
  }

  private static String uuid(String engine) {
    return admin.get("sys/mounts/" + engine).text("uuid");
  }

  private static void takeSnapshotAt(String hour) {
    put("prod", hour, RequestBody.fromFile(admin.snapshot(folder.resolve(hour + ".snap"))));
  }

  private static void put(String clusterName, String hour, RequestBody snapshot) {
    String key = "%s/20251224T%s0000Z.snap".formatted(clusterName, hour);
    LocalAws.shared().s3().putObject(object -> object.bucket(BUCKET).key(key), snapshot);
  }

  private static List<String> allDamages() {
    return Stream.concat(damagesUntil14.stream(), damagesUntil15.stream()).toList();
  }

  private static String row(String hour, List<String> lines) {
    return row(Integer.parseInt(hour) - 1, hour, lines);
  }

  private static String row(int fromHour, String hour, List<String> lines) {
    return "2025-12-24T%d:00:00Z 2025-12-24T%s:00:00Z %d %d %d"
        .formatted(fromHour, hour, count(lines, "+"), count(lines, "~"), count(lines, "-"));
  }

  private static long count(List<String> lines, String sign) {
    return lines.stream().filter(line -> line.startsWith(sign)).count();
  }

  private static List<String> linesAt(String path) {
    return lines(diff("13.snap", "15.snap", "--path", path));
  }

  /** Returns the output with single blanks and without the times of KV secrets. */
  private static List<String> lines(Result result) {
    return result
        .out()
        .lines()
        .map(line -> line.replaceAll(" +", " ").replaceFirst(",? at [-\\dT:Z]+$", ""))
        .toList();
  }

  /** Runs a diff that must succeed. Standard input has the keys only once. */
  private static Result diff(String... arguments) {
    return run(Map.of(), keys, arguments).assertExitCode(0);
  }

  private static Result run(Map<String, String> more, List<String> input, String... arguments) {
    Map<String, String> variables = cluster.variables();
    variables.put("SNAPSHOT_BUCKET", BUCKET);
    variables.put("CLUSTER_NAME", "prod");
    variables.putAll(more);
    List<String> all = new ArrayList<>(List.of("diff"));
    Stream.of(arguments)
        .map(word -> word.endsWith(".snap") ? folder.resolve(word).toString() : word)
        .forEach(all::add);
    return new CommandRunner(variables).answer(input, all.toArray(String[]::new));
  }
}
