/**
 * Prepares a cluster for its stack, and finds, checks and starts a deployed stack. Knows no
 * terminal. Start reading at {@code Setup}. {@code StackFinder} finds a deployed stack, and {@code
 * StackCheck} checks it.
 */
@NullMarked
package vaultsnapshot.stack;

import org.jspecify.annotations.NullMarked;
