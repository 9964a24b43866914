package vaultsnapshot.cli.recover;

import java.io.IOException;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import vaultsnapshot.cli.approval.PromptPolicy;
import vaultsnapshot.cli.plan.suggest.RecoverArguments;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.recovery.recover.MovedExclusions;
import vaultsnapshot.recovery.recover.PlannedRecover;
import vaultsnapshot.recovery.recover.RecoverDetails;
import vaultsnapshot.recovery.recover.model.RecoveryRequest;

/**
 * The {@code --exclude} paths that lie under none of the requested paths. Each is a mistake, unless
 * a snapshot shows that its mount has moved: {@code recover old/ --exclude new/db} is valid after
 * {@code vault secrets move old new}.
 */
final class ExclusionCheck {
  private final Set<String> unresolvedPaths;

  private ExclusionCheck(Collection<String> paths) {
    this.unresolvedPaths = new HashSet<>(paths);
  }

  /** Fails if the cluster alone shows a mistake. A saved plan's exclusions were already checked. */
  static ExclusionCheck startBeforeDownload(RecoveryRequest request, PromptPolicy promptPolicy)
      throws IOException, InterruptedException {
    if (promptPolicy.appliesSavedPlan()) {
      return new ExclusionCheck(List.of());
    }
    if (MovedExclusions.hasInvalidExclusion(request)) {
      throw RecoverArguments.exclusionOutsidePathsError();
    }
    return new ExclusionCheck(MovedExclusions.exclusionsOutsideSelection(request));
  }

  /** Forgets the exclusions that this plan has found in a moved mount, and fails if any is left. */
  void resolveOrFail(PlannedRecover plan) throws InvalidInputException {
    // Planning replaces an exclusion in a moved mount with its path in the snapshot.
    unresolvedPaths.retainAll(plan.typedRequest().selection().exclusions());
    RecoverDetails details = plan.details();
    // If this snapshot lacks all paths, the mount may have moved before it. An older one can tell.
    boolean lacksAllPaths =
        new HashSet<>(details.absentPaths()).containsAll(details.selectedPaths());
    if (!unresolvedPaths.isEmpty() && !lacksAllPaths) {
      throw RecoverArguments.exclusionOutsidePathsError();
    }
  }
}
