/** The Lambda functions: {@code SnapshotHandler} and {@code AuditHandler}. */
@NullMarked
package vaultsnapshot.lambda;

import org.jspecify.annotations.NullMarked;
