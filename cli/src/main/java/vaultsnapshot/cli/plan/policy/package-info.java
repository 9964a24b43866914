/** Shows how two texts of a policy differ. Start reading at {@code PolicyDiff}. */
@NullMarked
package vaultsnapshot.cli.plan.policy;

import org.jspecify.annotations.NullMarked;
