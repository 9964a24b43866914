package vaultsnapshot.cli.recover;

import java.io.IOException;
import java.net.URI;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import vaultsnapshot.cli.terminal.Folding;
import vaultsnapshot.core.errors.Problems;
import vaultsnapshot.core.text.Amounts;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.core.vault.discovery.SealStatus;
import vaultsnapshot.recovery.merge.Wanted;
import vaultsnapshot.recovery.recover.RecoveryPlan;
import vaultsnapshot.recovery.recover.RecoveryResult;
import vaultsnapshot.recovery.recover.online.MissingEngine;
import vaultsnapshot.recovery.recover.plan.Decision.Action;
import vaultsnapshot.recovery.snapshot.Engine;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.write.compare.Difference;

/** The texts for the plan and the result of {@code recover}. They show no values. */
final class RecoverTexts {

  static final String EXACT_KEEPS_IDS =
      "To keep the old IDs, add --exact. That pauses Vault's clients, and needs an administrator's token.";

  private RecoverTexts() {}

  /** Returns whether the plan has more than whole engines, which {@link #pause} lists. */
  static boolean hasItems(RecoveryPlan plan) {
    return plan.same() > 0 || plan.decisions().size() > plan.pause().engines().size();
  }

  /** Returns whole lines about the writes that concern access. No other list has these. */
  static String access(RecoveryPlan plan, Folding folding) {
    Section section = Section.ofAccess(false).marking(plan.paused());
    plan.decisions()
        .forEach((path, decision) -> {
          if (plan.access().has(path)) {
            List<String> remarks = decision.difference().remarks();
            section
                .add(path, decision.action() == Action.ADD ? List.of("comes back") : List.of())
                .add(path, remarks)
                .add(path, plan.access().describe(path, folding.showsAll()));
            if (decision.difference().state() == Difference.State.LOSES_VALUE) {
              section.markIrreversible(path);
            }
          }
        });
    return section.text(folding);
  }

  static String plan(RecoveryPlan plan, Folding folding) {
    Map<String, Difference> missing = plan.items(Action.ADD);
    Map<String, Difference> replaced = plan.items(Action.REPLACE);
    missing.keySet().removeIf(plan.access()::has);
    replaced.keySet().removeIf(plan.access()::has);
    plan.pause()
        .engines()
        .forEach(engine -> missing.remove(plan.request().show(engine.fullPath())));
    StringBuilder text = new StringBuilder(engines(plan, folding));
    Section replacing = list("Different, and will be replaced", replaced).marking(plan.paused());
    replaced.forEach((path, difference) -> {
      if (difference.state() == Difference.State.LOSES_VALUE) {
        replacing.markIrreversible(path);
      }
    });
    text.append(list("Missing in Vault", missing).marking(plan.paused()).text(folding))
        .append(replacing.text(folding))
        .append(repairs(plan).text(folding))
        .append(unchanged(plan, plan.items(Action.EXPIRES), folding))
        .append(lost(plan.lostFields(), folding))
        .append("Already as in the snapshot: ")
        .append(plan.same());
    if (!plan.writesAnything()) {
      text.append("\nNothing was changed.");
      if (plan.decisions().values().stream()
          .allMatch(decision -> decision.action() == Action.EXPIRES)) {
        text.append(
            " If something is missing or wrong, it was already so in this snapshot. Choose an earlier snapshot with --snapshot. If your backups are in S3, 'vault-snapshot diff --since 7d' shows when it was lost.");
      }
    }
    return text.toString();
  }

  private static Section repairs(RecoveryPlan plan) {
    Section section = new Section("Left unfinished by an earlier run");
    for (Wanted.Repair repair : plan.repairs()) {
      String step =
          switch (repair) {
            case Wanted.RevocationList _ -> "build its missing CRL";
            case Wanted.NewPassword _ -> "rotate its password";
            case Wanted.CheckIn _ -> "check in its recovered accounts";
          };
      section.add(plan.request().show(repair.item().path().text()), List.of(step));
    }
    return section;
  }

  /** Returns whole lines about the engines that get items through the API. */
  private static String engines(RecoveryPlan plan, Folding folding) {
    List<String> engines = new ArrayList<>();
    for (MissingEngine engine : plan.online().missingEngines()) {
      engines.add(
          "Your token sees no secrets engine at %s. It will be enabled again, as with:\n  %s"
              .formatted(Printable.line(engine.shownPath()), engine.command()));
    }
    for (String path : plan.online().successors()) {
      engines.add(
          "%s is another engine than in the snapshot. Your token sees the old one nowhere, so this one gets its items."
              .formatted(Printable.line(path)));
    }
    return lines(folding.first(engines)) + leftOut(plan, folding);
  }

