/**
 * Compares and writes the kinds of items that Vault's API can bring back while clients go on
 * working. {@code ApiMountKind} lists them, and {@code ApiPlanner} plans the items of one mount.
 */
@NullMarked
package vaultsnapshot.recovery.recover.api;

import org.jspecify.annotations.NullMarked;
