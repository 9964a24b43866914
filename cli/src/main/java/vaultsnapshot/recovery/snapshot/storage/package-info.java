/**
 * How Vault encodes and encrypts the entries of its storage. Start reading at {@code EntryReader}.
 * {@code Keyring} decrypts entries, and {@code Protos} names the fields of protobuf messages.
 */
@NullMarked
package vaultsnapshot.recovery.snapshot.storage;

import org.jspecify.annotations.NullMarked;
