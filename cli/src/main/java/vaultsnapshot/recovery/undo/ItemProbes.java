package vaultsnapshot.recovery.undo;

import com.google.gson.JsonObject;
import java.io.IOException;
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.apply.ChangedSincePlan;
import vaultsnapshot.recovery.apply.Probe;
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
record ItemProbes(Task<DataApi> api, SnapshotMounts older, boolean isOpenBao) {

  Probe.ItemState read(WantedWrite.Item item) throws IOException, InterruptedException {
    ParsedStorageKey record = item.wantedOrCurrent().parsedKey();
    // Determine whether the wanted item is in Vault's or OpenBao's format. If the item still
    // exists, it was merged into the running cluster's format. If it was deleted, it comes
    // unchanged from the snapshot.
    boolean fromOpenBao =
        item.current().isPresent() ? isOpenBao : older.namespace("").orElseThrow().isOpenBao();
    ApiComparer comparer =
        new ApiComparer(
            liveMount(item.mount()), new SourceAndTargetProducts(fromOpenBao, isOpenBao));
    LiveComparison wanted = comparer.compare(record, item.wanted());
    boolean expectsNothing = item.current().isEmpty() && !item.wantedOrCurrent().isSettings();
    return readingOf(
        wanted,
        () ->
            expectsNothing ? isMissing(wanted) : isSame(comparer.compare(record, item.current())));
  }

  Probe.ItemState read(WantedWrite.Settings settings) throws IOException, InterruptedException {
    ApiComparer comparer =
        new ApiComparer(
            liveMount(settings.mount()), new SourceAndTargetProducts(isOpenBao, isOpenBao));
    return readingOf(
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
  Probe.ItemState read(WantedWrite.Quota quota) throws IOException, InterruptedException {
    LiveMount system = liveMount(older.systemMount(""));
    String name = quota.wanted().parsedKey().itemName();
    JsonObject old = quota.wanted().fields();
    String livePath = system.read(name).flatMap(live -> Json.text(live, "path")).orElse("");
    String path = Quotas.pathOf(old);
    if (quota.limitedMount().isPresent()) {
      LiveMount mount =
          new LiveMounts(api.run())
              .find(quota.limitedMount().get())
              .orElseThrow(ChangedSincePlan::new);
      path = mount.fullPath() + Quotas.suffixOf(old);
    } else if (quota
        .current()
        .filter(now -> Quotas.pathOf(now.fields()).equals(Quotas.pathOf(old)))
        .isPresent()) {
      path = livePath;
    }
    LiveComparison wanted = SystemComparer.compareQuota(system, name, old, path);
    return readingOf(
        wanted,
        () ->
            quota.current().isEmpty()
                ? isMissing(wanted)
                : isSame(
                    SystemComparer.compareQuota(
                        system, name, quota.current().get().fields(), livePath)));
  }

  private static Probe.ItemState readingOf(LiveComparison wanted, Task<Boolean> isAsExpected)
      throws IOException, InterruptedException {
    if (isSame(wanted)) {
      return Probe.DONE;
    }
    return wanted.difference().state() != Difference.State.FINAL && isAsExpected.run()
        ? new Probe.Pending(wanted.write())
        : Probe.CHANGED;
  }

  private static boolean isSame(LiveComparison comparison) {
    return comparison.difference().state() == Difference.State.SAME;
  }

  private static boolean isMissing(LiveComparison comparison) {
    return comparison.difference().state() == Difference.State.MISSING;
  }

  /**
   * Returns the running cluster's mount. Fails if a different mount has taken its path since
   * planning, because other people may be able to read that mount.
   */
  LiveMount liveMount(NamespacedMount mount) throws IOException, InterruptedException {
    LiveMount live = LiveMount.of(api.run(), mount);
    if (!mount.entry().existsInEveryNamespace()) {
      live.requireUnchanged();
    }
    return live;
  }
}
