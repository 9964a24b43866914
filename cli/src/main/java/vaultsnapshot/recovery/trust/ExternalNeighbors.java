package vaultsnapshot.recovery.trust;

import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import vaultsnapshot.recovery.history.HistoryFile;
import vaultsnapshot.recovery.history.HistoryLocation;
import vaultsnapshot.recovery.history.NodeAddressMismatch;
import vaultsnapshot.recovery.history.StoredHistory;
import vaultsnapshot.recovery.history.TierComparison;
import vaultsnapshot.recovery.history.Timeline;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.SnapshotWarning;
import vaultsnapshot.recovery.snapshot.origin.SnapshotOrigin;
import vaultsnapshot.recovery.snapshot.seal.Seal;

/**
 * Looks for signs of forgery by comparing another tool's snapshot ({@code --history}) with the
 * other files in its folder. Those that should have its seal key are its reference snapshots.
 *
 * @param location the checked snapshot's path or S3 URI. If it isn't listed, it has no neighbors
 */
public record ExternalNeighbors(StoredHistory history, String location, ArchiveOpener archiveOpener)
    implements NeighborSnapshots {
  private static final int TOWARD_OLDER = 1;
  private static final int TOWARD_NEWER = -1;

  @FunctionalInterface
  public interface ArchiveOpener {
    InputStream open(HistoryFile file) throws IOException, InterruptedException;
  }

  @Override
  public StorageKind storageKind() {
    return history.folderLocation().isInS3() ? StorageKind.S3_PREFIX : StorageKind.LOCAL_DIRECTORY;
  }

  @Override
  public boolean isCoveredBySealKeyCheck() throws InterruptedException {
    try {
      return history.folderLocation().isInS3() && !chooseReferenceFiles().isEmpty();
    } catch (IOException listingFailure) {
      // Without a listing, the snapshot is like a single file.
      return false;
    }
  }

  @Override
  public TrustFinding compareRaftIndex(long raftIndex) throws IOException, InterruptedException {
    OptionalInt position = history.positionOf(location);
    return position.isPresent()
        ? HistoryRaftIndexCheck.check(history, position.getAsInt())
        : TrustFinding.NOT_RUN;
  }

  @Override
  public TrustFinding compareNodes() throws IOException, InterruptedException {
    TierComparison tierComparison = history.tierComparison();
    return findCheckedFile()
        .flatMap(checked -> NodeAddressMismatch.find(tierComparison, checked))
        .map(mismatch -> warningAbout(mismatch, history.folderLocation()))
        .map(warning -> new TrustFinding(CheckResult.OTHER_NODES, warning))
        .orElse(TrustFinding.NOT_RUN); // Only a mismatch has a result.
  }

  public static Note warningAbout(NodeAddressMismatch mismatch, HistoryLocation folderLocation) {
    return SnapshotWarning.OTHER_NODES.note(
        mismatch.tierSnapshot().name(), mismatch.earlierSnapshot().name(), folderLocation.folder());
  }

  @Override
  public List<ReferenceSnapshot> referenceSnapshots() throws IOException, InterruptedException {
    return chooseReferenceFiles().stream()
        .map(file -> new ReferenceSnapshot(file.name(), () -> readSeal(file)))
        .toList();
  }

  /** If the snapshot is stored several times, returns the file that the timeline prefers. */
  private Optional<HistoryFile> findCheckedFile() throws IOException, InterruptedException {
    OptionalInt position = history.positionOf(location);
    return position.isPresent()
        ? history.timeline().readNthNewest(position.getAsInt())
        : Optional.empty();
  }

  private List<HistoryFile> chooseReferenceFiles() throws IOException, InterruptedException {
    Optional<HistoryFile> checked = findCheckedFile();
    if (checked.isEmpty()) {
      return List.of();
    }
    Timeline timeline = history.tierComparison().timelineToCompareWith(checked.get());
    return history.folderLocation().isInS3()
        ? findEarlierUploads(timeline, checked.get())
        : findAdjacentFiles(timeline, checked.get());
  }

  /** Goes by S3's upload times, because a forger can choose the time in an archive. */
  private static List<HistoryFile> findEarlierUploads(Timeline timeline, HistoryFile checked)
      throws IOException, InterruptedException {
    Set<HistoryFile> references = new LinkedHashSet<>();
    for (Duration minAge : REFERENCE_MIN_AGES) {
      timeline.findLastStoredBefore(checked, minAge).ifPresent(references::add);
    }
    return List.copyOf(references);
  }

  /** Returns the nearest usable file on each side, other than backups from before a restore. */
  private static List<HistoryFile> findAdjacentFiles(Timeline timeline, HistoryFile checked)
      throws IOException, InterruptedException {
    int position = timeline.findPosition(checked::equals).orElseThrow();
    List<HistoryFile> adjacentFiles = new ArrayList<>();
    for (int step : List.of(TOWARD_OLDER, TOWARD_NEWER)) {
      for (int next = position + step;
          next >= 0 && timeline.readNthNewest(next).isPresent();
          next += step) {
        HistoryFile file = timeline.readNthNewest(next).orElseThrow();
        if (file.isSelectableByTime()) {
          adjacentFiles.add(file);
          break;
        }
      }
    }
    return adjacentFiles;
  }

  private Seal readSeal(HistoryFile file) throws IOException, InterruptedException {
    try (InputStream archive = archiveOpener.open(file)) {
      return SnapshotOrigin.fromArchiveStart(archive).seal();
    }
  }
}
