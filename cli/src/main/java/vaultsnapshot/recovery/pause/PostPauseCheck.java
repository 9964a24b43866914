package vaultsnapshot.recovery.pause;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.tasks.IoRunnable;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.recovery.cluster.PollTimer;
import vaultsnapshot.recovery.cluster.RateLimits;
import vaultsnapshot.recovery.gate.StandbyCheck;
import vaultsnapshot.recovery.gate.StandbyCheck.ExpectedValue;
import vaultsnapshot.recovery.snapshot.items.Identity;
import vaultsnapshot.recovery.snapshot.items.IdentityChange;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.snapshot.names.PolicyName;
import vaultsnapshot.recovery.snapshot.storage.StoredJson;
import vaultsnapshot.vault.LogicalApi;

/**
 * The result of checking the cluster after a pause.
 *
 * @param problems the messages that say what doesn't work yet and how to fix it, by the path of
 *     each recovered mount and item. The list is empty for a mount or item that works
 * @param unverifiedPaths the paths of the items that couldn't be read back through the API, which
 *     doesn't count as a failure
 */
public record PostPauseCheck(
    Map<String, List<String>> problems,
    List<String> unverifiedPaths,
    List<StandbyCheck.StandbyProblem> standbyProblems) {
  /**
   * Finishes the recovery after the restore: unlocks users, rotates static roles, and makes
   * standbys reload what has changed. It then reads the items back. The standbys are checked last,
   * for the values that the earlier steps wrote.
   */
  public static PostPauseCheck finishAndVerify(
      VaultSession session, PausePlan plan, ItemReadBack readBack)
      throws IOException, InterruptedException {
    Map<String, List<String>> problems = new LinkedHashMap<>();
    Set<ExpectedValue> expected = new LinkedHashSet<>();
    for (PauseItem policy : plan.items().stream().filter(PauseItem::isPolicy).toList()) {
      refreshPolicyOnStandbys(LogicalApi.of(session, policy.mount().namespace()), policy)
          .ifPresent(expected::add);
    }
    // Finishing an item unlocks its user, which must happen before the mounts are tuned below.
    // Tuning can make an OpenBao standby reload everything, and keep any lockouts that it finds.
    for (PauseItem item : plan.items()) {
      problems.put(
          item.path(), item.finishRecovery(LogicalApi.of(session, item.mount().namespace())));
      expected.add(ExpectedValue.ofMountUuid(item.mount()));
    }
    // Handle the mounts that were moved aside first: a standby must learn that their old paths are
    // free before it can load the recovered mounts there.
    for (NamespacedMount mount : plan.snapshotMerge().movedAsideMounts()) {
      LogicalApi api = LogicalApi.of(session, mount.namespace());
      List<String> mountProblems =
          new ArrayList<>(MountRepair.loadOnStandbysAndCheck(api, mount.tableEntry()));
      moveQuotas(api, plan.cluster(), mount).ifPresent(mountProblems::add);
      if (!mountProblems.isEmpty()) {
        problems.put(mount.fullPathText(), mountProblems);
      }
      expected.add(ExpectedValue.ofMountUuid(mount));
    }
    for (NamespacedMount mount : plan.mounts()) {
      problems.put(
          mount.fullPathText(),
          MountRepair.finishRecovery(
              LogicalApi.of(session, mount.namespace()), mount.tableEntry()));
      expected.add(ExpectedValue.ofMountUuid(mount));
    }

    ItemReadBack.Result result = readBack.verifyAfterPause(session);
    for (ItemToVerify item : plan.itemsToVerify()) {
      String reportedPath = item.reportedPath();
      // Report a failed read-back only if the item or mount has no other problem. An earlier one,
      // such as a missing plugin, is the more likely cause.
      if (problems.getOrDefault(reportedPath, List.of()).isEmpty()) {
        Optional.ofNullable(result.problems().get(item))
            .ifPresent(problem -> problems.put(reportedPath, List.of(problem)));
      }
    }
    if (plan.standbysServeReads()) {
      // Refresh the entities before the groups that refer to them.
      Predicate<Identity> isEntity = Identity::isEntity;
      expected.addAll(refreshIdentitiesOnStandbys(session, plan.items(), isEntity));
      expected.addAll(refreshIdentitiesOnStandbys(session, plan.items(), isEntity.negate()));
    }
    return new PostPauseCheck(
        problems,
        result.unverifiedPaths(),
        new StandbyCheck(session, plan.target(), PollTimer.REAL_TIME)
            .findProblems(List.copyOf(expected)));
  }

  /**
   * Points the quotas of a mount that was moved aside at its new path, because the pause changes
   * only the mount table. Returns any error.
   */
  private static Optional<String> moveQuotas(
      LogicalApi api, ClusterWithSnapshot beforePause, NamespacedMount moved)
      throws IOException, InterruptedException {
    FullPath oldPath = beforePause.mounts().byUuid(moved.uuid()).orElseThrow().path();
    try {
      beforePause.rateLimits().rewritePaths(api, oldPath, moved.path());
      return Optional.empty();
    } catch (ExplainedException failure) {
      return Optional.of(RateLimits.describeFailedRewrite(moved.path(), failure));
    }
  }

  /**
   * Sends a write without changes for each recovered entity and group, because OpenBao standbys
   * reload them only when they are written. Returns what the standbys should show afterwards.
   */
  private static List<ExpectedValue> refreshIdentitiesOnStandbys(
      VaultSession session, List<PauseItem> items, Predicate<Identity> filter)
      throws IOException, InterruptedException {
    List<ExpectedValue> expected = new ArrayList<>();
    for (PauseItem item : items) {
      LogicalApi api = LogicalApi.of(session, item.mount().namespace());
      for (IdentityChange change : item.identityChanges()) {
        Optional<Identity> identity = change.after().filter(filter);
        if (identity.isPresent()) {
          String path = item.mount().tableEntry().path() + identity.get().idPath();
          JsonObject noOpBody =
              identity.get().isEntity() ? Json.of() : Json.of("type", identity.get().type());
          writeIgnoringVaultError(() -> api.write(path, noOpBody));
          expected.add(new ExpectedValue(item.mount().namespace(), path, "id", change.id()));
        }
      }
    }
    return expected;
  }

  /**
   * Writes a recovered policy again, and returns the text that the standbys should show afterwards.
   * OpenBao standbys enforce the previous text until such a write. Every cluster gets the write,
   * because it also puts the policy into Vault's audit log.
   */
  private static Optional<ExpectedValue> refreshPolicyOnStandbys(LogicalApi api, PauseItem item)
      throws IOException, InterruptedException {
    String path = item.relativeKey().replaceFirst("^policy/", PolicyName.SYS_ACL_PREFIX);
    Optional<String> text =
        Json.text(
            StoredJson.parse(path, item.recordChanges().getFirst().after().orElseThrow()), "Raw");
    writeIgnoringVaultError(() -> {
      JsonObject livePolicy = api.read(path).orElse(Json.of());
      // This test and cas protect a client's newer edit. The removed fields aren't settings.
      if (Json.text(livePolicy, "policy").equals(text)) {
        Json.wholeNumber(livePolicy, "version")
            .ifPresent(version -> livePolicy.addProperty("cas", version));
        livePolicy.keySet().removeAll(Set.of("name", "version", "modified"));
        api.write(path, livePolicy);
      }
    });
    return text.map(policyText -> new ExpectedValue(api.namespace(), path, "policy", policyText));
  }

  private static void writeIgnoringVaultError(IoRunnable write)
      throws IOException, InterruptedException {
    try {
      write.run();
    } catch (VaultException failure) {
      // The later check of the standbys reports each one that has missed the change.
    }
  }
}
