/**
 * Writes entities and groups through the API. {@code IdentitySteps} splits each write into phases,
 * and {@code IdentityRequests} has the requests.
 */
@NullMarked
package vaultsnapshot.recovery.write.identity;

import org.jspecify.annotations.NullMarked;
