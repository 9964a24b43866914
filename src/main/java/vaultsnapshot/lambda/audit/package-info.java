/** The backup audit finds missing and damaged snapshots. Start reading at {@code Audit}. */
@NullMarked
package vaultsnapshot.lambda.audit;

import org.jspecify.annotations.NullMarked;
