/** Helpers for streams that are too large for memory. */
@NullMarked
package vaultsnapshot.core.stream;

import org.jspecify.annotations.NullMarked;
