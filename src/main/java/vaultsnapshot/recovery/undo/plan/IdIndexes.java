package vaultsnapshot.recovery.undo.plan;

import java.io.IOException;
import org.jspecify.annotations.Nullable;
import vaultsnapshot.recovery.snapshot.Engines;
import vaultsnapshot.recovery.write.references.ReferenceIndex;

/**
 * The IDs in the first and in the fresh snapshot. Most plans need neither, so they are read late.
 */
final class IdIndexes {
  private final Engines first;
  private final Engines fresh;
  private @Nullable ReferenceIndex old;
  private @Nullable ReferenceIndex present;

  IdIndexes(Engines first, Engines fresh) {
    this.first = first;
    this.fresh = fresh;
  }

  ReferenceIndex old() throws IOException {
    if (old == null) {
      old = new ReferenceIndex(first);
    }
    return old;
  }

  ReferenceIndex present() throws IOException {
    if (present == null) {
      present = new ReferenceIndex(fresh);
    }
    return present;
  }
}
