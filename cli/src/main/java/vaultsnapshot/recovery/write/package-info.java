/**
 * The API writes that {@code recover} and {@code undo} share, and the checks for problems that
 * would keep a run from finishing. Start reading at {@code BlockerFinder} for the checks, and at
 * {@code IdentityRouter} for entities and groups. The requests are in the packages {@code api},
 * {@code identity} and {@code roles}.
 */
@NullMarked
package vaultsnapshot.recovery.write;

import org.jspecify.annotations.NullMarked;
