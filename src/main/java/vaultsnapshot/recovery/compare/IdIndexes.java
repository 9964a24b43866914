package vaultsnapshot.recovery.compare;

import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.recovery.snapshot.Engine;
import vaultsnapshot.recovery.snapshot.Engines;

/** The IDs in the old and in the fresh snapshot. Most plans need neither, so they are read late. */
public final class IdIndexes {
  private final Engines older;
  private final Task<Engines> fresh;
  private @Nullable ReferenceIndex old;
  private @Nullable ReferenceIndex present;

  public IdIndexes(Engines older, Task<Engines> fresh) {
    this.older = older;
    this.fresh = fresh;
  }

  ReferenceIndex old() throws IOException {
    if (old == null) {
      old = new ReferenceIndex(older);
    }
    return old;
  }

  ReferenceIndex present() throws IOException, InterruptedException {
    if (present == null) {
      present = new ReferenceIndex(fresh.run());
    }
    return present;
  }

  /** Returns what happens to IDs if an engine comes back as a whole, and replaces empty ones. */
  public ReferenceChange ofEngine(Engine original, List<Engine> replaced)
      throws IOException, InterruptedException {
    Set<String> removed = new HashSet<>();
    for (Engine engine : replaced) {
      removed.addAll(present().idsIn(engine));
    }
    return ReferenceChange.NONE.withOwnIds(removed, old().idsIn(original));
  }
}
