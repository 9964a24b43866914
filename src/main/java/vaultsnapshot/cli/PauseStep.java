package vaultsnapshot.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Option;
import vaultsnapshot.cli.terminal.CommandContext;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.core.vault.Polling;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.recovery.cluster.Standbys;
import vaultsnapshot.recovery.contents.Mount;
import vaultsnapshot.recovery.recover.PausePlan;
import vaultsnapshot.recovery.recover.PauseResult;
import vaultsnapshot.recovery.recover.PausedRestore;
import vaultsnapshot.recovery.recover.RestoredMount;
import vaultsnapshot.recovery.restore.Effect;

/**
 * The part of {@code recover} that pauses the clients: its options, its question and its last
 * lines.
 */
final class PauseStep {
  private final CommandContext context;

  @Option(
      names = "--confirm",
      paramLabel = "HOST",
      description = "Confirm the pause with the cluster's host name.")
  private Optional<String> confirmed = Optional.empty();

  @Option(
      names = "--allow-lost-writes",
      description = "Go on although writes during the pause are lost.")
  private boolean mayLoseWrites;

  PauseStep(CommandContext context) {
    this.context = context;
  }

  /** Returns only if the user has named the cluster. */
  void confirm(PausePlan plan) throws IOException, InterruptedException {
    HostConfirmation.require(
        context, plan.target(), confirmed, "pause this cluster", Optional.empty());
  }

  /** Does what the plan says. Returns whether everything works afterwards. */
  boolean run(VaultSession cluster, PausePlan plan) throws IOException, InterruptedException {
    Path backup = PresentData.createFile(context);
    PauseResult result =
        new PausedRestore(cluster, plan, new PauseProgress(context), Polling.REAL_TIME)
            .run(
                new PausedRestore.Options(
                    System.getProperty("user.name", ""),
                    backup,
                    context.temporaryFolder(),
                    mayLoseWrites));
    String state = PauseTexts.state(result.pause(), plan.target().program());
    if (result.pause().mayBePaused()) {
      context.note(state);
    } else {
      context.print(state);
    }
    if (result.effect() == Effect.UNCHANGED) {
      Files.delete(backup);
    } else {
      context.print(
          "To go back, and lose all later writes, run: VAULT_ADDR=%s vault-snapshot restore %s"
              .formatted(
                  Printable.shellWord(plan.target().address().toString()),
                  Printable.shellWord(backup.toString())));
    }
    if (result.failure().isPresent()) {
      context.note(RestoreTexts.effect(result.effect()));
    }
    result.requireSuccess();
    return check(cluster, plan, result) && !result.pause().mayBePaused();
  }

  private boolean check(VaultSession before, PausePlan plan, PauseResult result)
      throws IOException, InterruptedException {
    context.print("The data is back. Checking that it works.");
    VaultSession cluster = before.at(before.vault().findActiveNode(plan.target().addresses()));
    boolean lostWrites = result.lostWrites() > 0 || !result.lostRequests().isEmpty();
    List<String> problems = new ArrayList<>();
    List<String> working = new ArrayList<>();
    for (Mount mount : plan.mounts()) {
      List<String> own = RestoredMount.activate(cluster.data(plan.namespace()), mount);
      problems.addAll(own);
      working.add(mount.path());
      String name = PauseTexts.name(plan, mount);
      context.print(
          !own.isEmpty()
              ? "%s is back, but doesn't work yet.".formatted(name)
              : "Recovered %s%s.".formatted(name, lostWrites ? ", but other writes are lost" : ""));
    }
    problems.stream().map(Printable::line).forEach(context::note);
    List<Standbys.Problem> nodes =
        new Standbys(cluster, plan.target(), Polling.REAL_TIME).check(plan.namespace(), working);
    nodes.forEach(node -> context.note(PauseTexts.standby(plan.target(), node)));
    plan.sealable().forEach(namespace -> context.note(PauseTexts.sealable(namespace)));
    if (lostWrites) {
      context.print(PauseTexts.lostWrites(result));
    }
    return problems.isEmpty() && nodes.stream().noneMatch(Standbys.Problem::answers);
  }
}
