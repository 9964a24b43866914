/** Reads and edits {@code samconfig.toml}. Start reading at {@code SamConfigEnv}. */
@NullMarked
package vaultsnapshot.stack.samconfig;

import org.jspecify.annotations.NullMarked;
