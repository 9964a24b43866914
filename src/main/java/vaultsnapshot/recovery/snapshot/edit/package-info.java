/** Changes a decrypted snapshot: for another cluster, or to add lost mounts to it. */
@NullMarked
package vaultsnapshot.recovery.snapshot.edit;

import org.jspecify.annotations.NullMarked;
