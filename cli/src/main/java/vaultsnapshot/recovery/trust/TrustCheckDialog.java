package vaultsnapshot.recovery.trust;

import java.io.IOException;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.snapshot.seal.Seal;

/**
 * The user interface through which {@link SnapshotGate} warns about a snapshot, asks about it, or
 * refuses it. It supplies all wording, so the checks contain none.
 */
public interface TrustCheckDialog {
  void warn(Note warning);

  /** Shows the warning, and fails unless the user accepts the snapshot despite it. */
  void requireConfirmation(String location, Note warning) throws IOException, InterruptedException;

  ExplainedException refusalError(String location, CheckResult result);

  /** Reports that a seal's key is the cluster's, so the user needn't check it by hand. */
  void onSealKeyVerified(Seal seal);
}
