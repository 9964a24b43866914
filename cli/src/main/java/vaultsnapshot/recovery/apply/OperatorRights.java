package vaultsnapshot.recovery.apply;

import java.io.IOException;
import java.util.List;

/** Looks up the permissions that the operator's token has before the plan's first write. */
public interface OperatorRights {
  /**
   * Returns all steps, with {@link WriteStep#awaitsPermission} set on those for which the token
   * lacks a permission. A step that is only partly denied may be split in two.
   */
  List<WriteStep> markAwaitingPermission(List<WriteStep> steps)
      throws IOException, InterruptedException;

  TokenPolicies readPolicySources() throws IOException, InterruptedException;
}
