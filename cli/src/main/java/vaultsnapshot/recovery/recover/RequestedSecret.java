package vaultsnapshot.recovery.recover;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.tasks.IoSupplier;
import vaultsnapshot.recovery.plan.FieldDiff;
import vaultsnapshot.recovery.recover.model.KvChoice;
import vaultsnapshot.recovery.recover.model.RecoveryRequest;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.kv.SnapshotSecretReader;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.write.api.LiveMounts;
import vaultsnapshot.recovery.write.api.LiveSecretReader;

/**
 * Reads the one KV secret that a request names, so that prompts can offer its versions and fields.
 * The cluster or the snapshot may lack its mount, and a run may use no snapshot at all.
 */
public final class RequestedSecret {

  private final IoSupplier<Optional<LiveSecretReader>> liveReader;
  private final Optional<SnapshotSecretReader> snapshotReader;

  private RequestedSecret(
      IoSupplier<Optional<LiveSecretReader>> liveReader,
      Optional<SnapshotSecretReader> snapshotReader) {
    this.liveReader = IoSupplier.memoize(liveReader);
    this.snapshotReader = snapshotReader;
  }

  public static RequestedSecret withoutSnapshot(LiveSecretReader liveReader) {
    return new RequestedSecret(() -> Optional.of(liveReader), Optional.empty());
  }

  /** Returns nothing unless the plan is for one path that may be a KV secret. Sends no request. */
  public static Optional<RequestedSecret> findIn(PlannedRecover run) throws IOException {
    // This request has its paths spelled as in the snapshot.
    RecoveryRequest request = run.details().normalizedRequest();
    if (!request.isForOneItem()) {
      return Optional.empty();
    }
    String path = request.selection().paths().getFirst().path();
    SnapshotMounts mounts = new SnapshotMounts(run.sourceSnapshot());
    if (mounts.findMountOf(path).isEmpty()) {
      // The mount may be newer than the snapshot.
      IoSupplier<Optional<LiveSecretReader>> live =
          () -> LiveSecretReader.findInKvV2(request.api(), new FullPath(path));
      return Optional.of(new RequestedSecret(live, /* snapshotReader= */ Optional.empty()));
    }
    return SnapshotSecretReader.at(mounts, path)
        .map(reader -> new RequestedSecret(() -> findLive(reader, request), Optional.of(reader)));
  }

  private static Optional<LiveSecretReader> findLive(
      SnapshotSecretReader snapshotReader, RecoveryRequest request)
      throws IOException, InterruptedException {
    return new LiveMounts(request.api())
        .findByUuidOrPath(snapshotReader.mount())
        .map(engine -> new LiveSecretReader(engine, snapshotReader.name()));
  }

  public Optional<LiveSecretReader> findInCluster() throws IOException, InterruptedException {
    return liveReader.get();
  }

  public SecretHistory readHistory() throws IOException, InterruptedException {
    return new SecretHistory(findInCluster(), snapshotReader);
  }

  /** Returns 0 if the versions can't be read. */
  public int countVersionsInSnapshot() throws IOException, InterruptedException {
    return snapshotReader.isPresent()
        ? IoSupplier.emptyOnPermanentFailure(snapshotReader.get()::versions)
            .orElse(List.of())
            .size()
        : 0;
  }

  /** Reads all fields of the request's version: a live one, or else the snapshot's. */
  public JsonObject readSourceValue(RecoveryRequest request)
      throws IOException, InterruptedException {
    Optional<KvChoice.LiveVersion> version = request.kvChoice().liveVersion();
    return version.isPresent()
        ? findInCluster()
            .orElseThrow(RequestedSecret::changedSincePlanError)
            .read(version.get().number())
            .orElseThrow(RequestedSecret::changedSincePlanError)
        : snapshotReader.orElseThrow().read(request.kvVersion());
  }

  /** Returns how all fields of the request's version differ from the current value. */
  public List<FieldDiff> readFieldDiffs(RecoveryRequest request)
      throws IOException, InterruptedException {
    LiveSecretReader reader = findInCluster().orElseThrow(RequestedSecret::changedSincePlanError);
    return reader.diffFields(
        reader
            .readCurrent()
            .orElseThrow(() ->
                new ExplainedException(
                    "The current value is deleted or unreadable, so its other fields can't be kept. Undelete it first, or recover the whole secret.")),
        readSourceValue(request));
  }

  /** Narrows a request to the fields that are missing now, or returns nothing if none is. */
  public Optional<RecoveryRequest> narrowToMissingFields(RecoveryRequest request)
      throws IOException, InterruptedException {
    List<String> missing = FieldDiff.Edit.ADD.fieldNamesIn(readFieldDiffs(request));
    return missing.isEmpty()
        ? Optional.empty()
        : Optional.of(request.withFields(missing, /* wantsAllMissingFields= */ true));
  }

  private static ExplainedException changedSincePlanError() {
    return new ExplainedException(
        "The secret has changed since the plan was made. Quit, and run the command again.");
  }
}
