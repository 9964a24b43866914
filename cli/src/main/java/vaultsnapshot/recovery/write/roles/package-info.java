/**
 * Reverts roles through the API, without a pause, when the result is the same stored record. Start
 * at {@link vaultsnapshot.recovery.write.roles.RoleWrites}.
 */
@NullMarked
package vaultsnapshot.recovery.write.roles;

import org.jspecify.annotations.NullMarked;
