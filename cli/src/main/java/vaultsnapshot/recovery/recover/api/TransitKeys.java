package vaultsnapshot.recovery.recover.api;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import vaultsnapshot.recovery.compare.Difference;
import vaultsnapshot.recovery.compare.ItemDependencies;
import vaultsnapshot.recovery.compare.LiveComparison;
import vaultsnapshot.recovery.compare.ReferenceChange;
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.PlanNotice;
import vaultsnapshot.recovery.snapshot.LazyContent;
import vaultsnapshot.recovery.snapshot.products.ProductOptions;
import vaultsnapshot.recovery.snapshot.products.TransitBackups;
import vaultsnapshot.recovery.tasks.Receiver;
import vaultsnapshot.recovery.write.api.ApiItem;
import vaultsnapshot.recovery.write.api.SourceAndTargetProducts;
import vaultsnapshot.recovery.write.api.TransitComparer;

/** Turns each key of a transit engine, with all its versions, into an item for the API. */
final class TransitKeys implements ApiItems {
  private final ApiItemSource source;
  private final SourceAndTargetProducts products;

  TransitKeys(ApiItemSource source) throws IOException, InterruptedException {
    this.source = source;
    this.products = source.products();
  }

  @Override
  public void read(Receiver<ApiItem> receiver) throws IOException, InterruptedException {
    new TransitBackups(source.namespace(), source.mount.entry())
        .forEachBackup(
            products.isTargetOpenBao(),
            (key, backup) -> {
              if (source.recordAndTestWanted("keys/" + key)) {
                receiver.accept(item("keys/" + key, backup));
              }
            });
  }

  private ApiItem item(String name, LazyContent<JsonObject> backup) {
    return new ApiItem(
            name, target -> compare(target, backup.read()), () -> TransitComparer.MISSING_KEY)
        .withOmissions(() ->
            products.lostOptionNotes(
                ProductOptions.TRANSIT, TransitComparer.policyOf(backup.read())));
  }

  private LiveComparison compare(String target, JsonObject backup)
      throws IOException, InterruptedException {
    LiveComparison key = TransitComparer.compare(source.liveMount, target, backup);
    if (key.difference().remarks().contains(ItemProblem.DIFFERENT_KEY.note())
        && !source.liveMount.uuid().equals(source.mount.uuid())) {
      // The write is already refused. Add that not even a pause could replace this key.
      Note reason = ItemProblem.DIFFERENT_KEY.note(ItemProblem.IN_OTHER_MOUNT);
      key = LiveComparison.withoutWrite(Difference.notWrittenBecause(reason));
    }
    Set<String> dependencies =
        ItemDependencies.externalKeyPathsOf(source.mount, TransitComparer.policyOf(backup));
    return new LiveComparison(
        key.difference(), ReferenceChange.NONE.withDependencies(dependencies), key.write());
  }

  @Override
  public Optional<PlanNotice> noticeIfEngineIsGone() {
    return Optional.of(PlanNotice.WITHOUT_WRAPPING_KEY);
  }
}
