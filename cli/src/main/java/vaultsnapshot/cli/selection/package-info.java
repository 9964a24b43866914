/**
 * Finds the snapshot that an argument selects, copies it, and decrypts it. Start reading at {@code
 * SnapshotSelector}, and then at {@code SnapshotWithFile}.
 */
@NullMarked
package vaultsnapshot.cli.selection;

import org.jspecify.annotations.NullMarked;
