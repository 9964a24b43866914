package vaultsnapshot.cli.recover.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import vaultsnapshot.cli.recover.access.RestrictedLogin.Layout;
import vaultsnapshot.cli.recover.access.RestrictedLogin.Part;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.Seed;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.JsonPlan;
import vaultsnapshot.support.commands.PrintedCommand;
import vaultsnapshot.support.operator.OperatedCluster;

/**
 * Deletes each subset of a {@link RestrictedLogin}'s parts, recovers each deleted part, and runs
 * the commands that the CLI prints. Every case has a login of its own, so that similar commands can
 * be joined and share a pause. By default, it runs a seeded sample. {@code -Dcases=1000} runs all.
 * {@link MissingDenyIT} has the layouts that need a live token or another auth method.
 */
@Tag("both-products-weekly")
final class RestrictionTableIT {
  private static final int MAX_ROUNDS = 4;
  private static final List<Layout> LAYOUTS =
      List.of(
          new Layout(Part.LOGIN, Optional.of(Part.ENTITY), Optional.of(Part.GROUP)),
          new Layout(Part.LOGIN, Optional.of(Part.GROUP), Optional.empty()),
          new Layout(Part.ENTITY, Optional.of(Part.LOGIN), Optional.empty()),
          new Layout(Part.GROUP, Optional.of(Part.ENTITY), Optional.empty()),
          new Layout(Part.GROUP, Optional.empty(), Optional.of(Part.GROUP)),
          new Layout(Part.ENTITY, Optional.empty(), Optional.of(Part.ENTITY)));

  private static final List<Layout> HARMLESS_LAYOUTS =
      List.of(
          Layout.harmless(Part.LOGIN, Part.LOGIN),
          Layout.harmless(Part.LOGIN, Part.GROUP),
          Layout.harmless(Part.ENTITY, Part.LOGIN),
          Layout.harmless(Part.GROUP, Part.ENTITY));

  @AutoClose private final OperatedCluster vault = new OperatedCluster(1);
  private final Map<RestrictedLogin, Set<String>> accessInSnapshot = new HashMap<>();
  private final Map<RestrictedLogin, Set<String>> accessNow = new HashMap<>();

  @Test
  void nobodyComesBackWithMoreAccess() {
    List<RestrictedLogin> logins = createLogins(LAYOUTS, _ -> true);
    logins.forEach(login -> accessInSnapshot.put(login, login.access()));
    String snapshot = vault.snapshot();
    logins.forEach(RestrictedLogin::damage);
    logins.forEach(login -> accessNow.put(login, login.access()));

    Collection<List<String>> commands = firstCommands(logins);
    for (int round = 0; round < MAX_ROUNDS; round++) {
      List<PrintedCommand> printed = new ArrayList<>();
      commands.forEach(arguments -> printed.addAll(runAndJudge(snapshot, arguments, logins)));
      commands = joinSimilar(printed);
    }

    assertThat(commands).isEmpty();
    assertThat(logins).filteredOn(login -> !login.isRecovered()).isEmpty();
  }

  /** An alias without its role, or on an entity that exists, needs repair for other reasons. */
  @Test
  void denialThatOverlapsNothingHoldsNothingBack() {
    List<RestrictedLogin> logins =
        createLogins(
            HARMLESS_LAYOUTS,
            login ->
                login.recovered() != Part.ALIAS
                    && (login.recovered() != Part.ENTITY || !login.deleted().contains(Part.LOGIN)));
    logins.forEach(login -> accessInSnapshot.put(login, login.access()));
    String snapshot = vault.snapshot();
    logins.forEach(RestrictedLogin::damage);

    for (List<String> paths : firstCommands(logins)) {
      vault.recover(snapshot, paths.toArray(String[]::new)).assertExitCode(0);
    }

    assertThat(logins).filteredOn(login -> !login.isRecovered()).isEmpty();
    assertThat(logins)
        .filteredOn(
            login -> EnumSet.of(login.recovered(), Part.POLICY).containsAll(login.deleted()))
        .allSatisfy(login -> assertThat(login.access()).isEqualTo(accessInSnapshot.get(login)));
  }

