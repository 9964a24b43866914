package vaultsnapshot.recovery.recover;

import java.util.List;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;

/** How a requested path is recovered. {@link Router} chooses it once for each path. */
sealed interface Route {
  /**
   * The path is recovered through Vault's API, while clients keep working. If the run pauses
   * anyway, because of another path or {@code --exact}, the pause may recover this path instead.
   *
   * @param mayPauseForMount whether such a pause recovers the whole mount, if the mount has been
   *     disabled
   * @param mayPauseForItems whether such a pause recovers the items that the API can't write
   *     exactly
   */
  record Api(NamespacedMount mount, boolean mayPauseForMount, boolean mayPauseForItems)
      implements Route {
    static Api withoutPause(NamespacedMount mount) {
      return new Api(mount, /* mayPauseForMount= */ false, /* mayPauseForItems= */ false);
    }
  }

  /** The path is recovered by writing its storage records in a pause. */
  record RecordsInPause(NamespacedMount mount) implements Route {}

  /** The path is a mount, which is recovered with all its storage records in a pause. */
  record WholeMount(NamespacedMount mount) implements Route {}

  /** The path can't be recovered, and no other snapshot would help. */
  record Refused(Note reason) implements Route {}

  /**
   * This snapshot lacks the path's mount or the mount's data, but an older snapshot may have it. A
   * single missing item doesn't get this route: that is only discovered later, when the mount's
   * items are read.
   */
  record NotInSnapshot(List<Note> reasons) implements Route {}
}
