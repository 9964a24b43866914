/**
 * The data that the planners of {@code recover} share: the user's request, and the decisions about
 * each item. Nothing here writes to Vault. Start reading at {@code RecoveryRequest}, and then at
 * {@code PlanDraft}.
 */
@NullMarked
package vaultsnapshot.recovery.recover.model;

import org.jspecify.annotations.NullMarked;
