package vaultsnapshot.cli.recover;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import picocli.CommandLine.Option;
import vaultsnapshot.cli.options.HostConfirmation;
import vaultsnapshot.cli.restore.PresentData;
import vaultsnapshot.cli.restore.StageTexts;
import vaultsnapshot.cli.terminal.CommandContext;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.core.vault.Polling;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.recovery.cluster.TargetCluster;
import vaultsnapshot.recovery.restore.Effect;
import vaultsnapshot.recovery.write.pause.ItemReadBack;
import vaultsnapshot.recovery.write.pause.PauseCheck;
import vaultsnapshot.recovery.write.pause.PausePlan;
import vaultsnapshot.recovery.write.pause.PauseResult;
import vaultsnapshot.recovery.write.pause.PausedRestore;

/**
 * The part of {@code recover} and {@code undo} that pauses the clients: its options, its question
 * and its last lines.
 */
final class PauseStep {
  private static final int MAX_NAMED = 3;

  private final CommandContext context;

  @Option(
      names = "--confirm",
      paramLabel = "HOST",
      description = "Answer the question for the cluster's host name.")
  private Optional<String> confirmed = Optional.empty();

  @Option(
      names = "--allow-lost-writes",
      description = "Go on although writes during the pause are lost.")
  private boolean mayLoseWrites;

  PauseStep(CommandContext context) {
    this.context = context;
  }

  /** Applies {@code --allow-lost-writes} to a plan, and refuses one that can't succeed without. */
  PausePlan review(PausePlan plan) throws ExplainedException {
    if (mayLoseWrites) {
      return plan.allowingLostWrites();
    }
    if (plan.schedule().isHopeless()) {
      throw new ExplainedException(ScheduleTexts.refusal(plan.schedule()));
    }
    return plan;
  }

  /**
   * Returns only if the user has named the cluster.
   *
   * @param purpose completes "To ..., type its host name"
   */
  void confirm(TargetCluster target, String purpose) throws IOException, InterruptedException {
    HostConfirmation.require(context, target, confirmed, purpose, Optional.empty());
  }

  /** Returns whether {@code --confirm} was given, and fails if it names another cluster. */
  boolean isConfirmedByOption(ClusterAccess access) throws IOException, InterruptedException {
    if (confirmed.isPresent()) {
      confirm(TargetCluster.read(access.logIn()), "");
    }
    return confirmed.isPresent();
  }

  /** On a terminal, a wrong {@code --confirm} must show before the key holders are called. */
  void checkConfirmation(ClusterAccess access) throws IOException, InterruptedException {
    if (confirmed.isPresent() && context.terminal()) {
      Optional<TargetCluster> target = Task.unlessRefused(() -> TargetCluster.read(access.logIn()));
      if (target.isPresent()) {
        confirm(target.get(), "");
      }
    }
  }

  /**
   * Pauses the clients, and writes the plan's records. Returns whether everything works afterwards.
   *
   * @param show returns a complete path as the user types it
   * @param broken the paths of which the plan already knows that they won't work
   * @param namesOnlyProblems whether to leave out the line for each path that works
   */
  boolean run(
      VaultSession cluster,
      PausePlan plan,
      UnaryOperator<String> show,
      Set<String> broken,
      boolean namesOnlyProblems)
      throws IOException, InterruptedException {
    PausedRestore restore =
        new PausedRestore(cluster, review(plan), new PauseProgress(context), Polling.REAL_TIME);
    ItemReadBack readBack = ItemReadBack.begin(cluster, plan.expected());
    Path backup = PresentData.createFile(context);
    PauseResult result =
        restore.run(
            new PausedRestore.Options(
                System.getProperty("user.name", ""), backup, context.temporaryFolder()));
    String state = PauseTexts.end(result, plan.target().program());
    if (result.pause().mayBePaused()) {
      context.note(state);
    } else {
      context.print(state);
    }
    if (result.effect() == Effect.UNCHANGED) {
      Files.delete(backup);
    } else {
      context.print(
          "If this was a mistake, you can return to the start of the pause. To do so, and lose all later writes, run: VAULT_ADDR=%s vault-snapshot restore %s"
              .formatted(
                  Printable.shellWord(plan.target().addressForCommands().toString()),
                  Printable.shellWord(backup.toString())));
    }
    if (result.failure().isPresent()) {
      context.note(StageTexts.effect(result.effect()));
    }
    try {
      result.requireSuccess();
      context.print("The data is back. Checking that it works.");
      PauseCheck check = PauseCheck.after(cluster, plan, readBack, show);
      namePaths(check, result, broken, namesOnlyProblems);
      nameProblems(check, plan, result);
      return check.isGood() && !result.pause().mayBePaused();
    } catch (IOException | InterruptedException | RuntimeException failure) {
      if (result.effect() != Effect.UNCHANGED) {
        PauseTexts.unfinished(plan).forEach(context::note);
        context.note(
            "The command hasn't finished. When the cluster answers, run it again: it does only what is still left.");
      }
      throw failure;
    }
  }

  private void namePaths(
      PauseCheck check, PauseResult result, Set<String> broken, boolean namesOnlyProblems) {
    String lost = result.hasLostWrites() ? ", but other writes may be lost" : "";
    List<String> lines = new ArrayList<>();
    check
        .problems()
        .forEach((path, problems) -> {
          if (!problems.isEmpty() || broken.contains(path)) {
            lines.add("%s is back, but doesn't work yet.".formatted(Printable.line(path)));
          } else if (!namesOnlyProblems) {
            lines.add("Recovered %s%s.".formatted(Printable.line(path), lost));
          }
        });
    // The problems follow, and each names its path.
    if (!namesOnlyProblems || lines.size() <= MAX_NAMED) {
      lines.forEach(context::print);
    } else {
      context.print("%d items are back, but don't work yet.".formatted(lines.size()));
    }
  }

  private void nameProblems(PauseCheck check, PausePlan plan, PauseResult result) {
    check.problems().values().stream()
        .flatMap(List::stream)
        .map(Printable::line)
        .forEach(context::note);
    PauseTexts.unread(check.unread()).ifPresent(context::note);
    check.standbys().forEach(node -> context.note(PauseTexts.standby(plan.target(), node)));
    PauseTexts.restarts(plan).ifPresent(context::note);
    plan.sealable().forEach(namespace -> context.note(StageTexts.sealable(namespace)));
    ActivityTexts.takenBack(result.activity()).forEach(context::print);
  }
}
