package vaultsnapshot.recovery.saved;

import java.io.IOException;
import vaultsnapshot.recovery.plan.ComparedPaths;
import vaultsnapshot.recovery.plan.PathsLeftOut;
import vaultsnapshot.recovery.plan.Plan;

/**
 * A fresh plan that a saved one can limit.
 *
 * @param <R> the implementing type
 */
public interface Replannable<R> {
  /** Returns the plan that the user reviews. */
  Plan plan();

  ComparedPaths coverage();

  /** Plans again without the changes at exactly these paths. */
  R withholding(PathsLeftOut paths) throws IOException, InterruptedException;
}
