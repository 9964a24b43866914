/** Compares and writes KV secrets through Vault's API. */
@NullMarked
package vaultsnapshot.recovery.recover.online.kv;

import org.jspecify.annotations.NullMarked;
