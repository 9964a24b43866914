/**
 * Works out how a restore affects access, clients and external systems. Start reading at {@code
 * Consequences}.
 */
@NullMarked
package vaultsnapshot.recovery.restore.consequences;

import org.jspecify.annotations.NullMarked;
