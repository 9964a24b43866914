/** Checks that all snapshots exist that should, and that they are good. */
@NullMarked
package vaultsnapshot.lambda.audit;

import org.jspecify.annotations.NullMarked;
