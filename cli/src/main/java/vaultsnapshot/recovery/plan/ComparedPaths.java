package vaultsnapshot.recovery.plan;

import java.io.IOException;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/**
 * Tells which paths a planner has compared with the snapshot. A path that a plan doesn't list is
 * known to match the snapshot only if it was compared.
 */
@FunctionalInterface
public interface ComparedPaths {
  /** A path that the item's mount has since moved away from doesn't count as compared. */
  boolean checkCompared(FullPath path) throws IOException, InterruptedException;
}
