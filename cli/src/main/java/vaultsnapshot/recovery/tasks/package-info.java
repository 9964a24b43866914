/** Runs several calls at a time, with {@code ParallelCalls}. */
@NullMarked
package vaultsnapshot.recovery.tasks;

import org.jspecify.annotations.NullMarked;
