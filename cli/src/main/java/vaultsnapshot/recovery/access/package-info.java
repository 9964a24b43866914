/**
 * Finds the changes of {@code recover}, {@code undo} and {@code restore} that concern access, and
 * who is affected by them. Start reading at {@link vaultsnapshot.recovery.access.AccessPaths}.
 */
@NullMarked
package vaultsnapshot.recovery.access;

import org.jspecify.annotations.NullMarked;
