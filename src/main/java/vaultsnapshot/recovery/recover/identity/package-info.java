/**
 * Plans how {@code recover} brings back entities and groups, using the three-way merge of
 * {@code recovery.merge}. Start reading at
 * {@link vaultsnapshot.recovery.recover.identity.IdentityPlanner}.
 */
@NullMarked
package vaultsnapshot.recovery.recover.identity;

import org.jspecify.annotations.NullMarked;
