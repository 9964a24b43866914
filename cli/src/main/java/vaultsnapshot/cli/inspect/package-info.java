/**
 * The commands that inspect snapshots: {@code diff}, {@code kv}, {@code usage} and {@code open}.
 * Each has a class that is named after it. Start reading at {@code DiffCommand}.
 */
@NullMarked
package vaultsnapshot.cli.inspect;

import org.jspecify.annotations.NullMarked;