  private static String lines(List<String> texts) {
    return texts.stream().map(text -> text + "\n").collect(Collectors.joining());
  }

  /** Returns whole lines about what comes back in the pause. */
  static String pause(RecoveryPlan plan, Instant takenAt, Folding folding) {
    StringBuilder text = new StringBuilder();
    if (!plan.pause().engines().isEmpty()) {
      text.append("These come back as a whole, as they were at %s:\n".formatted(takenAt));
    }
    List<String> engines = new ArrayList<>();
    for (Engine engine : plan.pause().engines()) {
      String path = plan.request().show(engine.fullPath());
      List<String> remarks =
          Objects.requireNonNull(plan.decisions().get(path)).difference().remarks();
      String line =
          "%s (%s)%s"
              .formatted(
                  path,
                  engine.mount().type(),
                  remarks.isEmpty() ? "" : ": " + String.join(", ", remarks));
      engines.add(Printable.line(folding.cut(line)));
    }
    folding.first(engines).forEach(line -> text.append("  ").append(line).append('\n'));
    text.append(wholeEngineWarnings(plan.pause().engines()));
    if (!plan.pause().items().isEmpty()) {
      text.append(
          "Vault's API can't write the items with [pause] exactly, so the clients must pause.\n");
    }
    return text.toString();
  }

  static String wholeEngineWarnings(List<Engine> engines) {
    if (engines.isEmpty()) {
      return "";
    }
    String text =
        "Whole engines lack the revocations and key versions from after the snapshot, so use the last one before they were disabled. Users, secret IDs and certificates that were deleted or revoked after it work again. Leases and tokens that Vault deleted with them don't come back.\n";
    return engines.stream().anyMatch(engine -> engine.mount().type().equals("database"))
        ? text
            + "If a database's root password was changed since then, the engine can't log in until you set it again. Static roles are rotated afterwards.\n"
        : text;
  }

  static String offerOfOverwriting(RecoveryPlan plan) {
    return "Vault has another value of %s now, and keeps no old version of it. Show the plan for replacing it?"
        .formatted(subject(plan.needingOverwrite()));
  }

  static String offerOfPause(RecoveryPlan plan) {
    return "Through Vault's API, these get new IDs, and what names the old ones stops working: %s\nA pause keeps the IDs. Vault's clients then get errors for a moment, and you need an administrator's token. Plan with a pause?"
        .formatted(Printable.line(Problems.firstOf(plan.withNewIds(), ", ")));
  }

  static String problems(RecoveryPlan plan, Folding folding) {
    Map<String, String> reasons = new TreeMap<>();
    plan.problems().forEach((path, texts) -> reasons.put(path, String.join("\n", texts)));
    return byReason("These should work, and won't: " + reasons.size(), reasons, folding);
  }

  static String obstacles(Map<String, String> obstacles, Folding folding) {
    return byReason("Nothing was changed, because this is in the way:", obstacles, folding);
  }

  /** Returns all that the plan writes, for the question. */
  static String subject(RecoveryPlan plan) {
    Set<String> paths = new HashSet<>(plan.writes().keySet());
    paths.addAll(plan.paused());
    plan.repairs().forEach(repair -> paths.add(plan.request().show(repair.item().path().text())));
    return subject(paths);
  }

  static String subject(Collection<String> paths) {
    return paths.size() == 1
        ? Printable.line(paths.iterator().next())
        : Amounts.count(paths.size(), "entry");
  }

  /** Repeats what still differs, after a recovery that wrote nothing through the API. */
  static String remaining(RecoveryPlan plan, Folding folding) {
    return (unchanged(plan, Map.of(), folding) + lost(plan.lostFields(), folding)).strip();
  }

  /** The last lines repeat what still differs. */
  static String result(RecoveryPlan plan, RecoveryResult result, Folding folding) {
    String earlier =
        "If something was lost before this snapshot was taken, choose an earlier one with --snapshot.";
    return "Recovered %s.\n%s%s%s"
        .formatted(
            (plan.needsPause() && plan.writes().size() > 1 ? "the other " : "")
                + count(plan, result),
            leftOut(plan, folding),
            unchanged(plan, result.expiring(), folding) + lost(result.lostFields(), folding),
            plan.hasFolder() ? earlier : "")
        .strip();
  }

