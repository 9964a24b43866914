package vaultsnapshot.recovery.recover.api;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import vaultsnapshot.core.tasks.Receiver;
import vaultsnapshot.recovery.compare.Dependencies;
import vaultsnapshot.recovery.compare.LiveComparison;
import vaultsnapshot.recovery.compare.ReferenceChange;
import vaultsnapshot.recovery.plan.Notice;
import vaultsnapshot.recovery.snapshot.products.ProductOptions;
import vaultsnapshot.recovery.snapshot.products.TransitBackups;
import vaultsnapshot.recovery.write.api.Item;
import vaultsnapshot.recovery.write.api.Products;
import vaultsnapshot.recovery.write.api.TransitForms;

/** The keys of a transit engine, with all their versions. */
final class TransitKeys implements ApiItems {

  private final OnlineEngine source;

  private final Products products;

  TransitKeys(OnlineEngine source) throws IOException, InterruptedException {
    this.source = source;

    this.products = source.products();
  }

  @Override
  public void read(Receiver<Item> receiver) throws IOException, InterruptedException {
    new TransitBackups(source.home(), source.engine.mount())
        .readFor(
            products.toOpenBao(),
            (key, backup) -> {
              if (source.wants("keys/" + key)) {
                receiver.accept(
                    new Item(
                            "keys/" + key,
                            target -> compare(target, backup.read()),
                            () -> TransitForms.MISSING)
                        .losing(() ->
                            products.lostOptions(
                                ProductOptions.TRANSIT, TransitForms.policyOf(backup.read()))));
              }
            });
  }

  private LiveComparison compare(String target, JsonObject backup)
      throws IOException, InterruptedException {
    LiveComparison key = TransitForms.compare(source.live, target, backup);
    Set<String> needed = Dependencies.ofKey(source.engine, TransitForms.policyOf(backup));
    return new LiveComparison(key.difference(), ReferenceChange.NONE.needing(needed), key.write());
  }

  @Override
  public Optional<Notice> lostWithEngine() {
    return Optional.of(Notice.WITHOUT_WRAPPING_KEY);
  }
}
