/** How Vault and OpenBao differ in what they store and allow. */
@NullMarked
package vaultsnapshot.recovery.snapshot.products;

import org.jspecify.annotations.NullMarked;
