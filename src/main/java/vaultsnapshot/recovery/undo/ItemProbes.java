package vaultsnapshot.recovery.undo;

import com.google.gson.JsonObject;
import java.io.IOException;
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.vault.DataApi;
import vaultsnapshot.recovery.apply.ChangedSincePlan;
import vaultsnapshot.recovery.apply.Probe;
import vaultsnapshot.recovery.compare.Difference;
import vaultsnapshot.recovery.compare.LiveComparison;
import vaultsnapshot.recovery.merge.Wanted;
import vaultsnapshot.recovery.snapshot.Engine;
import vaultsnapshot.recovery.snapshot.Engines;
import vaultsnapshot.recovery.snapshot.items.Quotas;
import vaultsnapshot.recovery.snapshot.items.RecordName;
import vaultsnapshot.recovery.write.api.ApiForms;
import vaultsnapshot.recovery.write.api.LiveEngine;
import vaultsnapshot.recovery.write.api.LiveEngines;
import vaultsnapshot.recovery.write.api.Products;
import vaultsnapshot.recovery.write.api.SystemForms;

/**
 * Compares settings, items and quotas with their wanted state, and with the one that the merge saw.
 */
record ItemProbes(Task<DataApi> api, Engines older, boolean isOpenBao) {

  Probe.Reading read(Wanted.Item item) throws IOException, InterruptedException {
    RecordName record = item.inEitherState().source();
    // A merged item has the form of the current product, but a deleted one that of the snapshot.
    boolean fromOpenBao =
        item.expected().isPresent() ? isOpenBao : older.namespace("").orElseThrow().isOfOpenBao();
    ApiForms forms = new ApiForms(liveEngine(item.engine()), new Products(fromOpenBao, isOpenBao));
    LiveComparison wanted = forms.compare(record, item.wanted());
    boolean expectsNothing = item.expected().isEmpty() && !item.inEitherState().isSettings();
    return readingOf(
        wanted,
        () -> expectsNothing ? isMissing(wanted) : isSame(forms.compare(record, item.expected())));
  }

  Probe.Reading read(Wanted.Settings settings) throws IOException, InterruptedException {
    ApiForms forms =
        new ApiForms(liveEngine(settings.engine()), new Products(isOpenBao, isOpenBao));
    return readingOf(
        forms.compareSettings(settings.type(), settings.engine(), settings.wanted()),
        () ->
            isSame(forms.compareSettings(settings.type(), settings.engine(), settings.expected())));
  }

  /** A quota's stored path can be outdated, so its engine or the server says what it limits. */
  Probe.Reading read(Wanted.Quota quota) throws IOException, InterruptedException {
    LiveEngine system = liveEngine(older.system(""));
    String name = quota.wanted().source().itemName();
    JsonObject old = quota.wanted().fields();
    String livePath = system.read(name).flatMap(live -> Json.text(live, "path")).orElse("");
    String path = Quotas.pathOf(old);
    if (quota.limited().isPresent()) {
      LiveEngine engine =
          new LiveEngines(api.run()).find(quota.limited().get()).orElseThrow(ChangedSincePlan::new);
      path = engine.fullPath() + Quotas.suffixOf(old);
    } else if (quota
        .expected()
        .filter(now -> Quotas.pathOf(now.fields()).equals(Quotas.pathOf(old)))
        .isPresent()) {
      path = livePath;
    }
    LiveComparison wanted = SystemForms.compareQuota(system, name, old, path);
    return readingOf(
        wanted,
        () ->
            quota.expected().isEmpty()
                ? isMissing(wanted)
                : isSame(
                    SystemForms.compareQuota(
                        system, name, quota.expected().get().fields(), livePath)));
  }

  private static Probe.Reading readingOf(LiveComparison wanted, Task<Boolean> isAsExpected)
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

  /** Fails if a different mount now has this path, because it may have different readers. */
  LiveEngine liveEngine(Engine engine) throws IOException, InterruptedException {
    LiveEngine live = LiveEngine.of(api.run(), engine);
    if (!engine.mount().isPermanent()) {
      live.requireUnchanged();
    }
    return live;
  }
}
