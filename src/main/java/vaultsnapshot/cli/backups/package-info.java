/** The commands that take, list and verify backups, and {@code spare-key}. */
@NullMarked
package vaultsnapshot.cli.backups;

import org.jspecify.annotations.NullMarked;
