/**
 * Prepares a cluster and its deployment settings for {@code setup}. Start reading at {@code Setup}.
 */
@NullMarked
package vaultsnapshot.stack.setup;

import org.jspecify.annotations.NullMarked;
