/** Programs that help to build the release archive, and that test it. */
@NullMarked
package vaultsnapshot.programs.release;

import org.jspecify.annotations.NullMarked;
