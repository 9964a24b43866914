package vaultsnapshot.cli.recover.failures;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import vaultsnapshot.cli.recover.failures.MixedIncident.Kind;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.Skip;
import vaultsnapshot.support.Seed;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.JsonPlan;
import vaultsnapshot.support.operator.FaultyConnection;
import vaultsnapshot.support.operator.FaultyConnection.Fault;
import vaultsnapshot.support.operator.OperatedCluster;

/**
 * Fails each write request of a {@link MixedIncident} in turn. By default, it runs a seeded sample.
 * {@code -Dfaults=1000} runs them all.
 */
@Tag("both-products-weekly")
final class WriteSweepIT {
  @AutoClose private static OperatedCluster vault;
  @AutoClose private static FaultyConnection connection;

  /**
   * @param earlier how many writes to the same path come before it
   */
  private record Case(Kind kind, boolean isSaved, String path, int earlier, Fault fault) {}

  @BeforeAll
  static void start() {
    vault = new OperatedCluster(1);
    connection = new FaultyConnection(vault);
  }

  @TestFactory
  Stream<DynamicTest> recover() {
    return sweep(Kind.RECOVER);
  }

  @TestFactory
  Stream<DynamicTest> undo() {
    return sweep(Kind.UNDO);
  }

  @TestFactory
  Stream<DynamicTest> recoverWithNewIds() {
    return sweep(Kind.RECREATE);
  }

  private static Stream<DynamicTest> sweep(Kind kind) {
    List<String> writes = runWithoutFault(kind);
    List<Case> cases = new ArrayList<>();
    for (int i = 0; i < writes.size(); i++) {
      int earlier = Collections.frequency(writes.subList(0, i), writes.get(i));
      for (Fault fault : List.of(Fault.UNAVAILABLE, Fault.LOST_RESPONSE)) {
        cases.add(new Case(kind, false, writes.get(i), earlier, fault));
        cases.add(new Case(kind, true, writes.get(i), earlier, fault));
      }
    }
    Collections.shuffle(cases, Seed.random());
    return cases.stream()
        .limit(Integer.getInteger("faults", 3))
        .map(each -> DynamicTest.dynamicTest(each.toString(), () -> runWithFault(each)));
  }

  /** Checks who has access after each single write, and returns the sorted paths of the writes. */
  private static List<String> runWithoutFault(Kind kind) {
    try (MixedIncident incident = new MixedIncident(vault, kind)) {
      List<String> writes = new CopyOnWriteArrayList<>();
      Set<String> during = ConcurrentHashMap.newKeySet();
      Set<String> allowed = incident.access();
      connection.afterEachWrite(path -> {
        writes.add(incident.withoutIds(path));
        during.addAll(incident.access());
      });

      JsonPlan plan = JsonPlan.of(run(incident.command()), 0);

      allowed.addAll(incident.access());
      assertThat(during).contains("web reads a").isSubsetOf(allowed);
      assertThat(plan.flagged("pause")).isEmpty();
      assertThat(incident.items()).isEqualTo(incident.wanted);
      assertThat(writes).hasSizeGreaterThan(10);
      return writes.stream().sorted().toList();
    }
  }

  private static void runWithFault(Case fault) {
    try (MixedIncident incident = new MixedIncident(vault, fault.kind())) {
      AtomicInteger seen = new AtomicInteger();
      AtomicInteger left =
          connection.failOnce(
              path ->
                  incident.withoutIds(path).equals(fault.path())
                      && seen.getAndIncrement() == fault.earlier(),
              fault.fault());
      List<String> command = fault.isSaved() ? save(incident.command()) : incident.command();
      Set<String> allowed = incident.access();

      Result first = run(command);

      String context = fault + "\n" + first.err();
      assertThat(left).as(context).hasValue(0);
      Set<String> during = incident.access();
      assertResultIsTrue(first, incident, context);
      Result last = finish(first, command, incident);
      assertThat(last.exitCode()).as(context + last.err()).isZero();
      assertThat(incident.items()).as(context).isEqualTo(incident.wanted);
      assertThat(incident.hasAllVersions()).as(context).isTrue();
      allowed.addAll(incident.access());
      assertThat(during).as(context).isSubsetOf(allowed);
    }
  }

  private static void assertResultIsTrue(Result run, MixedIncident incident, String context) {
    JsonPlan result = JsonPlan.parse(run.out());
    Map<String, String> now = incident.items();
    assertThat(now.keySet()).containsAll(result.changes().keySet());
    for (String path : result.changes().keySet()) {
      String actual =
          now.get(path).equals(incident.wanted.get(path))
              ? "written"
              : now.get(path).equals(incident.damaged.get(path)) ? "UNTOUCHED" : "PARTLY_WRITTEN";
      boolean isWritten =
          result.written().contains(path)
              || result.skipped(Skip.Category.NEEDS_REPAIR).contains(path);
      assertThat(
              isWritten
                  ? List.of("written")
                  : result.codes(path).stream().map(Note.Code::name).toList())
          .as(path + ": " + context)
          .contains(actual);
    }
    assertThat(run.exitCode())
        .as(context)
        .isEqualTo(result.written().containsAll(result.changes().keySet()) ? 0 : 3);
  }

  /** Does what the output says. */
  private static Result finish(Result first, List<String> command, MixedIncident incident) {
    Result second = run(command);
    if (second.out().contains("needs-review")) {
      return run(save(incident.command()));
    }
    if (!JsonPlan.parse(second.out()).status().equals("out-of-date")) {
      return second;
    }
    assertThat(first.out())
        .as("Only a partial write may outdate a plan: " + second.err())
        .containsAnyOf("partly-written", "retry-with-overwrite");
    return run(save(incident.command()));
  }

  private static List<String> save(List<String> command) {
    String file = vault.file("plan.json").toString();
    run(Stream.concat(command.stream(), Stream.of("--out", file)).toList()).assertExitCode(0);
    return List.of(command.getFirst(), "--plan", file);
  }

  private static Result run(List<String> command) {
    return vault.run(
        connection.cli(),
        List.of(),
        Stream.concat(command.stream(), Stream.of("--json", "--yes", "--confirm", "127.0.0.1"))
            .toArray(String[]::new));
  }
}
