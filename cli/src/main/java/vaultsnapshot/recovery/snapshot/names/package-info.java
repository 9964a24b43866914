/**
 * The paths and names by which Vault addresses items, as values. Start reading at {@link
 * vaultsnapshot.recovery.snapshot.names.FullPath}.
 */
@NullMarked
package vaultsnapshot.recovery.snapshot.names;

import org.jspecify.annotations.NullMarked;
