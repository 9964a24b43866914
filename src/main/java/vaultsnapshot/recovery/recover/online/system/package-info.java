/**
 * Compares and writes policies and the settings of mounts and of the cluster through Vault's API.
 */
@NullMarked
package vaultsnapshot.recovery.recover.online.system;

import org.jspecify.annotations.NullMarked;
