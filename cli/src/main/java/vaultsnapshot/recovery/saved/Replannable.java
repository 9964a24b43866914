package vaultsnapshot.recovery.saved;

import java.io.IOException;
import vaultsnapshot.recovery.plan.ComparedPaths;
import vaultsnapshot.recovery.plan.DroppedPaths;
import vaultsnapshot.recovery.plan.Plan;

/**
 * A freshly planned run that can be planned again with fewer changes, in order to limit it to a
 * saved plan.
 *
 * @param <R> the implementing type
 */
public interface Replannable<R> {
  /** Returns the plan that the user reviews. */
  Plan plan();

  ComparedPaths comparedPaths();

  /** Plans the run again, leaving out the changes at exactly these paths. */
  R replanWithout(DroppedPaths paths) throws IOException, InterruptedException;
}
