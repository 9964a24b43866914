package vaultsnapshot.recovery.snapshot.damage;

import java.io.IOException;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.items.StorageKeyParser;
import vaultsnapshot.recovery.snapshot.names.PathPrefixes;

/**
 * The items that can't be compared, because they have a damaged record in any of the compared
 * snapshots. Each is identified by its Vault path in the first snapshot.
 */
public final class UnreadableItems {
  private final Set<UnreadableItem> items = new LinkedHashSet<>();
  private final Set<String> paths = new HashSet<>();

  /**
   * An item that can't be compared, or all items below a path that ends with a slash.
   *
   * @param isInCluster whether the damaged record is in the running cluster, and not in a stored
   *     snapshot
   */
  public record UnreadableItem(String path, boolean isInCluster) {
    public boolean covers(String item) {
      return path.endsWith("/") ? item.startsWith(path) : item.equals(path);
    }
  }

  public UnreadableItems(OpenSnapshot referenceSnapshot, List<KnownDamage> damageOfOthers)
      throws IOException {
    add(referenceSnapshot, KnownDamage.hiddenIn(referenceSnapshot));
    for (KnownDamage damage : damageOfOthers) {
      add(referenceSnapshot, damage);
    }
  }

  private void add(OpenSnapshot referenceSnapshot, KnownDamage damage) throws IOException {
    if (damage.isEmpty()) {
      return;
    }
    StorageKeyParser keyParser = new StorageKeyParser(referenceSnapshot);
    for (DamagedRecord record : damage.records()) {
      if (record.readEffect() == DamagedRecord.ReadEffect.ITEM_UNREADABLE) {
        String path = record.pathIn(keyParser);
        items.add(new UnreadableItem(path, damage.isInCluster()));
        paths.add(path);
      }
    }
  }

  public List<UnreadableItem> all() {
    return List.copyOf(items);
  }

  public boolean covers(String path) {
    return !paths.isEmpty() && PathPrefixes.selfAndParents(path).stream().anyMatch(paths::contains);
  }
}
