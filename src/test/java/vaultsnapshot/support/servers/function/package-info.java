/** Runs the function on this machine as Lambda does, with AWS's Java runtime client. */
@NullMarked
package vaultsnapshot.support.servers.function;

import org.jspecify.annotations.NullMarked;
