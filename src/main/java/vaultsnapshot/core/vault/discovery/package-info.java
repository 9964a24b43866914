/** Finds the cluster's active node. */
@NullMarked
package vaultsnapshot.core.vault.discovery;

import org.jspecify.annotations.NullMarked;
