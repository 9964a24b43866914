package vaultsnapshot.recovery.undo;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.Optional;
import vaultsnapshot.core.tasks.IoSupplier;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.apply.ChangedSincePlan;
import vaultsnapshot.recovery.apply.WriteProbe;
import vaultsnapshot.recovery.compare.Difference;
import vaultsnapshot.recovery.compare.DifferenceAndWrite;
import vaultsnapshot.recovery.merge.WantedWrite;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.items.ParsedStorageKey;
import vaultsnapshot.recovery.snapshot.items.Quotas;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;
import vaultsnapshot.recovery.write.api.ApiComparer;
import vaultsnapshot.recovery.write.api.LiveMounts;
import vaultsnapshot.recovery.write.api.MountClient;
import vaultsnapshot.recovery.write.api.ServerProducts;
import vaultsnapshot.recovery.write.api.SystemComparer;
import vaultsnapshot.vault.LogicalApi;

/**
 * Reads settings, items and quotas from the running cluster to decide whether to write them. Each
 * probe reports whether the target is already reverted, is still as the plan saw it (the write's
 * {@code current()}), or has been changed by someone else.
 */
record ItemProbes(
    IoSupplier<LogicalApi> apiSupplier, SnapshotMounts mountsBefore, boolean isLiveOpenBao) {

  WriteProbe.ItemState probe(WantedWrite.OrdinaryItem item)
      throws IOException, InterruptedException {
    ParsedStorageKey parsedKey = item.wantedOrCurrent().parsedKey();
    // Determine whether the wanted item is in Vault's or OpenBao's format. If the item still
    // exists, it was merged into the running cluster's format. If it was deleted, it comes
    // unchanged from the snapshot.
    boolean fromOpenBao =
        item.current().isPresent()
            ? isLiveOpenBao
            : mountsBefore.namespace("").orElseThrow().isOpenBao();
    ApiComparer comparer =
        new ApiComparer(
            requireLiveMount(item.mount()), new ServerProducts(fromOpenBao, isLiveOpenBao));
    DifferenceAndWrite comparison = comparer.compare(parsedKey, item.wanted());
    boolean expectsMissingItem = item.current().isEmpty() && !item.wantedOrCurrent().isSettings();
    return classifyState(
        comparison,
        () ->
            expectsMissingItem
                ? isMissing(comparison)
                : isSame(comparer.compare(parsedKey, item.current())));
  }

  WriteProbe.ItemState probe(WantedWrite.Settings settings)
      throws IOException, InterruptedException {
    ApiComparer comparer =
        new ApiComparer(
            requireLiveMount(settings.mount()), new ServerProducts(isLiveOpenBao, isLiveOpenBao));
    return classifyState(
        comparer.compareSettings(settings.type(), settings.mount(), settings.wanted()),
        () ->
            isSame(
                comparer.compareSettings(settings.type(), settings.mount(), settings.current())));
  }

  /**
   * The path in a quota's storage record can be outdated. So the path to write comes from the
   * current location of the quota's mount, or from the live quota if it isn't being reverted.
   */
  WriteProbe.ItemState probe(WantedWrite.Quota quota) throws IOException, InterruptedException {
    MountClient systemMount = requireLiveMount(mountsBefore.systemMount(""));
    String name = quota.wanted().parsedKey().relativePath();
    JsonObject wantedFields = quota.wanted().fields();
    String livePath = systemMount.read(name).flatMap(live -> Json.text(live, "path")).orElse("");
    String path = Quotas.targetPathOf(wantedFields);
    Optional<String> plannedPath =
        quota.current().map(atPlan -> Quotas.targetPathOf(atPlan.fields()));
    if (quota.targetMount().isPresent()) {
      MountClient mount =
          new LiveMounts(apiSupplier.get())
              .findByUuid(quota.targetMount().get())
              .orElseThrow(ChangedSincePlan::new);
      path = mount.fullPath() + Quotas.pathSuffixOf(wantedFields);
    } else if (plannedPath.equals(Optional.of(path))) {
      path = livePath;
    }
    DifferenceAndWrite comparison =
        SystemComparer.compareQuota(systemMount, name, wantedFields, path);
    return classifyState(
        comparison,
        () ->
            quota.current().isEmpty()
                ? isMissing(comparison)
                : isSame(
                    SystemComparer.compareQuota(
                        systemMount, name, quota.current().get().fields(), livePath)));
  }

  private static WriteProbe.ItemState classifyState(
      DifferenceAndWrite comparison, IoSupplier<Boolean> isUnchangedCheck)
      throws IOException, InterruptedException {
    if (isSame(comparison)) {
      return WriteProbe.AS_WANTED;
    }
    return comparison.difference().state() != Difference.State.WONT_WRITE && isUnchangedCheck.get()
        ? new WriteProbe.NeedsWrite(comparison.writeAction())
        : WriteProbe.DRIFTED;
  }

  private static boolean isSame(DifferenceAndWrite comparison) {
    return comparison.difference().state() == Difference.State.SAME;
  }

  private static boolean isMissing(DifferenceAndWrite comparison) {
    return comparison.difference().state() == Difference.State.MISSING;
  }

  /** Fails if another mount has since taken the path, because other people may read that mount. */
  MountClient requireLiveMount(NamespacedMount mount) throws IOException, InterruptedException {
    MountClient live = MountClient.of(apiSupplier.get(), mount);
    if (!mount.tableEntry().isBuiltIn()) {
      live.requireSameMount();
    }
    return live;
  }
}
