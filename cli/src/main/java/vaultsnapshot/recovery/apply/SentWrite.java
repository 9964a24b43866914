package vaultsnapshot.recovery.apply;

import java.util.Optional;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.vault.WriteTracker;

/**
 * An item's write after it was sent, and what its responses prove. A write can consist of several
 * requests, and an error doesn't show that none of them took effect. So most conclusions also need
 * {@code stateAfter}, the item's state when it was read back.
 *
 * @param error the failure that ended the write; empty if it succeeded
 * @param tracker what became of the write's requests
 */
record SentWrite(Optional<ExplainedException> error, WriteTracker tracker) {

  boolean wasAnyRequestAccepted() {
    return error.isEmpty() || tracker.hasAcceptedWrite();
  }

  boolean isErrorInconclusive() {
    return tracker.hasUnknownOutcome() || error.filter(ExplainedException::canRetry).isPresent();
  }

  boolean isEffectKnown(WriteProbe.ItemState stateAfter) {
    return switch (stateAfter) {
      case WriteProbe.AsWanted _ -> true;
      // The old state can come from a lagging standby, or precede a write that is on its way.
      case WriteProbe.NeedsWrite _ -> !wasAnyRequestAccepted() && !tracker.mayHaveWriteInFlight();
      // If a proxy sent the write twice, check-and-set may have refused only the second one.
      case WriteProbe.Drifted _ -> wasAnyRequestAccepted() || !tracker.hasCasConflict();
    };
  }

  /**
   * Returns whether nothing of this failed write was applied. After Vault's refusal, such as a
   * failed check-and-set, any change of the item is someone else's.
   */
  boolean wasRefused(WriteProbe.ItemState stateAfter) {
    if (wasAnyRequestAccepted()) {
      return false;
    }
    if (!isErrorInconclusive()) {
      return true;
    }
    // A gateway may have blocked only Vault's response, so the item must still have its old state.
    return tracker.wasRefusedByGateway() && stateAfter instanceof WriteProbe.NeedsWrite;
  }

  /** Returns what the user should know about this failed write, besides its error. */
  Optional<ItemProblem> findExplanation(WriteProbe.ItemState stateAfter) {
    if (tracker.mayHaveWriteInFlight()) {
      return Optional.of(ItemProblem.MAY_STILL_ARRIVE);
    }
    if (tracker.hasCasConflict() && stateAfter instanceof WriteProbe.Drifted) {
      return Optional.of(ItemProblem.WRITTEN_MEANWHILE);
    }
    return Optional.empty();
  }
}
