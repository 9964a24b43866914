package vaultsnapshot.recovery.recover.identity;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.recovery.merge.IdentityMerge;
import vaultsnapshot.recovery.merge.IdentityMergeOptions;
import vaultsnapshot.recovery.merge.MergedIdentities;
import vaultsnapshot.recovery.merge.MountState;
import vaultsnapshot.recovery.merge.UndoSelection;
import vaultsnapshot.recovery.merge.UnrevertedChange;
import vaultsnapshot.recovery.plan.DroppedPaths;
import vaultsnapshot.recovery.plan.MergeSkipReason;
import vaultsnapshot.recovery.recover.model.RecoveryRequest;
import vaultsnapshot.recovery.snapshot.items.Identity;
import vaultsnapshot.recovery.snapshot.items.IdentityStore;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/**
 * Runs {@code undo}'s merge, leaves out each requested identity that has a conflict, and repeats
 * until no new conflict appears. A partial recovery, such as without a conflicting alias, would be
 * worse: through the API the identity would get a new ID, and the next run would take it for a
 * different identity with the same name.
 *
 * @param refusedPaths the paths that other checks have refused
 * @param dropped the paths that were dropped from the plan, at the prompt or by a saved plan
 */
record ConflictFreeMerge(
    RecoveryRequest request,
    MountState mountState,
    MergeInputsBuilder inputsBuilder,
    Map<String, Identity> requestedByPath,
    Set<String> refusedPaths,
    DroppedPaths dropped) {
  /** The last merge, and the conflict of each identity that was left out, by its original ID. */
  record MergeOutcome(
      IdentityStore beforeMerge,
      MergedIdentities merged,
      IdentityMergeOptions options,
      Map<String, UnrevertedChange> conflictsById) {
    boolean replacesSameNamed(Identity original) {
      return beforeMerge
          .findWithSameName(original)
          .filter(other -> merged.identitiesAfterMerge().get(other.id()).isEmpty())
          .isPresent();
    }
  }

  MergeOutcome run(IdentityStore identitiesBefore, IdentityMergeOptions options) {
    Map<String, UnrevertedChange> allConflicts = new HashMap<>();
    while (true) {
      UndoSelection selection = selectionWithout(allConflicts.keySet());
      MergedIdentities merged =
          IdentityMerge.merge(
              inputsBuilder.build(identitiesBefore, options), mountState, selection, options);
      Map<String, UnrevertedChange> conflicts = conflictsOfRequested(merged);
      if (allConflicts.keySet().containsAll(conflicts.keySet())) {
        return new MergeOutcome(identitiesBefore, merged, options, allConflicts);
      }
      conflicts.forEach(allConflicts::putIfAbsent);
    }
  }

  /** Returns the first conflict of each requested identity, by its original ID. */
  private Map<String, UnrevertedChange> conflictsOfRequested(MergedIdentities merged) {
    Map<String, UnrevertedChange> conflictsByMergedId = new HashMap<>();
    for (UnrevertedChange change : merged.mergeResult().unrevertedChanges()) {
      // LINK_TO_NAMESAKE only drops one membership. The identity itself is still recovered.
      if (change.failsCommand() && change.reason() != MergeSkipReason.LINK_TO_NAMESAKE) {
        conflictsByMergedId.putIfAbsent(change.item().id(), change);
      }
    }

    Map<String, UnrevertedChange> conflictsByOriginalId = new HashMap<>();
    for (Identity original : requestedByPath.values()) {
      UnrevertedChange conflict = conflictsByMergedId.get(merged.idAfterMerge(original));
      if (conflict != null) {
        conflictsByOriginalId.put(original.id(), conflict);
      }
    }
    return conflictsByOriginalId;
  }

  private UndoSelection selectionWithout(Set<String> conflictingIds) {
    // An empty UndoSelection selects everything, so start with a path that matches no identity.
    Set<FullPath> selectedPaths = new HashSet<>(Set.of(mountState.path()));
    Set<FullPath> oldCredentialPaths = new HashSet<>();
    requestedByPath.forEach((path, identity) -> {
      if (!conflictingIds.contains(identity.id())) {
        selectedPaths.add(new FullPath(path));
      }
      if (request.oldCredentialsSelection().selects(path)) {
        oldCredentialPaths.add(new FullPath(path));
      }
    });

    Set<FullPath> excludedPaths =
        Stream.concat(refusedPaths.stream(), request.selection().exclusions().stream())
            .map(FullPath::new)
            .collect(Collectors.toCollection(HashSet::new));
    // Names can contain slashes. An UndoSelection's subtrees and exclusions also match as prefixes,
    // so excluding the group /dev would exclude a selected group /dev/eu. Only its listed and
    // dropped paths match exactly, so the selection and such exclusions are passed as those.
    Set<FullPath> selectedAndParents =
        selectedPaths.stream()
            .flatMap(path -> path.selfAndParents().stream())
            .collect(Collectors.toSet());
    Set<FullPath> exactExclusions =
        excludedPaths.stream()
            .filter(path -> !path.endsWithSlash() && selectedAndParents.contains(path.asPrefix()))
            .collect(Collectors.toSet());
    excludedPaths.removeAll(exactExclusions);

    return new UndoSelection(
        /* namespace= */ "",
        /* subtrees= */ Set.of(),
        /* listedPaths= */ selectedPaths,
        excludedPaths,
        oldCredentialPaths,
        /* unwritableIds= */ Set.of(),
        dropped.mergedWith(DroppedPaths.ofExcluded(exactExclusions)));
  }
}
