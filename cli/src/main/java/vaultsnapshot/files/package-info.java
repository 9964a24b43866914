/** Reads and writes the user's local files. */
@NullMarked
package vaultsnapshot.files;

import org.jspecify.annotations.NullMarked;
