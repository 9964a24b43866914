/**
 * The bodies of the steps that {@code recover} and {@code undo} send through the API. This package
 * also finds what keeps a run from finishing. Start reading at {@code Obstacles}, and at {@code
 * IdentityRecords} for entities and groups. The requests are in the packages {@code api}, {@code
 * identity} and {@code roles}.
 */
@NullMarked
package vaultsnapshot.recovery.write;

import org.jspecify.annotations.NullMarked;
