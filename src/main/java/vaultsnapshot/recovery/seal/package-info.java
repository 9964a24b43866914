/**
 * The seals that encrypt a cluster's own keys: unseal keys, a static key, transit, and the key
 * services of clouds. {@link vaultsnapshot.recovery.seal.KeyService} says how to add one.
 */
@NullMarked
package vaultsnapshot.recovery.seal;

import org.jspecify.annotations.NullMarked;
