package vaultsnapshot.recovery.plan;

import java.time.Instant;
import java.util.List;

/**
 * The times at which a KV v2 secret was written or deleted between two snapshots. Vault records no
 * such times for other items.
 *
 * @param areAllOutsideWindow whether the times of all these writes are known, and all lie outside
 *     the time window that the user gave
 */
public record WriteTimes(List<Instant> instants, boolean areAllOutsideWindow) {
  public static final WriteTimes UNKNOWN = new WriteTimes(List.of(), false);

  public boolean arePartlyOutsideWindow(TimeWindow window) {
    return instants().stream().anyMatch(window::isOutside)
        && !instants().stream().allMatch(window::isOutside);
  }
}
