/** Changes a decrypted snapshot: for another cluster, or to add lost engines to it. */
@NullMarked
package vaultsnapshot.contents.rewrite;

import org.jspecify.annotations.NullMarked;
