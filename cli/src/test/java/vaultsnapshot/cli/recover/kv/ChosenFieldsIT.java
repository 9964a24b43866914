package vaultsnapshot.cli.recover.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static vaultsnapshot.support.JsonText.json;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.support.Seed;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.JsonPlan;
import vaultsnapshot.support.commands.PastedVaultCommands;
import vaultsnapshot.support.commands.PrintedCommand;
import vaultsnapshot.support.commands.TestCommandLine;
import vaultsnapshot.support.operator.FaultyConnection;
import vaultsnapshot.support.operator.OperatedCluster;
import vaultsnapshot.support.servers.vault.Product;

/** What {@code --field} and {@code --live-version} write, save and refuse. */
@Tag("both-products-weekly")
final class ChosenFieldsIT {

  private static final List<String> FIELDS = List.of("a", "b,c", "-d", "e f");
  private static final List<String> VALUES =
      List.of("null", "''", "'line\\n'", "7", "'7'", "true", "[1,null]", "{'x':1}", "{'y':null}");

  @AutoClose private static OperatedCluster vault;

  @BeforeAll
  static void start() {
    vault = new OperatedCluster(1);
    Map.of("secret", "kv2", "kv", "kv1", "transit", "transit").forEach(vault::enable);
  }

  private static void put(String name, String value) {
    vault.write("secret/data/" + name, "{'data':%s}", value);
  }

  private static JsonObject get(String name) {
    return vault.read("secret/data/" + name).getAsJsonObject("data");
  }

  /** Writes two versions, and returns the options that take one field from the first. */
  private static String overwrite(String name, boolean isLive) {
    put(name, "{'a':'VALUE-1','b':'VALUE-1'}");
    String source = isLive ? "--live-version 1" : "--snapshot " + vault.snapshot();
    put(name, "{'b':'VALUE-2'}");
    return "recover secret/%s --field a %s".formatted(name, source);
  }

  private static Result run(String command) {
    return vault.run(new TestCommandLine(vault.variables()), List.of(), command.split(" "));
  }

