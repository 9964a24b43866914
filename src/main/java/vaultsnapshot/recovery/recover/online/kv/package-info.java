/** Chooses the KV secrets of a snapshot that the user wants. */
@NullMarked
package vaultsnapshot.recovery.recover.online.kv;

import org.jspecify.annotations.NullMarked;
