/**
 * Says how an old item differs from the present one, and computes the records that bring it back.
 * Nothing here asks a server.
 */
@NullMarked
package vaultsnapshot.recovery.write.compare;

import org.jspecify.annotations.NullMarked;
