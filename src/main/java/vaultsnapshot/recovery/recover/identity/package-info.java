/**
 * Lets the merge decide about the entities and groups that {@code recover} brings back. Start
 * reading at {@link vaultsnapshot.recovery.recover.identity.IdentityPlanner}.
 */
@NullMarked
package vaultsnapshot.recovery.recover.identity;

import org.jspecify.annotations.NullMarked;
