package vaultsnapshot.recovery.search;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.core.archive.DamagedArchiveException;
import vaultsnapshot.core.tasks.IoSupplier;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.inspect.diff.Change;
import vaultsnapshot.recovery.plan.Skip;
import vaultsnapshot.recovery.recover.PlannedRecover;
import vaultsnapshot.recovery.recover.RequestedSecret;
import vaultsnapshot.recovery.recover.model.RecoveryRequest;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/** Compares an older snapshot's plan to those that {@code recover} makes from newer snapshots. */
public record PlanComparer(PlannedRecover older) {
  /**
   * Returns whether the older plan has something to recover, and would write other paths or values
   * than the newer plan. Plans contain no secret values, so those are compared in the snapshots.
   */
  public boolean writesDifferFrom(PlannedRecover newer) throws IOException, InterruptedException {
    Set<FullPath> paths = older.pathsToRecover();
    if (paths.isEmpty()) {
      return false;
    }
    if (!paths.equals(newer.pathsToRecover())) {
      return true;
    }
    try {
      if (older.typedRequest().kvChoice().hasChosenFields()) {
        return chosenFieldsDiffer(older.typedRequest(), newer);
      }
      if (newer.typedRequest().kvChoice().wantsAllMissingFields()) {
        // The user wants only the fields that a KV secret lacks now, so only those count. The older
        // plan is for the whole secret, because each snapshot can have other fields.
        return writtenValuesDiffer(newer) && missingFieldsDiffer(newer);
      }
      return writtenValuesDiffer(newer);
    } catch (DamagedArchiveException unreadable) {
      // The values can't be compared, so assume that they differ.
      return true;
    }
  }

  /**
   * Returns whether the older snapshot would add other missing fields to a KV secret than the newer
   * plan. Say the secret is now {@code {user: a}}, and the newer plan adds {@code password: x}. The
   * result is true if the older snapshot has {@code password: y}. It is false if it has {@code
   * password: x} or no password, whatever its user is.
   */
  private boolean missingFieldsDiffer(PlannedRecover newer)
      throws IOException, InterruptedException {
    Optional<RecoveryRequest> narrowed = narrowToMissingFields(older.typedRequest());
    return narrowed.isPresent() && chosenFieldsDiffer(narrowed.get(), newer);
  }

  /**
   * Limits a request for one KV secret to the fields that the older snapshot has and the running
   * cluster lacks. Returns nothing if there are none, if that can't be found out, or if the request
   * isn't for a single KV secret.
   */
  public Optional<RecoveryRequest> narrowToMissingFields(RecoveryRequest request)
      throws IOException, InterruptedException {
    Optional<RequestedSecret> secret = RequestedSecret.findIn(older);
    if (secret.isEmpty()) {
      return Optional.empty();
    }
    return IoSupplier.emptyOnPermanentFailure(() -> secret.get().narrowToMissingFields(request))
        .flatMap(narrowed -> narrowed);
  }

  /** Compares the fields that {@code request} takes from the older snapshot to the newer plan's. */
  private boolean chosenFieldsDiffer(RecoveryRequest request, PlannedRecover newer)
      throws IOException, InterruptedException {
    return !Json.equalsExactly(
        chosenFields(older, request), chosenFields(newer, newer.typedRequest()));
  }

  private static JsonObject chosenFields(PlannedRecover run, RecoveryRequest request)
      throws IOException, InterruptedException {
    Optional<RequestedSecret> secret = RequestedSecret.findIn(run);
    return secret.isPresent()
        ? request.kvChoice().chosenFieldsOf(secret.get().readSourceValue(request))
        : Json.of();
  }

  private boolean writtenValuesDiffer(PlannedRecover newer)
      throws IOException, InterruptedException {
    Set<FullPath> plannedPaths = older.pathsToRecover();
    Set<FullPath> keptPaths =
        Stream.of(older, newer)
            .flatMap(run -> run.plan().skipsIn(Skip.Category.KEPT))
            .map(Skip::path)
            .collect(Collectors.toSet());
    return SnapshotEdits.between(older, newer).changes().stream()
        .filter(change -> affectsWrites(change, plannedPaths, keptPaths))
        .anyMatch(change -> !older.typedRequest().selection().excludes(change.path()));
  }

  private static boolean affectsWrites(
      Change change, Set<FullPath> plannedPaths, Set<FullPath> keptPaths) {
    FullPath path = new FullPath(change.path());
    return switch (change.kind()) {
      // The diff has only requested paths, so a change counts unless a plan keeps the item as is.
      case CHANGED -> !keptPaths.contains(path);
      // Both plans write the same paths, so outside of those only a mount can make a difference.
      case ADDED, DELETED ->
          change.isMount() || path.selfAndParents().stream().anyMatch(plannedPaths::contains);
    };
  }
}
