/**
 * Compares and writes the kinds of items that Vault's API can bring back while clients go on
 * working. {@code ApiKind} lists them, and {@code OnlinePlanner} plans the items of one engine.
 */
@NullMarked
package vaultsnapshot.recovery.recover.api;

import org.jspecify.annotations.NullMarked;
