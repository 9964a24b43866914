/** Reads and writes JSON, and makes texts safe to print. */
@NullMarked
package vaultsnapshot.core.text;

import org.jspecify.annotations.NullMarked;
