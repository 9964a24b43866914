package vaultsnapshot.cli.recover;

import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.cli.selection.TemporarySnapshot;
import vaultsnapshot.cli.terminal.Folding;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.core.vault.Polling;
import vaultsnapshot.recovery.merge.Wanted;
import vaultsnapshot.recovery.recover.Recovery;
import vaultsnapshot.recovery.recover.RecoveryPlan;
import vaultsnapshot.recovery.recover.RecoveryResult;
import vaultsnapshot.recovery.recover.plan.RecoveryRequest;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.write.Repairs;
import vaultsnapshot.recovery.write.pause.PausePlan;

/**
 * A plan of {@code recover} with all that it needs to be written.
 *
 * @param file the snapshot from which the items come
 * @param pause nothing if there is none, or if an obstacle stops the run
 */
record PreparedRun(
    ClusterAccess access,
    PlanOptions options,
    TemporarySnapshot file,
    RecoveryPlan plan,
    Optional<PausePlan> pause) {
  /** Compares the snapshot with the cluster, and changes nothing. */
  static PreparedRun of(
      ClusterAccess access,
      PlanOptions options,
      RecoveryRequest request,
      TemporarySnapshot file,
      OpenSnapshot snapshot,
      PresentClusterReader cluster)
      throws IOException, InterruptedException {
    RecoveryPlan plan;
    try {
      plan = RecoveryPlan.of(request, snapshot, cluster, file.count("Comparing", Optional.empty()));
    } finally {
      file.endCount();
    }
    boolean pauses = plan.needsPause() && plan.obstacles().isEmpty();
    return new PreparedRun(
        access,
        options,
        file,
        plan,
        pauses
            ? Optional.of(PausePlan.of(cluster.run(), snapshot, plan.pause()))
            : Optional.empty());
  }

  /** Writes the plan, and says what didn't come back. Returns whether everything did, and works. */
  boolean write(PauseStep step) throws IOException, InterruptedException {
    // The pause comes first, because aliases need their login methods, and the pause needs the rate
    // limits as they were in the plan.
    boolean complete = pause.isEmpty() || writeInPause(step);
    complete &= repair();
    if (plan.writes().isEmpty()) {
      String remaining = fit(folding -> RecoverTexts.remaining(plan, folding));
      if (pause.isPresent() && !remaining.isEmpty()) {
        access.context().print(remaining);
      }
      return reportFailures(plan.refusals(), "") && complete;
    }
    RecoveryResult result =
        new Recovery(plan, Polling.REAL_TIME)
            .run(file.count("Writing", Optional.of(plan.writes().size())));
    file.endCount();
    if (result.interrupted()) {
      throw new InterruptedException("Interrupted. " + RecoverTexts.rest(plan, result));
    }
    access.context().print(fit(folding -> RecoverTexts.result(plan, result, folding)));
    return reportFailures(result.failures(), RecoverTexts.rest(plan, result)) && complete;
  }

  private boolean repair() throws IOException, InterruptedException {
    boolean complete = true;
    for (Wanted.Repair repair : plan.repairs()) {
      Optional<String> problem = Repairs.run(access.api(), repair);
      if (problem.isPresent()) {
        access.context().fail(Printable.line(problem.get()));
        complete = false;
      } else {
        access
            .context()
            .print(
                "Recovered %s."
                    .formatted(Printable.line(plan.request().show(repair.item().path().text()))));
      }
    }
    return complete;
  }

  private Map<String, String> withRevertCommands(Map<String, String> failures) {
    String namespace = access.context().namespace();
    String variable =
        namespace.isEmpty() ? "" : "VAULT_NAMESPACE=" + Printable.shellWord(namespace) + " ";
    Map<String, String> all = new TreeMap<>(failures);
    for (String path : plan.skippedUnknownRecords()) {
      all.merge(
          path,
          "\nTo revert it anyway, run: %svault-snapshot recover %s --overwrite --snapshot %s%s"
              .formatted(
                  variable,
                  Printable.shellWord(path),
                  Printable.shellWord(file.location()),
                  access.context().sharedOptions()),
          String::concat);
    }
    return all;
  }

  /** Scripts read a line for each path. On a terminal, a number says the same. */
  private boolean writeInPause(PauseStep step) throws IOException, InterruptedException {
    boolean onlyCounts = !options.listsAll(access.context()) && plan.paused().size() > 1;
    boolean works =
        step.run(
            access.logIn(),
            pause.orElseThrow(),
            plan.request()::show,
            plan.problems().keySet(),
            onlyCounts);
    plan.access().destroyAdvice().ifPresent(access.context()::print);
    if (onlyCounts) {
      boolean all = works && plan.problems().isEmpty();
      access
          .context()
          .print(
              (all ? "Recovered %s." : "The pause has written %s.")
                  .formatted(RecoverTexts.subject(plan.paused())));
    }
    return works;
  }

  /** Says what can't come back or won't work, without writing. Returns whether there is nothing. */
  boolean reportFailures() {
    return reportFailures(plan.refusals(), "") && plan.obstacles().isEmpty();
  }

  private boolean reportFailures(Map<String, String> failures, String advice) {
    String text =
        fit(folding ->
            Stream.of(
                    failures.isEmpty()
                        ? ""
                        : (RecoverTexts.failures(withRevertCommands(failures), folding)
                                + "\n"
                                + advice)
                            .strip(),
                    plan.problems().isEmpty() ? "" : RecoverTexts.problems(plan, folding),
                    plan.obstacles().isEmpty()
                        ? ""
                        : RecoverTexts.obstacles(plan.obstacles(), folding))
                .filter(part -> !part.isEmpty())
                .collect(Collectors.joining("\n")));
    if (!text.isEmpty()) {
      access.context().fail(text);
    }
    return failures.isEmpty() && plan.problems().isEmpty();
  }

  /** What came back and what didn't share the screen. */
  private String fit(Function<Folding, String> text) {
    return options.fit(access.context(), Folding.RESULT_LINES / 2, text);
  }
}
