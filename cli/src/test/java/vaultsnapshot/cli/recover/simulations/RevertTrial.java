package vaultsnapshot.cli.recover.simulations;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import vaultsnapshot.recovery.plan.MergeSkipReason;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.JsonPlan;
import vaultsnapshot.support.commands.PrintedCommand;
import vaultsnapshot.support.operator.OperatedCluster;
import vaultsnapshot.support.simulation.ClusterView;
import vaultsnapshot.support.simulation.Judge;
import vaultsnapshot.support.simulation.RandomWork;
import vaultsnapshot.support.simulation.Thing;

/**
 * Lets colleagues work after a run, and then runs the command that reverts it. {@link Judge} treats
 * the run as the incident, so it also finds a written path that the command omits. {@code
 * -Drevert=all} does this in every round.
 *
 * @param before the cluster before the run
 * @param after the cluster after the run
 */
record RevertTrial(Map<String, Thing> before, Map<String, Thing> after, JsonPlan run) {
  void play(OperatedCluster vault, RandomWork work, String test, long seed) {
    Optional<PrintedCommand> command = PrintedCommand.reverting(run);
    if (command.isEmpty() || (seed % 3 != 2 && !"all".equals(System.getProperty("revert")))) {
      return;
    }
    work.note("colleagues work after the run");
    work.play(1, 3);
    Map<String, Thing> later = ClusterView.read(vault.admin());
    Result result = vault.paste(command.get(), "--confirm", "127.0.0.1", "--json");
    JsonPlan revert = JsonPlan.parse(result.out());
    Judge judge =
        new Judge(
            before,
            withoutKeptLinks(after, revert),
            withoutKeptLinks(later, revert),
            withoutKeptLinks(ClusterView.read(vault.admin()), revert),
            Set.of(),
            Set.of(),
            "",
            "");
    List<String> faults = judge.withCopies().findFaults(result.exitCode(), revert);
    System.out.printf("Seed %d: reverted %d items%n", seed, revert.written().size());

    assertThat(faults)
        .as(() ->
            work.story(test, seed) + run.json() + "\n# the revert\n" + result.out() + result.err())
        .isEmpty();
  }

  /**
   * Unlike an ordinary undo, a revert may keep a membership of something that the run created, if
   * it says so.
   */
  private Map<String, Thing> withoutKeptLinks(Map<String, Thing> view, JsonPlan revert) {
    Map<String, Thing> rest = new HashMap<>(view);
    rest.values()
        .removeIf(link ->
            link.needs().size() == 2
                && (isKept(link.needs(), revert) || isKept(link.needs().reversed(), revert)));
    return rest;
  }

  private boolean isKept(List<String> groupAndMember, JsonPlan revert) {
    Thing group =
        before.getOrDefault(groupAndMember.getFirst(), after.get(groupAndMember.getFirst()));
    Thing member = after.get(groupAndMember.getLast());
    return group != null
        && member != null
        && (!before.containsKey(member.id()) || !before.containsKey(group.id()))
        && revert
            .notes(member.path())
            .contains(MergeSkipReason.KEPT_IN_DENYING_GROUP.noteAbout(new FullPath(group.path())));
  }
}
