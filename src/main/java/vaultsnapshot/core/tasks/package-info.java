/**
 * Runs work that can block: until a deadline, or several calls at a time. {@code BoundedCall} does
 * the first, and {@code ParallelCalls} the second.
 */
@NullMarked
package vaultsnapshot.core.tasks;

import org.jspecify.annotations.NullMarked;
