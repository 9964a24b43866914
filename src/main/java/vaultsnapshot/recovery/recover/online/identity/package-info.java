/** Compares and writes entities, groups and their aliases through Vault's API. */
@NullMarked
package vaultsnapshot.recovery.recover.online.identity;

import org.jspecify.annotations.NullMarked;
