/** Finds the snapshot that an argument selects, copies it, and decrypts it. */
@NullMarked
package vaultsnapshot.cli.selection;

import org.jspecify.annotations.NullMarked;