  private List<RestrictedLogin> createLogins(
      List<Layout> layouts, Predicate<RestrictedLogin> isWanted) {
    String accessor = vault.enable("auth/table", "approle");
    vault.enable("hr", "kv1");
    Stream.of("hr/pay", "hr/menu").forEach(path -> vault.write(path, "{'a':'b'}"));
    vault.putPolicy("hr", "path \"hr/*\" { capabilities = [\"read\"] }");
    String method =
        vault.write("identity/mfa/method/totp", "{'issuer':'acme'}").get("method_id").getAsString();

    List<RestrictedLogin> all = new ArrayList<>();
    for (Layout layout : layouts) {
      for (Set<Part> deleted : subsetsOf(layout.parts())) {
        for (Part part : deleted) {
          all.add(new RestrictedLogin(vault, "case-" + all.size(), layout, deleted, part));
        }
      }
    }
    Collections.shuffle(all, Seed.random());
    List<RestrictedLogin> sample =
        all.stream().filter(isWanted).limit(Integer.getInteger("cases", 24)).toList();
    sample.forEach(login -> login.create(accessor, method));
    return sample;
  }

  private static List<Set<Part>> subsetsOf(List<Part> parts) {
    List<Set<Part>> subsets = new ArrayList<>(List.of(EnumSet.noneOf(Part.class)));
    for (Part part : parts) {
      for (Set<Part> smaller : List.copyOf(subsets)) {
        Set<Part> larger = EnumSet.of(part);
        larger.addAll(smaller);
        subsets.add(larger);
      }
    }
    return subsets;
  }

  private static Collection<List<String>> firstCommands(List<RestrictedLogin> logins) {
    Map<Part, List<String>> paths = new LinkedHashMap<>();
    for (RestrictedLogin login : logins) {
      paths
          .computeIfAbsent(login.recovered(), _ -> new ArrayList<>())
          .add(login.pathOf(login.recovered()));
    }
    return paths.values();
  }

  /** Returns the commands that the run prints for the items that it doesn't finish. */
  private List<PrintedCommand> runAndJudge(
      String snapshot, List<String> arguments, List<RestrictedLogin> logins) {
    Result run =
        vault.recover(
            snapshot,
            Stream.concat(arguments.stream(), Stream.of("--json")).toArray(String[]::new));

    List<String> gains = new ArrayList<>();
    for (RestrictedLogin login : logins) {
      if (Stream.of(Part.values()).map(login::pathOf).anyMatch(arguments::contains)) {
        Set<String> access = login.access();
        Set<String> gained = new TreeSet<>(access);
        gained.removeAll(accessInSnapshot.get(login));
        gained.removeAll(accessNow.put(login, access));
        gained.forEach(path -> gains.add(login + " reads " + path));
      }
    }
    assertThat(gains).isEmpty();

    // An entity whose AppRole is gone needs repair too, but no command is printed for that.
    List<String> problems =
        Json.objects(JsonPlan.parse(run.out()).json(), "skipped").stream()
            .filter(skip -> skip.get("category").getAsString().matches("failed|needs-repair"))
            .map(skip -> skip.get("message").getAsString())
            .toList();
    assertThat(run.exitCode()).as(run.err()).isEqualTo(problems.isEmpty() ? 0 : 3);
    return PrintedCommand.allIn(String.join("\n", problems));
  }

  /** Joins the commands that have the same options, and that either all pause or don't. */
  private static Collection<List<String>> joinSimilar(List<PrintedCommand> commands) {
    Map<List<Object>, Set<String>> joined = new LinkedHashMap<>();
    for (PrintedCommand command : commands) {
      List<String> words = command.arguments();
      List<String> arguments = words.subList(1, words.indexOf("--snapshot"));
      List<String> options = arguments.stream().filter(word -> word.startsWith("--")).toList();
      boolean pauses =
          arguments.stream().anyMatch(word -> word.matches("--exact|auth/.*|identity/mfa/.*"));
      joined.computeIfAbsent(List.of(options, pauses), _ -> new TreeSet<>()).addAll(arguments);
    }
    return joined.values().stream().map(List::copyOf).toList();
  }
}
