package vaultsnapshot.recovery.restrictions;

import java.util.List;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.snapshot.names.PolicyName;

/** Something that limited the access of logins in the snapshot. */
sealed interface Restriction {
  /**
   * A policy with a deny rule.
   *
   * @param deniedPaths the patterns of its deny rules
   * @param alsoGrants whether its other rules grant access
   */
  record Denial(
      String namespace, PolicyName policy, List<PathPattern> deniedPaths, boolean alsoGrants)
      implements Restriction {
    FullPath path() {
      return policy.pathIn(namespace);
    }
  }

  record Mfa(Enforcement enforcement) implements Restriction {}

  record DisabledEntity() implements Restriction {}
}
