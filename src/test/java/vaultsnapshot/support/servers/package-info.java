/**
 * Starts real servers for tests and the demo: OpenBao, HashiCorp Vault and LocalStack.
 *
 * <p>The servers listen on loopback. When the JVM ends, they are killed and their files deleted.
 */
@NullMarked
package vaultsnapshot.support.servers;

import org.jspecify.annotations.NullMarked;
