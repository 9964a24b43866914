package vaultsnapshot.recovery.recover.api;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import vaultsnapshot.recovery.compare.Difference;
import vaultsnapshot.recovery.compare.DifferenceAndWrite;
import vaultsnapshot.recovery.compare.IdChanges;
import vaultsnapshot.recovery.compare.ItemDependencies;
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.PlanNotice;
import vaultsnapshot.recovery.snapshot.LazyContent;
import vaultsnapshot.recovery.snapshot.products.ProductDifferences;
import vaultsnapshot.recovery.snapshot.products.TransitBackups;
import vaultsnapshot.recovery.tasks.IoConsumer;
import vaultsnapshot.recovery.write.api.ApiItem;
import vaultsnapshot.recovery.write.api.ServerProducts;
import vaultsnapshot.recovery.write.api.TransitComparer;

/** Turns each key of a transit engine, with all its versions, into an item for the API. */
final class TransitKeys implements EngineItems {
  private final MountContext context;
  private final ServerProducts products;

  TransitKeys(MountContext context) throws IOException, InterruptedException {
    this.context = context;
    this.products = context.products();
  }

  @Override
  public void forEachItem(IoConsumer<ApiItem> receiver) throws IOException, InterruptedException {
    new TransitBackups(context.oldNamespace(), context.oldMount.tableEntry())
        .forEachBackup(
            products.isTargetOpenBao(),
            (key, backup) -> {
              if (context.trySelectToRead("keys/" + key)) {
                receiver.accept(item("keys/" + key, backup));
              }
            });
  }

  private ApiItem item(String name, LazyContent<JsonObject> backup) {
    return new ApiItem(
            name,
            targetPath -> compare(targetPath, backup.read()),
            /* differenceIfNoMount= */ () -> TransitComparer.KEY_MISSING_DIFFERENCE)
        .plusOmissions(() ->
            products.lostFieldNotes(
                ProductDifferences.TRANSIT, TransitComparer.storedKeyOf(backup.read())));
  }

  private DifferenceAndWrite compare(String targetPath, JsonObject backup)
      throws IOException, InterruptedException {
    DifferenceAndWrite result = TransitComparer.compare(context.targetMount, targetPath, backup);
    if (result.difference().remarks().contains(ItemProblem.DIFFERENT_KEY.note())
        && !context.targetMount.uuid().equals(context.oldMount.uuid())) {
      // The write is already refused. Add that not even a pause could replace this key.
      Note reason = ItemProblem.DIFFERENT_KEY.note(ItemProblem.IN_OTHER_MOUNT);
      result = DifferenceAndWrite.withNoOpWrite(Difference.wontWrite(reason));
    }
    // IdChanges also lists what an item needs to work: here, keys in an external KMS.
    Set<String> dependencies =
        ItemDependencies.externalKeyPathsOf(context.oldMount, TransitComparer.storedKeyOf(backup));
    return new DifferenceAndWrite(
        result.difference(), IdChanges.NONE.plusDependencies(dependencies), result.writeAction());
  }

  /** Key backups don't include the engine's wrapping key, which it uses for key imports (BYOK). */
  @Override
  public Optional<PlanNotice> noticeIfEngineIsGone() {
    return Optional.of(PlanNotice.WITHOUT_WRAPPING_KEY);
  }
}
