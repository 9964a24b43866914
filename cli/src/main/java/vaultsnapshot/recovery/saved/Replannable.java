package vaultsnapshot.recovery.saved;

import java.io.IOException;
import vaultsnapshot.recovery.plan.ComparedPaths;
import vaultsnapshot.recovery.plan.DroppedPaths;
import vaultsnapshot.recovery.plan.Plan;

/** A freshly planned run of type {@code R}, which can be planned again with fewer changes. */
public interface Replannable<R> {
  Plan plan();

  ComparedPaths comparedPaths();

  /** Plans the run again, leaving out the changes at exactly these paths. */
  R replanWithout(DroppedPaths paths) throws IOException, InterruptedException;
}
