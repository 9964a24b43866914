/** Changes a decrypted snapshot: for another cluster, or to add lost engines to it. */
@NullMarked
package vaultsnapshot.recovery.contents.rewrite;

import org.jspecify.annotations.NullMarked;
