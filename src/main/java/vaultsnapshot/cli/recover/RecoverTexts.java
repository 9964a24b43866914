package vaultsnapshot.cli.recover;

import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.core.vault.discovery.SealStatus;
import vaultsnapshot.recovery.recover.RecoveryPlan;
import vaultsnapshot.recovery.recover.RecoveryPlan.Action;
import vaultsnapshot.recovery.recover.RecoveryResult;
import vaultsnapshot.recovery.recover.online.Difference;
import vaultsnapshot.recovery.recover.online.MissingEngine;
import vaultsnapshot.recovery.recover.paused.MergedItem;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;

/** The texts for the items that {@code recover} writes through the API. They show no values. */
final class RecoverTexts {
  /** With more characters, each remark on an item gets a line. */
  private static final int MAX_REMARKS = 80;

  private RecoverTexts() {}

  static String plan(RecoveryPlan plan) {
    StringBuilder text = new StringBuilder();
    for (MissingEngine engine : plan.missingEngines()) {
      text.append(
          "Your token sees no secrets engine at %s. It will be enabled again, as with:\n  %s\n"
              .formatted(Printable.line(engine.shownPath()), engine.command()));
    }
    Set<String> paused = plan.merged().stream().map(MergedItem::path).collect(Collectors.toSet());
    text.append(leftOut(plan))
        .append(list("Missing in Vault", plan.items(Action.ADD), paused))
        .append(list("Different, and will be replaced", plan.items(Action.REPLACE), paused))
        .append(unchanged(plan, plan.items(Action.EXPIRES)))
        .append(lost(plan.lostFields()))
        .append("The same: ")
        .append(plan.same());
    if (plan.writes().isEmpty() && !plan.needsPause()) {
      text.append("\nNothing was changed.");
      if (plan.items(Action.KEEP).isEmpty()
          && plan.refusals().isEmpty()
          && plan.lostFields().isEmpty()) {
        text.append(" For older values, choose an earlier snapshot with --snapshot.");
      }
    }
    return text.toString();
  }

  /** Returns all single items that the plan writes, for the question. */
  static String subject(RecoveryPlan plan) {
    return subject(
        Stream.concat(plan.writes().keySet().stream(), plan.merged().stream().map(MergedItem::path))
            .toList());
  }

  static String subject(Collection<String> paths) {
    return paths.size() == 1 ? Printable.line(paths.iterator().next()) : paths.size() + " entries";
  }

  /** Repeats what still differs, after a recovery that wrote nothing through the API. */
  static String remaining(RecoveryPlan plan) {
    return (unchanged(plan, Map.of()) + lost(plan.lostFields())).strip();
  }

  /** The last lines repeat what still differs. */
  static String result(RecoveryPlan plan, RecoveryResult result) {
    String earlier =
        "If something was lost before this snapshot was taken, choose an earlier one with --snapshot.";
    return "Recovered %s.\n%s%s%s"
        .formatted(
            (plan.needsPause() && plan.writes().size() > 1 ? "the other " : "")
                + count(plan, result),
            leftOut(plan),
            unchanged(plan, result.expiring()) + lost(result.lostFields()),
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

  /** Lists the paths. Those with the same reason stand together. */
  static String failures(Map<String, String> reasons) {
    Map<String, List<String>> byReason = new TreeMap<>();
    reasons.forEach(
        (path, reason) -> byReason.computeIfAbsent(reason, _ -> new ArrayList<>()).add(path));
    StringBuilder text = new StringBuilder("Not recovered: " + reasons.size());
    byReason.forEach((reason, paths) -> {
      paths.forEach(path -> text.append("\n  ").append(Printable.line(path)));
      text.append("\n    ").append(Printable.lines(reason).replace("\n", "\n    "));
    });
    return text.toString();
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
        : "%d of %d entries".formatted(result.recovered(), planned);
  }

  private static String unchanged(RecoveryPlan plan, Map<String, Difference> expiring) {
    return list("Different. To replace them, add --overwrite", plan.items(Action.KEEP), Set.of())
        + list("The same, but Vault will delete them", expiring, Set.of());
  }

  private static String lost(Map<String, List<String>> fields) {
    StringBuilder text =
        new StringBuilder(fields.isEmpty() ? "" : "These parts don't come back:\n");
    fields.forEach((path, names) ->
        text.append("  ")
            .append(Printable.line(path + ": " + String.join(", ", names)))
            .append("\n"));
    return text.toString();
  }

  private static String leftOut(RecoveryPlan plan) {
    StringBuilder text = new StringBuilder();
    plan.losses()
        .forEach((engine, lost) ->
            text.append(
                "%s comes back without %s. In the snapshot's own cluster, --whole brings back everything, while the engine is still disabled or empty.\n"
                    .formatted(Printable.line(engine), lost)));
    if (!plan.uncompared().isEmpty()) {
      text.append(
          "Not compared, because recovering them would pause Vault's clients. If 'diff' shows a change there, type its path:\n");
      plan.uncompared()
          .forEach(path -> text.append("  ").append(Printable.line(path)).append("\n"));
    }
    List<String> deleted = plan.alreadyDeleted();
    if (!deleted.isEmpty()) {
      text.append(
          "Skipped, because they were already deleted in the snapshot. To recover one, type its path:\n");
      deleted.forEach(path -> text.append("  ").append(Printable.line(path)).append("\n"));
    }
    return text.toString();
  }

  private static String list(String title, Map<String, Difference> items, Set<String> paused) {
    StringBuilder text =
        new StringBuilder(items.isEmpty() ? "" : title + ": " + items.size() + "\n");
    items.forEach((path, difference) -> {
      List<String> remarks = difference.remarks().stream().map(Printable::line).toList();
      String between = String.join(", ", remarks).length() > MAX_REMARKS ? "\n    " : ", ";
      text.append("  ")
          .append(Printable.line(path))
          .append(remarks.isEmpty() ? "" : ": " + String.join(between, remarks))
          .append(paused.contains(path) ? " [pause]\n" : "\n");
    });
    return text.toString();
  }
}
