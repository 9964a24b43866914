/**
 * The seals that encrypt a cluster's root key: Shamir, static, transit, and cloud key services such
 * as AWS KMS. {@link vaultsnapshot.recovery.snapshot.seal.KeyService} explains how to support
 * another seal type.
 */
@NullMarked
package vaultsnapshot.recovery.snapshot.seal;

import org.jspecify.annotations.NullMarked;
