/**
 * What the user asks for, and the plan that both ways of recovering fill. Nothing here writes.
 * Start reading at {@code RecoveryRequest}, and then at {@code Findings}.
 */
@NullMarked
package vaultsnapshot.recovery.recover.model;

import org.jspecify.annotations.NullMarked;
