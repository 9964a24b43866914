package vaultsnapshot.recovery.undo;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.Optional;
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.apply.ChangedSincePlan;
import vaultsnapshot.recovery.apply.WriteProbe;
import vaultsnapshot.recovery.compare.Difference;
import vaultsnapshot.recovery.compare.LiveComparison;
import vaultsnapshot.recovery.merge.WantedWrite;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.items.ParsedStorageKey;
import vaultsnapshot.recovery.snapshot.items.Quotas;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;
import vaultsnapshot.recovery.write.api.ApiComparer;
import vaultsnapshot.recovery.write.api.LiveMount;
import vaultsnapshot.recovery.write.api.LiveMounts;
import vaultsnapshot.recovery.write.api.SourceAndTargetProducts;
import vaultsnapshot.recovery.write.api.SystemComparer;
import vaultsnapshot.vault.DataApi;

/**
 * Reads settings, items and quotas from the running cluster to decide whether to write them. Each
 * {@code read} method reports whether the target is already reverted, is still as the plan saw it,
 * or has been changed by someone else.
 */
record ItemProbes(Task<DataApi> apiSupplier, SnapshotMounts olderMounts, boolean isOpenBao) {

  WriteProbe.ItemState read(WantedWrite.Item item) throws IOException, InterruptedException {
    ParsedStorageKey parsedKey = item.wantedOrCurrent().parsedKey();
    // Determine whether the wanted item is in Vault's or OpenBao's format. If the item still
    // exists, it was merged into the running cluster's format. If it was deleted, it comes
    // unchanged from the snapshot.
    boolean fromOpenBao =
        item.current().isPresent()
            ? isOpenBao
            : olderMounts.namespace("").orElseThrow().isOpenBao();
    ApiComparer comparer =
        new ApiComparer(
            requireLiveMount(item.mount()), new SourceAndTargetProducts(fromOpenBao, isOpenBao));
    LiveComparison wantedComparison = comparer.compare(parsedKey, item.wanted());
    boolean expectsMissingItem = item.current().isEmpty() && !item.wantedOrCurrent().isSettings();
    return classifyState(
        wantedComparison,
        () ->
            expectsMissingItem
                ? isMissing(wantedComparison)
                : isSame(comparer.compare(parsedKey, item.current())));
  }

  WriteProbe.ItemState read(WantedWrite.Settings settings)
      throws IOException, InterruptedException {
    ApiComparer comparer =
        new ApiComparer(
            requireLiveMount(settings.mount()), new SourceAndTargetProducts(isOpenBao, isOpenBao));
    return classifyState(
        comparer.compareSettings(settings.type(), settings.mount(), settings.wanted()),
        () ->
            isSame(
                comparer.compareSettings(settings.type(), settings.mount(), settings.current())));
  }

  /**
   * Checks whether a rate limit quota still needs to be reverted. The path in a quota's storage
   * record can be outdated, so the wanted path is derived from the current location of the quota's
   * mount, or taken from the live quota if the path isn't being reverted.
   */
  WriteProbe.ItemState read(WantedWrite.Quota quota) throws IOException, InterruptedException {
    LiveMount systemMount = requireLiveMount(olderMounts.systemMount(""));
    String name = quota.wanted().parsedKey().itemName();
    JsonObject wantedFields = quota.wanted().fields();
    String livePath = systemMount.read(name).flatMap(live -> Json.text(live, "path")).orElse("");
    String path = Quotas.limitedPathOf(wantedFields);
    Optional<String> plannedPath = quota.current().map(now -> Quotas.limitedPathOf(now.fields()));
    if (quota.limitedMount().isPresent()) {
      LiveMount mount =
          new LiveMounts(apiSupplier.run())
              .find(quota.limitedMount().get())
              .orElseThrow(ChangedSincePlan::new);
      path = mount.fullPath() + Quotas.pathSuffixOf(wantedFields);
    } else if (plannedPath.equals(Optional.of(path))) {
      path = livePath;
    }
    LiveComparison wantedComparison =
        SystemComparer.compareQuota(systemMount, name, wantedFields, path);
    return classifyState(
        wantedComparison,
        () ->
            quota.current().isEmpty()
                ? isMissing(wantedComparison)
                : isSame(
                    SystemComparer.compareQuota(
                        systemMount, name, quota.current().get().fields(), livePath)));
  }

  private static WriteProbe.ItemState classifyState(
      LiveComparison wantedComparison, Task<Boolean> isUnchangedCheck)
      throws IOException, InterruptedException {
    if (isSame(wantedComparison)) {
      return WriteProbe.DONE;
    }
    return wantedComparison.difference().state() != Difference.State.WONT_WRITE
            && isUnchangedCheck.run()
        ? new WriteProbe.Pending(wantedComparison.write())
        : WriteProbe.CHANGED;
  }

  private static boolean isSame(LiveComparison comparison) {
    return comparison.difference().state() == Difference.State.SAME;
  }

  private static boolean isMissing(LiveComparison comparison) {
    return comparison.difference().state() == Difference.State.MISSING;
  }

  /** Fails if another mount has since taken the path, because other people may read that mount. */
  LiveMount requireLiveMount(NamespacedMount mount) throws IOException, InterruptedException {
    LiveMount live = LiveMount.of(apiSupplier.run(), mount);
    if (!mount.entry().isDefaultMount()) {
      live.requireUnchanged();
    }
    return live;
  }
}
