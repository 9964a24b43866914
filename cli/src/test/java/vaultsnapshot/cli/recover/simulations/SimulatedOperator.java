package vaultsnapshot.cli.recover.simulations;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.cluster.RequiredCapabilities;
import vaultsnapshot.recovery.plan.PlanNotice;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.JsonPlan;
import vaultsnapshot.support.commands.TestCommandLine;
import vaultsnapshot.support.operator.OperatedCluster;
import vaultsnapshot.support.servers.vault.Product;
import vaultsnapshot.support.simulation.ClusterView;
import vaultsnapshot.support.simulation.RandomWork;
import vaultsnapshot.support.simulation.Thing;

/**
 * Runs the commands of one simulated round. In half of the rounds, the operator is an administrator
 * whose rights come from a group, and the incident can change that group and its policies.
 */
final class SimulatedOperator {
  // The simulations' view of a cluster includes policies with such names.
  private static final String ADMIN_POLICY = "sys/policies/acl/p7";
  private static final String OPS_POLICY = "sys/policies/acl/p8";
  private static final String GROUP = "identity/group/name/operators";
  private static final String OTHER_GROUP = "identity/group/name/deputies";
  static final List<String> OWN_PATHS = List.of(ADMIN_POLICY, OPS_POLICY, GROUP, OTHER_GROUP);

  private static final String ALL_RIGHTS =
      RequiredCapabilities.formatPolicy(
          Map.of("*", Set.of("create", "read", "update", "delete", "list", "sudo")));

  private enum Incident {
    NONE,
    POLICY_EDITED,
    POLICY_NARROWED,
    POLICY_SWAPPED,
    POLICY_ADDED,
    MOVED_TO_OTHER_GROUP,
    /** All of the operator's rights come from the incident. */
    PROMOTED
  }

  private final OperatedCluster vault;
  private final RandomWork work;
  private final Baselines baselines;
  private final boolean isAdministrator;
  private final Incident incident;
  private String token;
  private String entity = "";
  private String outcome = "";

  /** Call this after {@link RandomWork#build}. */
  SimulatedOperator(OperatedCluster vault, RandomWork work, long seed, Baselines baselines) {
    this.vault = vault;
    this.work = work;
    this.baselines = baselines;
    isAdministrator = isAdministrator(seed);
    incident = incidentOf(seed);
    token = vault.cluster().keys().rootToken();
    vault.delete(ADMIN_POLICY, OPS_POLICY);
    if (isAdministrator) {
      logIn();
    }
  }

  private static boolean isAdministrator(long seed) {
    // Even and odd seeds already differ in other ways.
    return seed % 4 >= 2;
  }

  private static Incident incidentOf(long seed) {
    return isAdministrator(seed)
        ? Incident.values()[(int) (seed % Incident.values().length)]
        : Incident.NONE;
  }

  /**
   * Returns the seeds of {@code -Dseed} and {@code -Drounds}. Without them, it adds a seed for each
   * incident that the default ones miss, except on Vault, where the order of writes is the same.
   */
  static LongStream seeds(long defaultSeed, int defaultRounds) {
    long first = Long.getLong("seed", defaultSeed);
    LongStream chosen =
        LongStream.range(first, first + Integer.getInteger("rounds", defaultRounds));
    if (Long.getLong("seed") != null
        || Long.getLong("rounds") != null
        || Product.chosen() == Product.VAULT) {
      return chosen;
    }
    List<Long> seeds = new ArrayList<>(chosen.boxed().toList());
    for (Incident incident : Incident.values()) {
      if (seeds.stream().noneMatch(seed -> incidentOf(seed) == incident)) {
        seeds.add(
            LongStream.iterate(first, seed -> seed + 1)
                .filter(seed -> incidentOf(seed) == incident)
                .findFirst()
                .orElseThrow());
      }
    }
    return seeds.stream().mapToLong(Long::longValue);
  }

  /** Uses the token auth method, which no incident can move or disable. */
  private void logIn() {
    put(ADMIN_POLICY, ALL_RIGHTS);
    put(OPS_POLICY, "# no rights");
    entity = vault.identity("entity", "operator", "{}");
    vault.alias(entity, vault.read("sys/auth/token", "accessor"), "operator");
    vault.write(
        GROUP,
        "{'policies':'p7','member_entity_ids':'%s'}",
        incident == Incident.PROMOTED ? "" : entity);
    vault.write(OTHER_GROUP, "{'policies':'p7'}");
    vault.write("auth/token/roles/operator", "{'allowed_entity_aliases':'operator','orphan':true}");
    token =
        vault
            .admin()
            .post(
                "auth/token/create/operator",
                Json.of("entity_alias", "operator", "policies", List.of("default")))
            .token();
  }

