/**
 * Finds, describes and invokes a deployed stack. Neither this package nor its subpackages do
 * terminal I/O. Start reading at {@code StackFinder}.
 */
@NullMarked
package vaultsnapshot.stack;

import org.jspecify.annotations.NullMarked;