  /** Says how to go on if not everything was written. Otherwise, the text is empty. */
  static String rest(RecoveryPlan plan, RecoveryResult result) {
    return result.recovered() == plan.writes().size()
        ? ""
        : "Written and checked: %s. The same command writes only what is still missing."
            .formatted(count(plan, result));
  }

  static String failures(Map<String, String> reasons, Folding folding) {
    return byReason("Not recovered: " + reasons.size(), reasons, folding);
  }

  /** Lists the paths. Those with the same reason stand together. */
  private static String byReason(String title, Map<String, String> reasons, Folding folding) {
    Map<String, List<String>> byReason = new TreeMap<>();
    reasons.forEach((path, reason) ->
        byReason.computeIfAbsent(reason, _ -> new ArrayList<>()).add(Printable.line(path)));
    List<String> groups = new ArrayList<>();
    byReason.forEach((reason, paths) ->
        groups.add(
            String.join("\n  ", folding.first(paths))
                + "\n    "
                + Printable.lines(reason).replace("\n", "\n    ")));
    return title + "\n  " + String.join("\n  ", folding.first(groups));
  }

  /**
   * Returns a warning if the snapshot comes from another cluster. This is right after a rebuild,
   * but wrong if the variables of two clusters are mixed up.
   */
  static Optional<String> otherCluster(OpenSnapshot snapshot, SealStatus live, URI address)
      throws IOException {
    String liveId = live.clusterId().orElse("");
    return snapshot
        .cluster()
        .filter(cluster -> !liveId.isEmpty() && !Json.text(cluster, "id").equals(live.clusterId()))
        .map(cluster ->
            """
            The snapshot comes from another cluster:
              Snapshot: ID %s, name '%s'
              Vault:    ID %s, name '%s', address %s
            If you haven't rebuilt the cluster, check VAULT_ADDR and the snapshot.\
            """
                .formatted(
                    Json.line(cluster, "id").orElse(""),
                    Json.line(cluster, "name").orElse(""),
                    liveId,
                    live.clusterName(),
                    address));
  }

  private static String count(RecoveryPlan plan, RecoveryResult result) {
    int planned = plan.writes().size();
    return result.recovered() == planned
        ? subject(plan.writes().keySet())
        : result.recovered() + " of " + Amounts.count(planned, "entry");
  }

  private static String unchanged(
      RecoveryPlan plan, Map<String, Difference> expiring, Folding folding) {
    return list("Different, and kept unless you add --overwrite", plan.items(Action.KEEP))
            .text(folding)
        + list("As in the snapshot, but Vault will delete them", expiring).text(folding);
  }

  private static String lost(Map<String, List<String>> fields, Folding folding) {
    Section section = new Section("These parts don't come back:", false);
    fields.forEach((path, names) -> section.add(path, List.of(String.join(", ", names))));
    return section.text(folding);
  }

  private static String leftOut(RecoveryPlan plan, Folding folding) {
    List<String> losses = new ArrayList<>();
    plan.online()
        .losses()
        .forEach((engine, lost) ->
            losses.add(
                "%s comes back without %s. In the snapshot's own cluster, --whole brings back everything, while the engine is still disabled or empty."
                    .formatted(Printable.line(engine), lost)));
    return lines(folding.first(losses))
        + paths(
                "Not compared, because recovering them would pause Vault's clients. If 'diff' shows a change there, type its path, or add --exact:",
                plan.online().uncompared())
            .text(folding)
        + paths(
                "Skipped, because they were already deleted in the snapshot. To recover one, type its path:",
                plan.online().alreadyDeleted())
            .text(folding);
  }

  private static Section list(String title, Map<String, Difference> items) {
    Section section = new Section(title + ": " + items.size(), false);
    // An item can differ only in what can't be written.
    items.forEach((path, difference) ->
        section.add(
            path,
            difference.remarks().isEmpty() && difference.state() == Difference.State.SAME
                ? difference.problems()
                : difference.remarks()));
    return section;
  }

  private static Section paths(String title, List<String> paths) {
    Section section = new Section(title);
    paths.forEach(path -> section.add(path, List.of()));
    return section;
  }
}
