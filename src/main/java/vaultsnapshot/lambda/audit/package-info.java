/**
 * Checks that all snapshots exist that should, and that they are good. Start reading at {@code
 * Audit}.
 */
@NullMarked
package vaultsnapshot.lambda.audit;

import org.jspecify.annotations.NullMarked;