  private void put(String policy, String text) {
    vault.admin().post(policy, Json.of("policy", text));
  }

  boolean isAffected() {
    return incident != Incident.NONE;
  }

  void playIncident() {
    work.note("the operator is " + this);
    switch (incident) {
      case NONE -> {}
      case POLICY_EDITED -> put(ADMIN_POLICY, ALL_RIGHTS + "# edited");
      case POLICY_NARROWED ->
          put(
              ADMIN_POLICY,
              Stream.of("secret/*", "plain/*", "pki/*", "transit/*", "sys/policies/acl/p1")
                  .map(path ->
                      RequiredCapabilities.formatPolicy(Map.of(path, Set.of("read", "list"))))
                  .collect(Collectors.joining("", ALL_RIGHTS, "")));
      case POLICY_SWAPPED, POLICY_ADDED -> {
        put(OPS_POLICY, ALL_RIGHTS);
        vault.write(GROUP, "{'policies':'%s'}", incident == Incident.POLICY_ADDED ? "p7,p8" : "p8");
      }
      case MOVED_TO_OTHER_GROUP -> {
        vault.write(GROUP, "{'member_entity_ids':''}");
        vault.write(OTHER_GROUP, "{'member_entity_ids':'%s'}", entity);
      }
      case PROMOTED -> vault.write(GROUP, "{'member_entity_ids':'%s'}", entity);
    }
  }

  TestCommandLine cli() {
    return vault.withToken(token);
  }

  TestCommandLine terminal() {
    Map<String, String> variables = new HashMap<>(vault.variables());
    variables.put("VAULT_TOKEN", token);
    return TestCommandLine.onTerminal(variables);
  }

  /**
   * Runs a command, and checks that none of its writes has cost the operator a right that a
   * remaining write needed. After a justified refusal, the round continues with a root token.
   *
   * @param arguments those of an equivalent command without a saved plan
   * @return nothing if the operator lacks the rights for a result that the other oracles can judge
   */
  Optional<Result> run(List<String> arguments, Supplier<Result> command) {
    boolean hadRights = hasAllRights();
    Map<String, Thing> before = isAffected() ? ClusterView.read(vault.admin()) : Map.of();
    Result result = baselines.observe(token, arguments, command);
    JsonPlan plan = JsonPlan.parse(result.out());
    String story = this + "\n" + result.out() + result.err();
    if (!plan.codes("auth/token/lookup-self").isEmpty()) {
      assertThat(plan.changes().keySet()).as(story).containsAnyElementsOf(OWN_PATHS);
      // No incident here makes a lockout certain, but a pause never risks the token that must end
      // it.
      assertThat(plan.flagged("pause")).as(story).isNotEmpty();
      assertThat(ClusterView.read(vault.admin())).as(story).isEqualTo(before);
      switchToRoot("a refused pause");
      return Optional.of(command.get());
    }
    // A mount's data precedes its move, which precedes the operator's policy.
    boolean needsSecondRun =
        !hadRights && plan.changes().containsValue("move") && result.err().contains("returned 403");
    if (hasAllRights() && !needsSecondRun) {
      assertThat(result.out()).as(story).doesNotContain("returned 403");
      return Optional.of(result);
    }
    switchToRoot(hadRights ? "losing the rights" : "lacking rights");
    if (hadRights) {
      assertThat(plan.notices()).as(story).anyMatch(note -> note.is(PlanNotice.AFFECTS_OWN_TOKEN));
      // Without the group, only the text of a policy shows the loss, and that gets just the
      // warning.
      if (plan.changes().containsKey(GROUP) || plan.changes().containsKey(OTHER_GROUP)) {
        assertThat(JsonPlan.parse(command.get().out()).changes())
            .as(story + "\n# left by the lockout")
            .isEmpty();
      }
    }
    return Optional.empty();
  }

  private void switchToRoot(String reason) {
    token = vault.cluster().keys().rootToken();
    outcome = ", then root after " + reason;
    work.note("the operator is " + this);
  }

  private boolean hasAllRights() {
    List<String> held =
        Json.textList(
            vault.write("sys/capabilities", "{'token':'%s','path':'secret/data/app'}", token),
            "capabilities");
    return held.contains("root") || held.contains("update");
  }

  @Override
  public String toString() {
    return isAdministrator ? "an administrator (%s)%s".formatted(incident, outcome) : "root";
  }
}
