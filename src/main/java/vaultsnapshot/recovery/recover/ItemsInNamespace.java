package vaultsnapshot.recovery.recover;

import java.io.IOException;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import vaultsnapshot.core.tasks.Receiver;
import vaultsnapshot.recovery.recover.online.ApiItems;
import vaultsnapshot.recovery.recover.online.Item;
import vaultsnapshot.recovery.recover.online.Selection;

/**
 * Items whose paths the user types with their namespace, as {@code diff} prints them.
 *
 * @param prefix the namespace's path below {@code VAULT_NAMESPACE}, with a slash at its end
 */
record ItemsInNamespace(String prefix, ApiItems items) implements ApiItems {
  @Override
  public void read(Receiver<Item> receiver) throws IOException, InterruptedException {
    items.read(item -> receiver.accept(withPrefix(item)));
  }

  Item withPrefix(Item item) {
    return new Item(
        prefix + item.path(),
        target -> item.comparison().compare(target.substring(prefix.length())),
        target -> item.write().accept(target.substring(prefix.length())),
        item.whenMissing());
  }

  @Override
  public boolean areOrdered() {
    return items.areOrdered();
  }

  @Override
  public int rank(Selection selection) {
    return items.rank(selection.below(prefix).orElseThrow());
  }

  @Override
  public Set<String> deleted() {
    return items.deleted().stream()
        .map(prefix::concat)
        .collect(Collectors.toCollection(TreeSet::new));
  }
}
