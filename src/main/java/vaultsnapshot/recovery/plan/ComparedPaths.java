package vaultsnapshot.recovery.plan;

import java.io.IOException;
import vaultsnapshot.recovery.snapshot.FullPath;

/** Tells whether a path's absence from a plan proves that it matches the snapshot. */
@FunctionalInterface
public interface ComparedPaths {
  /** Returns whether the planner has compared the path, in the mount that it belongs to. */
  boolean hasCompared(FullPath path) throws IOException, InterruptedException;
}
