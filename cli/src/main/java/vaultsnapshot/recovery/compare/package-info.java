/**
 * Says how an item in an older snapshot differs from the running cluster, and computes the storage
 * records that recover it. Start reading at {@code RecordComparison}.
 *
 * <p>Items refer to each other by ID, and a recreated item gets a new ID. {@code ReferenceCheck}
 * keeps a recovery from breaking a reference that works.
 */
@NullMarked
package vaultsnapshot.recovery.compare;

import org.jspecify.annotations.NullMarked;
