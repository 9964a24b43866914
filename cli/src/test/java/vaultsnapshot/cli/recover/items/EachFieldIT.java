package vaultsnapshot.cli.recover.items;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.cli.options.ClusterLogin;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.vault.VaultClient;
import vaultsnapshot.recovery.plan.MergeSkipReason;
import vaultsnapshot.recovery.write.roles.RoleTrials;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.Contexts;
import vaultsnapshot.support.commands.JsonPlan;
import vaultsnapshot.support.commands.TestCommandLine;
import vaultsnapshot.support.fields.FieldTrial;
import vaultsnapshot.support.fields.FieldTrial.Step;
import vaultsnapshot.support.fields.FieldTrials;
import vaultsnapshot.support.operator.OperatedCluster;
import vaultsnapshot.support.servers.backends.PostgresServer;
import vaultsnapshot.support.servers.vault.LocalCluster;
import vaultsnapshot.vault.LogicalApi;

/**
 * Sets, changes and unsets each writable field that the server's OpenAPI describes, each in an item
 * of its own. {@code diff} must list the item, and {@code recover --overwrite} must undo the
 * change. The server's own answers judge both. Roles are also reverted through the API, which must
 * store the original record.
 */
@Tag("both-products-weekly")
final class EachFieldIT {
  private final SoftAssertions softly = new SoftAssertions();
  private final Set<String> tried = new HashSet<>();

  @AutoClose private final PostgresServer database = PostgresServer.start();

  @AutoClose
  private final OperatedCluster vault =
      new OperatedCluster(
          LocalCluster.builder()
              .configure(configuration -> configuration.addProperty("raw_storage_endpoint", true))
              .start());

  @AutoClose private final VaultClient client;
  private final RoleTrials roles;

  EachFieldIT() throws IOException {
    CommandContext context =
        Contexts.of(
            vault.variables(),
            InputStream.nullInputStream(),
            System.out,
            System.err,
            false,
            InstantSource.system());
    client = ClusterLogin.newClient(context);
    roles =
        new RoleTrials(
            vault.admin(), LogicalApi.of(client, ClusterLogin.token(context), ""), softly);
  }

  @Test
  void eachChangeIsListedAndUndone() throws IOException, InterruptedException {
    FieldTrials trials = new FieldTrials(vault.admin(), database);
    List<List<FieldTrial>> global = trials.createGlobal();
    // The first field of each global item comes last, together with all other items.
    for (int field = global.stream().mapToInt(List::size).max().orElseThrow() - 1;
        field > 0;
        field--) {
      tryAll(fieldOfEach(global, field));
    }
    List<FieldTrial> others = trials.createOthers();
    tryAll(Stream.concat(others.stream(), fieldOfEach(global, 0).stream()).toList());

    Map<String, String> untried = new TreeMap<>();
    trials.kindsWithoutSample().forEach(kind -> untried.put(kind, "no sample in items.json"));
    Stream.concat(others.stream(), global.stream().flatMap(List::stream))
        .forEach(trial -> untried.put(trial.title(), trial.firstRefusal()));
    untried.keySet().removeAll(tried);
    FieldTrials.table("untried")
        .keySet()
        .forEach(pattern -> untried.keySet().removeIf(Pattern.compile(pattern).asMatchPredicate()));
    untried.forEach(
        (title, reason) -> softly.fail("Neither tried nor in untried.json: %s %s", title, reason));
    softly.assertThat(tried).hasSizeGreaterThan(300);
    System.out.println("Fields that were tried: " + tried.size());
    roles.assertEveryKindWasReverted();
    softly.assertAll();
  }

  private static List<FieldTrial> fieldOfEach(List<List<FieldTrial>> items, int number) {
    return items.stream()
        .filter(fields -> number < fields.size())
        .map(fields -> fields.get(number))
        .toList();
  }

  private void tryAll(List<FieldTrial> trials) throws IOException, InterruptedException {
    for (Step step : Step.values()) {
      trials.forEach(trial -> trial.prepare(step));
      Map<FieldTrial, JsonObject> before = new HashMap<>();
      trials.forEach(trial -> before.put(trial, trial.read()));
      String snapshot = vault.snapshot();
      roles.remember(trials.stream().map(FieldTrial::path).toList());
      trials.forEach(trial -> trial.change(step));
      roles.revertChanged();

      Map<String, JsonObject> listed = diff(snapshot);
      for (FieldTrial trial : trials) {
        if (trial.isAmong(listed)) {
          tried.add(trial.title());
        } else {
          softly
              .assertThat(trial.read())
              .as("%s %s isn't listed", step, trial.title())
              .isEqualTo(before.get(trial));
        }
      }
      if (!listed.isEmpty()) {
        recover(snapshot, listed.keySet(), step, before);
      }
    }
  }

  private void recover(
      String snapshot, Set<String> paths, Step step, Map<FieldTrial, JsonObject> before)
      throws IOException {
    Path file = Files.write(vault.file("paths.txt"), paths);
    Result result = vault.recover(snapshot, "--overwrite", "--paths", file.toString(), "--json");
    softly.assertThat(result.exitCode()).as("%s: %s", step, result.err()).isZero();
    JsonPlan plan = JsonPlan.parse(result.out());

    Map<String, JsonObject> left = diff(snapshot);
    before.forEach((trial, item) -> {
      JsonObject change = left.get(trial.path());
      if (change == null) {
        softly
            .assertThat(trial.read())
            .as("%s %s isn't undone", step, trial.title())
            .isEqualTo(item);
      } else {
        softly
            .assertThat(Json.objects(change, "fields"))
            .as("%s %s is left", step, trial.title())
            .allMatch(field -> field.get("credential").getAsBoolean());
        softly
            .assertThat(plan.codes(trial.path()))
            .as("%s %s is named", step, trial.title())
            .contains(MergeSkipReason.KEPT_CREDENTIALS);
      }
    });
  }

  /** Returns the changes that aren't additions, by their paths. */
  private Map<String, JsonObject> diff(String snapshot) {
    Result result =
        vault.run(new TestCommandLine(vault.variables()), List.of(), "diff", snapshot, "--json");
    Map<String, JsonObject> changes = new TreeMap<>();
    for (JsonObject change :
        Json.objects(Json.parseObject(result.out()).orElseThrow(), "changes")) {
      if (!change.get("kind").getAsString().equals("added")) {
        changes.put(change.get("path").getAsString(), change);
      }
    }
    return changes;
  }
}
