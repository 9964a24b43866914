/**
 * Prepares a cluster for its stack, and finds, checks and starts a deployed stack. Knows no
 * terminal.
 */
@NullMarked
package vaultsnapshot.stack;

import org.jspecify.annotations.NullMarked;
