/**
 * The commands that look into snapshots: {@code diff}, {@code kv}, {@code usage} and {@code open}.
 * Start reading at {@code DiffCommand}. Each of the other commands has a class with its name too.
 */
@NullMarked
package vaultsnapshot.cli.inspect;

import org.jspecify.annotations.NullMarked;
