package vaultsnapshot.recovery.plan;

import java.time.Instant;
import java.util.List;

/**
 * When a KV v2 secret was written or deleted. Other items have no dates.
 *
 * @param areOutside whether the list is complete and lies entirely outside the requested time
 *     window
 */
public record WriteTimes(List<Instant> all, boolean areOutside) {
  public static final WriteTimes UNKNOWN = new WriteTimes(List.of(), false);
}
