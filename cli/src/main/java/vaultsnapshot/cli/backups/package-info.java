/**
 * The commands that take, list and verify backups, and {@code spare-key}. Start reading at {@code
 * SnapshotCommand}, which takes a backup. {@code ListCommand} and {@code VerifyCommand} read the
 * bucket.
 */
@NullMarked
package vaultsnapshot.cli.backups;

import org.jspecify.annotations.NullMarked;
