/**
 * Says how an old item differs from the current one, and computes the records that recover it.
 * Start reading at {@code RecordComparison}.
 *
 * <p>Items refer to each other by ID, and a recreated item gets a new one. {@code ReferenceCheck}
 * keeps a recovery from breaking a reference that works.
 */
@NullMarked
package vaultsnapshot.recovery.compare;

import org.jspecify.annotations.NullMarked;
