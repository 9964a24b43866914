/** A program that tools/release runs. */
@NullMarked
package vaultsnapshot.programs.release;

import org.jspecify.annotations.NullMarked;
