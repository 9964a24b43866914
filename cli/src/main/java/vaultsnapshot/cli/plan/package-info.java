/**
 * A plan of {@code recover} or {@code undo} with all that its reader needs. The subpackages render
 * it, and contact no server.
 */
@NullMarked
package vaultsnapshot.cli.plan;

import org.jspecify.annotations.NullMarked;
