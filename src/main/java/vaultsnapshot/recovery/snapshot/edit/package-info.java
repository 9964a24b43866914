/** Changes a decrypted snapshot: for another cluster, or to add lost engines to it. */
@NullMarked
package vaultsnapshot.recovery.snapshot.edit;

import org.jspecify.annotations.NullMarked;
