/**
 * The backup audit, which checks that no snapshot is missing or damaged. Start reading at {@code
 * Audit}.
 */
@NullMarked
package vaultsnapshot.lambda.audit;

import org.jspecify.annotations.NullMarked;
