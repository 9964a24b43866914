/**
 * The commands that look into snapshots: {@code diff}, {@code kv}, {@code usage} and {@code open}.
 */
@NullMarked
package vaultsnapshot.cli.inspect;

import org.jspecify.annotations.NullMarked;