  private static Result withoutKeys(String command) {
    TestCommandLine cli = new TestCommandLine(vault.variables());
    return cli.answer(List.of(), command.split(" "));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void planIsSavedShownAppliedAndReverted(boolean isLive) throws Exception {
    String name = "saved-" + isLive;
    Path file = vault.file(name);
    Function<String, Result> cli = isLive ? ChosenFieldsIT::withoutKeys : ChosenFieldsIT::run;
    cli.apply(overwrite(name, isLive) + " --out " + file).assertExitCode(0);
    assertThat(Files.readString(file)).contains("\"formatVersion\": 2").doesNotContain("VALUE");
    assertThat(withoutKeys("show " + file).assertExitCode(0).output())
        .contains("Field:    a", isLive ? "--live-version 1" : "Snapshot:");

    Result applied = cli.apply("recover --yes --json --plan " + file);
    applied.assertExitCode(0);
    assertThat(JsonPlan.parse(applied.out()).codes("secret/" + name))
        .contains(SideEffect.ONLY_FIELDS);
    assertThat(get(name)).isEqualTo(json("{'a':'VALUE-1','b':'VALUE-2'}"));
    assertThat(cli.apply("recover --yes --plan " + file).assertExitCode(0).output())
        .contains("Nothing was changed");
    withoutKeys("show " + Files.writeString(file, applied.out())).assertExitCode(0);

    PastedVaultCommands.run(applied.err(), vault.variables());
    assertThat(get(name)).isEqualTo(json("{'b':'VALUE-2'}"));
  }

  @Test
  void planWithoutAChoiceKeepsItsFormat() throws IOException {
    Path file = vault.file("whole");
    run(overwrite("whole", false).replace("--field a", "--secret-version 1") + " --out " + file)
        .assertExitCode(0);
    JsonObject plan = json(Files.readString(file));
    assertThat(plan.get("formatVersion").getAsInt()).isEqualTo(1);
    assertThat(plan.getAsJsonObject("request").keySet()).doesNotContain("fields", "liveVersion");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void savedPlanIsRefusedAfterAnEditOrARecreation(boolean isLive) throws IOException {
    String name = "outdated-" + isLive;
    Path file = vault.file(name);
    String command = overwrite(name, isLive);
    // After the second recreation below, only the versions' times differ from the plan.
    vault.delete("secret/metadata/" + name);
    overwrite(name, true);
    run(command + " --out " + file).assertExitCode(0);
    for (String key : isLive ? List.of("fields", "liveVersion") : List.of("fields")) {
      JsonObject edited = json(Files.readString(file));
      edited.getAsJsonObject("request").remove(key);
      run("recover --yes --plan " + Files.writeString(vault.file("edited"), edited.toString()))
          .assertExitCode(2);
    }
    vault.delete("secret/metadata/" + name);
    overwrite(name, true);

    assertThat(run("recover --yes --plan " + file).assertExitCode(3).output())
        .contains("out of date");
    assertThat(get(name).has("a")).isFalse();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void writeDuringTheReviewIsKept(boolean isLive) {
    String name = "raced-" + isLive;
    whileAsking(overwrite(name, isLive), () -> put(name, "{'b':'later'}")).assertExitCode(3);
    assertThat(get(name)).isEqualTo(json("{'b':'later'}"));
  }

  @Test
  void versionThatIsDestroyedDuringTheReviewStaysGone() {
    whileAsking(
            overwrite("leaked", true),
            () -> vault.write("secret/destroy/leaked", "{'versions':[1]}"))
        .assertExitCode(3);
    assertThat(get("leaked").has("a")).isFalse();
  }

  private static Result whileAsking(String command, Runnable colleague) {
    TestCommandLine cli = new TestCommandLine(vault.variables());
    cli.when("Apply?", colleague);
    return vault.run(cli, List.of("y"), command.split(" "));
  }

  @Test
  void writeUsesCheckAndSetAndMayEvictItsSource() {
    String command = overwrite("limited", true);
    vault.write("secret/metadata/limited", "{'max_versions':2,'cas_required':true}");
    assertThat(withoutKeys(command + " --yes").assertExitCode(0).output())
        .contains("permanently deletes version 1");
    assertThat(get("limited").keySet()).containsOnly("a", "b");
  }

  @Test
  void kvV1NeedsOverwriteAndIsReadAgain() {
    vault.write("kv/app", "{'a':1,'b':1}");
    String command = "recover kv/app --field a --snapshot " + vault.snapshot();
    vault.write("kv/app", "{'b':2}");
    PrintedCommand advice =
        PrintedCommand.allIn(run(command + " --yes").assertExitCode(3).output()).getFirst();
    whileAsking(command + " --overwrite", () -> vault.write("kv/app", "{'b':12345678901234567891}"))
        .assertExitCode(3);

    Result applied = vault.paste(advice, "--yes", "--json");
    assertThat(applied.assertExitCode(0).output()).doesNotContain("may-round");
    assertThat(vault.read("kv/app")).hasToString("{\"a\":1,\"b\":12345678901234567891}");

    vault
        .paste(
            PrintedCommand.reverting(JsonPlan.parse(applied.out())).orElseThrow(),
            "--confirm",
            "127.0.0.1")
        .assertExitCode(0);
    assertThat(vault.read("kv/app").keySet()).containsOnly("b");

    vault
        .run(
            TestCommandLine.onTerminal(vault.variables()),
            List.of("f", "a", "y"),
            command.replace(" --field a", "").split(" "))
        .assertExitCode(0);
    assertThat(vault.read("kv/app")).hasToString("{\"a\":1,\"b\":12345678901234567891}");
  }

  @Test
  void suggestedCommandKeepsOddFieldNames() {
    vault.write("kv/odd", "{'-d':1,'@pom.xml':1,'e f':1,'kept':1}");
    String snapshot = vault.snapshot();
    vault.write("kv/odd", "{'kept':2}");
    String refusal =
        vault
            .recover(snapshot, "kv/odd", "--field=-d", "--field=@pom.xml", "--field=e f")
            .assertExitCode(3)
            .output();
    vault.paste(PrintedCommand.allIn(refusal).getFirst(), "--yes").assertExitCode(0);
    assertThat(vault.read("kv/odd")).isEqualTo(json("{'-d':1,'@pom.xml':1,'e f':1,'kept':2}"));
  }

  @Test
  void numbersFromTheApiAreNamed() {
    put("big", "{'old':12345678901234567891}");
    String snapshot = vault.snapshot();
    put("big", "{'kept':12345678901234567891,'port':1}");
    String command = "recover secret/big --field old --dry-run ";
    assertThat(run(command + "--snapshot " + snapshot).assertExitCode(0).output())
        .contains("round those in kept\n");
    assertThat(run(command + "--live-version 1").assertExitCode(0).output())
        .contains("round those in kept, old\n");
  }

  @Test
  void unreadableValueIsRefused() {
    String command = overwrite("denied", false) + " --yes";
    vault.putPolicy(
        "blind",
        "path \"secret/data/*\" { capabilities = [\"update\"] }\npath \"secret/metadata/*\" { capabilities = [\"read\"] }");
    assertThat(
            vault
                .run(vault.withToken(vault.logInWithPolicy("blind")), List.of(), command.split(" "))
                .assertExitCode(3)
                .output())
        .contains("403");
    assertThat(get("denied").has("a")).isFalse();
  }

  @Test
  void oldVersionsAreReadOnlyWhenAskedFor() {
    put("audited", "{'a':1}");
    String snapshot = vault.snapshot();
    Stream.of("{'a':2}", "{'a':3}").forEach(value -> put("audited", value));
    try (FaultyConnection connection = new FaultyConnection(vault)) {
      AtomicInteger reads = connection.delay("secret/data/audited?version=2", 0);
      Map<String, String> variables = new HashMap<>(vault.variables());
      variables.put("VAULT_ADDR", "https://127.0.0.1:" + connection.address().getPort());
      String[] command = {"recover", "secret/audited", "--snapshot", snapshot};
      vault.run(TestCommandLine.onTerminal(variables), List.of("q"), command).assertExitCode(3);
      assertThat(
              vault
                  .recover(connection.cli(), vault.snapshot(), "secret/audited")
                  .assertExitCode(0)
                  .output())
          .contains("--live-version 2");
      assertThat(reads).hasValue(0);

      vault
          .run(TestCommandLine.onTerminal(variables), List.of("v", "", "q"), command)
          .assertExitCode(3);
      assertThat(reads).hasValue(1);
    }
  }

  @Test
  void writeAfterTheLastReadIsKept() {
    String command = overwrite("late", false) + " --yes";
    try (FaultyConnection connection = new FaultyConnection(vault)) {
      connection.beforeWrite("secret/data/late", () -> put("late", "{'b':'later'}"));
      vault.run(connection.cli(), List.of(), command.split(" ")).assertExitCode(3);
    }
    assertThat(get("late")).isEqualTo(json("{'b':'later'}"));
  }

  @Test
  void chosenVersionFollowsAMovedMount() {
    vault.enable("before", "kv2");
    vault.write("before/data/app", "{'data':{'a':1}}");
    String snapshot = vault.snapshot();
    Stream.of(2, 3).forEach(value -> vault.write("before/data/app", "{'data':{'a':%d}}", value));
    vault.move("before", "after");
    vault
        .run(
            TestCommandLine.onTerminal(vault.variables()),
            List.of("v", "2", "y"),
            "recover",
            "before/app",
            "--snapshot",
            snapshot)
        .assertExitCode(0);
    assertThat(vault.read("after/data/app").get("data")).isEqualTo(json("{'a':2}"));

    vault.delete("sys/mounts/after");
    assertThat(
            run("recover before/app --field a --yes --snapshot " + snapshot)
                .assertExitCode(3)
                .output())
        .contains("omit --field");
    assertThat(vault.read("sys/mounts").has("before/")).isFalse();
  }

  @Test
  @Tag("openbao-only")
  void pathMayStartWithANamespace() {
    assumeTrue(Product.chosen() == Product.OPENBAO, "Needs namespaces");
    vault.write("sys/namespaces/team", "{}");
    vault.write("team/sys/mounts/apps", "{'type':'kv-v2'}");
    vault.awaitReadable("team/apps/config");
    Stream.of(1, 2).forEach(value -> vault.write("team/apps/data/db", "{'data':{'a':%d}}", value));
    withoutKeys("recover team/apps/db --live-version 1 --yes").assertExitCode(0);
    assertThat(vault.read("team/apps/data/db").get("data")).isEqualTo(json("{'a':1}"));
  }

  @ParameterizedTest
  @CsvSource({
    "secret/ --field a, 2, one KV secret",
    "secret/a secret/b --field a, 2, one KV secret",
    "sys/policies/acl/a --live-version 1, 2, one KV secret",
    "transit/keys/a --field a --snapshot FILE, 2, one KV secret",
    "secret --field a --snapshot FILE, 2, one KV secret",
    "secret/config --field max_versions --snapshot FILE, 3, in this snapshot",
    "secret/a --field a --to secret/b, 2, combined with --to",
    "secret/a --field=, 2, name of a field",
    "secret/a --live-version 0, 2, 1 or more",
    "secret/a --live-version 1 --secret-version 1, 2, reads no snapshot",
    "secret/a --live-version 1 --snapshot 2h, 2, reads no snapshot",
    "secret/a --live-version 1, 3, no secret at this path",
    "kv/a --live-version 1, 3, needs a KV v2 secret"
  })
  void badInputIsExplained(String arguments, int exitCode, String message) {
    assertThat(
            run("recover " + arguments.replace("FILE", vault.snapshot()))
                .assertExitCode(exitCode)
                .output())
        .contains(message);
  }

  @Test
  void randomHistoriesEndWithTheChosenFieldsOverTheCurrentValue() {
    Random random = Seed.random();
    List<RandomSecret> secrets =
        IntStream.range(0, Integer.getInteger("samples", 24))
            .mapToObj(i -> new RandomSecret("random/" + i, random))
            .toList();
    secrets.forEach(RandomSecret::edit);
    String snapshot = vault.snapshot();
    int written = 0;
    for (RandomSecret secret : secrets) {
      Map<Integer, JsonObject> stored = Map.copyOf(secret.values);
      int newestStored = secret.newest;
      secret.edit();
      vault.write("secret/metadata/" + secret.name, "{'custom_metadata':{'owner':'later'}}");
      boolean isLive = random.nextBoolean();
      int number = 1 + random.nextInt(isLive ? secret.newest : newestStored);
      List<String> fields =
          Stream.generate(() -> FIELDS.get(random.nextInt(FIELDS.size())))
              .limit(random.nextInt(isLive ? 0 : 1, 3))
              .toList();
      List<String> words = new ArrayList<>(List.of("recover", "secret/" + secret.name, "--yes"));
      words.addAll(isLive ? List.of("--live-version=" + number) : List.of("--snapshot", snapshot));
      if (!isLive && number != newestStored) {
        words.add("--secret-version=" + number);
      }
      fields.forEach(field -> words.add("--field=" + field));
      Optional<JsonObject> current = secret.readable(secret.newest);
      Optional<JsonObject> expected =
          (isLive ? secret.readable(number) : Optional.ofNullable(stored.get(number)))
              .flatMap(source -> overlay(current, source, fields));

      String screen =
          vault
              .run(new TestCommandLine(vault.variables()), List.of(), words.toArray(String[]::new))
              .assertExitCode(expected.isPresent() ? 0 : 3)
              .output();

      Optional<JsonObject> actual =
          vault.has("secret/data/" + secret.name)
              ? Optional.of(get(secret.name))
              : Optional.empty();
      assertThat(actual).as("%s\n%s", words, screen).isEqualTo(expected.or(() -> current));
      int added = actual.equals(current) ? 0 : 1;
      JsonObject metadata = vault.read("secret/metadata/" + secret.name);
      assertThat(metadata.get("current_version").getAsInt()).isEqualTo(secret.newest + added);
      assertThat(metadata.get("custom_metadata")).isEqualTo(json("{'owner':'later'}"));
      written += added;
    }
    assertThat(written).isGreaterThan(secrets.size() / 6);
  }

  private static Optional<JsonObject> overlay(
      Optional<JsonObject> current, JsonObject source, List<String> fields) {
    if (fields.isEmpty()) {
      return Optional.of(source);
    }
    Optional<JsonObject> result =
        current.filter(_ -> source.keySet().containsAll(fields)).map(JsonObject::deepCopy);
    result.ifPresent(value -> fields.forEach(field -> value.add(field, source.get(field))));
    return result;
  }

  /** A secret that gets random edits, and what an app read after each write. */
  private static final class RandomSecret {
    final String name;
    final Map<Integer, JsonObject> values = new HashMap<>();
    int newest;
    private final Set<Integer> deleted = new HashSet<>();
    private final Random random;

    RandomSecret(String name, Random random) {
      this.name = name;
      this.random = random;
    }

    Optional<JsonObject> readable(int number) {
      return Optional.ofNullable(values.get(number)).filter(_ -> !deleted.contains(number));
    }

    void edit() {
      for (int i = 0; i < 4; i++) {
        int number = 1 + random.nextInt(Math.max(1, newest));
        switch (newest == 0 ? -1 : random.nextInt(10)) {
          case 0 -> {
            vault.write("secret/delete/" + name, "{'versions':[%d]}", number);
            deleted.add(number);
          }
          case 1 -> {
            vault.write("secret/destroy/" + name, "{'versions':[%d]}", number);
            values.remove(number);
          }
          case 2 -> {
            vault.delete("secret/metadata/" + name);
            values.clear();
            deleted.clear();
            newest = 0;
            write(false);
          }
          case 3, 4, 5 -> write(readable(newest).isPresent());
          default -> write(false);
        }
      }
    }

    private void write(boolean isPatch) {
      String value =
          FIELDS.stream()
              .filter(_ -> random.nextInt(5) > 0)
              .map(field -> "'%s':%s".formatted(field, VALUES.get(random.nextInt(VALUES.size()))))
              .collect(Collectors.joining(",", "{", "}"));
      if (isPatch) {
        vault.admin().patch("secret/data/" + name, json("{'data':%s}", value));
      } else {
        put(name, value);
      }
      values.put(++newest, get(name));
    }
  }
}
