package vaultsnapshot.recovery.write.identity;

import static org.assertj.core.api.Assertions.assertThat;
import static vaultsnapshot.recovery.write.identity.RandomIncident.OPERATOR;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import vaultsnapshot.core.tasks.IoRunnable;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.core.vault.login.TokenStatus;
import vaultsnapshot.recovery.access.AccessChange;
import vaultsnapshot.recovery.apply.OperatorRights;
import vaultsnapshot.recovery.apply.Phase;
import vaultsnapshot.recovery.apply.PlanRunner;
import vaultsnapshot.recovery.apply.TokenPolicies;
import vaultsnapshot.recovery.apply.WritePlan;
import vaultsnapshot.recovery.apply.WriteProbe;
import vaultsnapshot.recovery.apply.WriteStep;
import vaultsnapshot.recovery.cluster.PollTimer;
import vaultsnapshot.recovery.compare.Difference;
import vaultsnapshot.recovery.pause.PauseContent;
import vaultsnapshot.recovery.pause.PauseWriter;
import vaultsnapshot.recovery.plan.PlannedChange;
import vaultsnapshot.recovery.plan.RunResult;
import vaultsnapshot.recovery.snapshot.items.Identity;
import vaultsnapshot.recovery.snapshot.items.IdentityStore;
import vaultsnapshot.recovery.snapshot.mounts.Mount;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.write.api.OperatorAccess;
import vaultsnapshot.recovery.write.api.Policies;
import vaultsnapshot.support.Parallelism;

/**
 * Reverts random incidents in memory, and checks after each write that nobody has access that they
 * had neither before nor after the incident. {@code -Dseed=7 -Dstates=1} repeats one of them. With
 * {@code -Dparallelism=1}, it also repeats the order of the writes.
 *
 * <p>Access is a policy's name and text, so the limits in docs/recover/failed-writes.md don't
 * apply: there are no deny rules, templates, namespaces or data.
 */
final class IdentityOrderTest {
  private static final NamespacedMount MOUNT =
      new NamespacedMount(
          "", new Mount("core/mounts", Json.of("path", "identity/", "type", "identity")));

  @Test
  void nobodyGainsAccessOnTheWay() throws Exception {
    long first = Long.getLong("seed", 1);
    int samples = Integer.getInteger("states", 2_000);
    int refused = 0;
    List<String> faults = new ArrayList<>();
    for (long seed = first; seed < first + samples; seed++) {
      Round round = new Round(seed);
      refused += round.play() ? 0 : 1;
      round.fault.ifPresent(faults::add);
    }
    assertThat(faults.size())
        .as(() -> String.join("\n\n", faults.subList(0, Math.min(3, faults.size()))))
        .isZero();
    assertThat(refused).as("refused plans").isLessThanOrEqualTo(1 + samples / 10);
  }

  /** One incident, and one run that reverts it. Like a server, it applies one request at a time. */
  private static final class Round implements IdentityApi, OperatorRights {
    private final long seed;
    private final Random random;
    private final MemoryIdentities before;
    private final MemoryIdentities damaged;
    private final MemoryIdentities live;
    private final OperatorAccess operator;
    private final Set<String> allowed = new TreeSet<>();
    private final List<String> requests = new ArrayList<>();

    /** The number of the write that Vault rejects. Most runs have fewer writes. */
    private final int rejected;

    /** A removal never waits for rights, so it would have failed in a real cluster. */
    private boolean isRemovalDenied;

    private final AtomicReference<Instant> now = new AtomicReference<>(Instant.EPOCH);
    Optional<String> fault = Optional.empty();

    Round(long seed) {
      this.seed = seed;
      // The first numbers of neighbouring seeds are alike.
      random = new Random(seed * 0x9E3779B97F4A7C15L);
      RandomIncident incident = new RandomIncident(random);
      before = incident.cluster();
      damaged = incident.damage(before);
      live = damaged.copy();
      operator = random.nextInt(8) == 0 ? OperatorAccess.NOT_AT_RISK : administrator();
      rejected = random.nextInt(20);
      allowed.addAll(before.access());
      allowed.addAll(damaged.access());
    }

    private OperatorAccess administrator() {
      JsonObject token =
          Json.of(
              "entity_id",
              OPERATOR,
              "policies",
              random.nextBoolean() ? List.of("default") : List.of("default", "other"),
              "identity_policies",
              damaged.policiesOf(OPERATOR));
      return new OperatorAccess(
          TokenStatus.fromJson(token), Optional.of(damaged.groupsOf(OPERATOR)));
    }

