package vaultsnapshot.recovery.snapshot.damage;

import java.io.IOException;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.items.StorageKeyParser;
import vaultsnapshot.recovery.snapshot.names.PathPrefixes;

/**
 * The items that can't be compared, because they have a damaged record in any of the compared
 * snapshots. Each is identified by its Vault path in the first snapshot.
 */
public final class DamagedItems {
  private final Set<DamagedItem> items = new LinkedHashSet<>();
  private final Set<String> paths = new HashSet<>();

  /**
   * An item that can't be compared, or all items below a path that ends with a slash.
   *
   * @param isInCluster whether the damaged record is in the running cluster, and not in a stored
   *     snapshot
   */
  public record DamagedItem(String path, boolean isInCluster) {
    public boolean covers(String item) {
      return path.endsWith("/") ? item.startsWith(path) : item.equals(path);
    }
  }

  public DamagedItems(UnsealedSnapshot firstSnapshot, List<DamagedRecords> damageOfOthers)
      throws IOException {
    add(firstSnapshot, DamagedRecords.knownIn(firstSnapshot));
    for (DamagedRecords damage : damageOfOthers) {
      add(firstSnapshot, damage);
    }
  }

  private void add(UnsealedSnapshot firstSnapshot, DamagedRecords damage) throws IOException {
    if (damage.isEmpty()) {
      return;
    }
    StorageKeyParser keyParser = new StorageKeyParser(firstSnapshot);
    for (DamagedRecord record : damage.records()) {
      if (record.commandEffect() == DamagedRecord.CommandEffect.ITEM_UNREADABLE) {
        String path = record.pathIn(keyParser);
        items.add(new DamagedItem(path, damage.isInCluster()));
        paths.add(path);
      }
    }
  }

  public List<DamagedItem> all() {
    return List.copyOf(items);
  }

  public boolean covers(String path) {
    return !paths.isEmpty() && PathPrefixes.selfAndParents(path).stream().anyMatch(paths::contains);
  }
}
