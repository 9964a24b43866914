package vaultsnapshot.recovery.recover;

import java.util.List;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.snapshot.NamespacedMount;

/** How a requested path is recovered. {@link Router} chooses it once for each path. */
sealed interface Route {
  /**
   * The path is recovered through Vault's API, while clients keep working. The pause may replace
   * the API if another path needs one, or with {@code --exact}.
   *
   * @param mayBeWhole whether the pause then takes the whole mount, if that was disabled
   * @param mayBeRecords whether the pause then takes the items that the API can't write exactly
   */
  record Api(NamespacedMount mount, boolean mayBeWhole, boolean mayBeRecords) implements Route {}

  /** The path is recovered as stored records, in a pause. */
  record Records(NamespacedMount mount) implements Route {}

  /** The path is recovered with all records of its mount, in a pause. */
  record WholeMount(NamespacedMount mount) implements Route {}

  /** The path can't be recovered, and no other snapshot would help. */
  record Refused(Note reason) implements Route {}

  /**
   * This snapshot lacks the mount or its data, but an older snapshot may have it. The other routes
   * find out while they read that the mount lacks a single item.
   */
  record Absent(List<Note> reasons) implements Route {}
}