    /** Returns false if the plan was refused. */
    boolean play() throws IOException, InterruptedException {
      WritePlan plan =
          WritePlan.of(steps(), PauseContent.NOTHING, List.of(), List.of(), 0, () -> {}, this);
      if (plan.barePlan().isBlocked()) {
        return false;
      }
      PollTimer timer =
          new PollTimer(now::get, time -> now.updateAndGet(before -> before.plus(time)));
      RunResult result =
          new PlanRunner(plan, timer, Parallelism.chosen(), _ -> {}).run(PauseWriter.NONE);
      boolean isComplete = result.status() == RunResult.Status.COMPLETE;
      Set<String> wanted = before.access();
      wanted.removeIf(
          access -> access.startsWith("e") && !damaged.holders.containsKey(access.substring(0, 2)));
      if (isComplete && !live.access().equals(wanted)) {
        report("The result is complete, but the access differs");
      } else if (!isComplete && requests.size() <= rejected && !isRemovalDenied) {
        report(
            "No write was rejected, but these failed: "
                + result.unresolved().stream()
                    .map(skip -> skip.path().text() + skip.reasons().getFirst().values())
                    .toList());
      }
      return true;
    }

    private List<WriteStep> steps() {
      List<WriteStep> steps = new ArrayList<>();
      for (String policy : damaged.rewritten) {
        WriteProbe probe =
            () ->
                isRewritten(policy)
                    ? new WriteProbe.NeedsWrite(
                        () -> send(policy, () -> live.rewritten.remove(policy)))
                    : WriteProbe.AS_WANTED;
        steps.addAll(
            Policies.checkAndWriteSteps("", change(Policies.pathOf("", policy)), probe, operator));
      }
      IdentityStore current =
          IdentityStore.of(damaged.holders.keySet().stream().map(damaged::identity).toList());
      List<IdentityEdit> edits = new ArrayList<>();
      Map<String, List<PlannedChange>> changes = new HashMap<>();
      for (String id : before.holders.keySet()) {
        if (!before.storedFields(id).equals(damaged.storedFields(id))) {
          Identity wanted = before.identity(id);
          edits.add(new IdentityEdit(current.get(id), wanted));
          changes.put(id, List.of(change(new FullPath("identity/" + wanted.namePath()))));
        }
      }
      // In a cluster, random IDs decide the order.
      Collections.shuffle(edits, random);
      steps.addAll(
          new IdentitySteps(
                  MOUNT,
                  current,
                  edits,
                  changes,
                  path ->
                      damaged.rewritten.stream()
                          .anyMatch(name -> path.equals(Policies.pathOf("", name))),
                  operator,
                  this)
              .build());
      return steps;
    }

    private static PlannedChange change(FullPath path) {
      return Difference.MISSING.toPlannedChange(
          path, Optional.of(AccessChange.WITHOUT_DETAILS), false);
    }

    private synchronized boolean isRewritten(String policy) {
      return live.rewritten.contains(policy);
    }

    private synchronized void send(String request, IoRunnable effect)
        throws IOException, InterruptedException {
      boolean isRejected = requests.size() == rejected;
      requests.add(request + (isRejected ? " (rejected)" : ""));
      if (isRejected) {
        throw new VaultException("403");
      }
      effect.run();
      Set<String> gained = live.access();
      gained.removeAll(allowed);
      if (!gained.isEmpty()) {
        report("After the last write, " + gained);
      }
    }

    private void report(String problem) {
      String story =
          """
          Seed %d: %s
          operator: %s
          before:   %s
          damaged:  %s
          %s\
          """
              .formatted(
                  seed, problem, operator.entityId(), before, damaged, String.join("\n", requests));
      fault = fault.or(() -> Optional.of(story));
    }

    /** The incident can have taken any of the operator's rights. */
    @Override
    public List<WriteStep> markAwaitingPermission(List<WriteStep> steps) {
      boolean hasAllRights = random.nextBoolean();
      Map<FullPath, Boolean> denied = new HashMap<>();
      List<WriteStep> marked = new ArrayList<>();
      for (WriteStep step : steps) {
        boolean isDenied =
            step.changes().stream()
                .anyMatch(
                    change -> denied.computeIfAbsent(change.path(), _ -> random.nextInt(3) == 0));
        marked.add(isDenied && !hasAllRights ? step.asAwaitingPermission() : step);
        isRemovalDenied |=
            marked.getLast().awaitsPermission() && step.phase() == Phase.REVOKE_ACCESS;
      }
      return marked;
    }

    @Override
    public TokenPolicies readPolicySources() {
      Map<String, Set<String>> policies = new HashMap<>();
      Map<String, Set<String>> parents = new HashMap<>();
      damaged.holders.forEach((id, holder) -> {
        if (operator.hasEntityOrGroup(id)) {
          policies.put(id, holder.policies);
          parents.put(id, holder.parents);
        }
      });
      return new TokenPolicies(operator.token().policies(), OPERATOR, policies, parents);
    }

    @Override
    public synchronized Optional<JsonObject> read(String path) {
      return live.read(path);
    }

    @Override
    public synchronized List<String> listEntityIds() {
      return live.listEntityIds();
    }

    @Override
    public void write(String path, JsonObject body, JsonObject secret)
        throws IOException, InterruptedException {
      send(path + " " + body, () -> live.write(path, body, secret));
    }

    @Override
    public void delete(String path) throws IOException, InterruptedException {
      send("delete " + path, () -> live.delete(path));
    }
  }
}
