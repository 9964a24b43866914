/**
 * The bodies of the steps that {@code recover} and {@code undo} send through the API. This package
 * also finds what keeps a run from finishing.
 */
@NullMarked
package vaultsnapshot.recovery.write;

import org.jspecify.annotations.NullMarked;
