/** Runs work that can block. {@code DeadlineCall} aborts a call at a deadline. */
@NullMarked
package vaultsnapshot.core.tasks;

import org.jspecify.annotations.NullMarked;
