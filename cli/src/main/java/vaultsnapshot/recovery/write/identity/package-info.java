/**
 * Writes entities and groups through the API. {@code IdentitySteps} splits each write into requests
 * and decides their order, and {@code IdentityProbes} sends them.
 */
@NullMarked
package vaultsnapshot.recovery.write.identity;

import org.jspecify.annotations.NullMarked;
