/**
 * Starts real servers for tests and the demo. This package has the processes, ports, certificates
 * and directories that its subpackages share.
 *
 * <p>The servers listen on loopback. When the JVM ends, they are killed and their files deleted.
 */
@NullMarked
package vaultsnapshot.support.servers;

import org.jspecify.annotations.NullMarked;
