/** How Vault encodes and encrypts the entries of its storage. */
@NullMarked
package vaultsnapshot.recovery.format;

import org.jspecify.annotations.NullMarked;
