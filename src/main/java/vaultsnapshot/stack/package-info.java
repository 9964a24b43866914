/**
 * Prepares a cluster for its stack, and finds, checks and invokes a deployed stack. Does no
 * terminal I/O. Start reading at {@code Setup}. {@code StackFinder} finds a deployed stack, and
 * {@code StackCheck} checks it.
 */
@NullMarked
package vaultsnapshot.stack;

import org.jspecify.annotations.NullMarked;
