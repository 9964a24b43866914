/** Prepares a cluster for its stack, and checks a deployed stack. Knows no terminal. */
@NullMarked
package vaultsnapshot.stack;

import org.jspecify.annotations.NullMarked;
