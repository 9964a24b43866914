/** Reads and edits {@code samconfig.toml}. Start reading at {@code SamEnvironment}. */
@NullMarked
package vaultsnapshot.stack.samconfig;

import org.jspecify.annotations.NullMarked;
