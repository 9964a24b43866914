/** The commands diff, kv, usage and open. Start reading at {@code DiffCommand}. */
@NullMarked
package vaultsnapshot.cli.inspect;

import org.jspecify.annotations.NullMarked;
