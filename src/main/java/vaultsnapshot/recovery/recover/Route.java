package vaultsnapshot.recovery.recover;

import java.util.List;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.snapshot.NamespacedMount;

/** The way by which a typed path is recovered. {@link Router} chooses it once for each path. */
sealed interface Route {
  /**
   * Through Vault's API, while the clients go on working. The pause may take its place if another
   * path needs one, or with {@code --exact}.
   *
   * @param mayBeWhole whether the pause then takes the whole mount, if that was disabled
   * @param mayBeRecords whether it then takes the items that the API can't write exactly
   */
  record Api(NamespacedMount mount, boolean mayBeWhole, boolean mayBeRecords) implements Route {}

  /** As the stored records of its items, in a pause. */
  record Records(NamespacedMount mount) implements Route {}

  /** With all records of its mount, in a pause. */
  record WholeMount(NamespacedMount mount) implements Route {}

  /** The path can't be recovered, and no other snapshot would help. */
  record Refused(Note reason) implements Route {}

  /**
   * This snapshot lacks the mount or its data, but an older snapshot may have it. The other routes
   * find out while they read that the mount lacks a single item.
   */
  record Absent(List<Note> reasons) implements Route {}
}
