/**
 * Says which changes of {@code recover}, {@code undo} and {@code restore} concern access, and whom.
 * Start reading at {@link vaultsnapshot.recovery.access.AccessRule}.
 */
@NullMarked
package vaultsnapshot.recovery.access;

import org.jspecify.annotations.NullMarked;
