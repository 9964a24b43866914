/** Reads the secrets of KV engines from a snapshot. Start reading at {@code KvSecretReader}. */
@NullMarked
package vaultsnapshot.recovery.snapshot.kv;

import org.jspecify.annotations.NullMarked;
