/** Reads and edits {@code samconfig.toml}. Start reading at {@code SamConfig}. */
@NullMarked
package vaultsnapshot.stack.samconfig;

import org.jspecify.annotations.NullMarked;
