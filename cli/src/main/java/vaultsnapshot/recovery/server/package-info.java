/**
 * The local server in which {@code open} serves a snapshot. Start reading at {@code
 * TemporaryServer}.
 */
@NullMarked
package vaultsnapshot.recovery.server;

import org.jspecify.annotations.NullMarked;
