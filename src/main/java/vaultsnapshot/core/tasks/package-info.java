/**
 * Runs work that can block. {@code BoundedCall} aborts a call at a deadline, and {@code
 * ParallelCalls} runs several calls at a time.
 */
@NullMarked
package vaultsnapshot.core.tasks;

import org.jspecify.annotations.NullMarked;
