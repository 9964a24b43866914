/**
 * Plans how {@code recover} brings back entities and groups, using the three-way merge of {@code
 * recovery.merge}. The snapshot is the state before the incident, and the running cluster serves as
 * both the state after it and the current state. Start reading at {@link
 * vaultsnapshot.recovery.recover.identity.IdentityPlanner}.
 */
@NullMarked
package vaultsnapshot.recovery.recover.identity;

import org.jspecify.annotations.NullMarked;
