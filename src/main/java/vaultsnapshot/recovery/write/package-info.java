/**
 * What {@code recover} and {@code undo} both use to write. This package chooses the way of a write,
 * and finds what keeps a run from finishing. The package {@code api} writes while the clients work,
 * and {@code pause} writes stored records.
 */
@NullMarked
package vaultsnapshot.recovery.write;

import org.jspecify.annotations.NullMarked;
