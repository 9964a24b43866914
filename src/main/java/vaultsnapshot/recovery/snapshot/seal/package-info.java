/**
 * The seals that encrypt a cluster's own keys: unseal keys, a static key, transit, and the key
 * services of clouds. {@link vaultsnapshot.recovery.snapshot.seal.KeyService} says how to add one.
 */
@NullMarked
package vaultsnapshot.recovery.snapshot.seal;

import org.jspecify.annotations.NullMarked;
