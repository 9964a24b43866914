/** Reads the secrets of KV engines from a snapshot. */
@NullMarked
package vaultsnapshot.recovery.snapshot.kv;

import org.jspecify.annotations.NullMarked;
