/** Prepares a cluster for its stack, and checks a deployed stack. Knows no terminal. */
@NullMarked
package vaultsnapshot.cli.setup;

import org.jspecify.annotations.NullMarked;
