/** How Vault encodes and encrypts the entries of its storage. */
@NullMarked
package vaultsnapshot.recovery.snapshot.storage;

import org.jspecify.annotations.NullMarked;
