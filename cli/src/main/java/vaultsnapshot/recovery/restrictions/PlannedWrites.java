package vaultsnapshot.recovery.restrictions;

import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import vaultsnapshot.recovery.merge.WantedWrite;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/**
 * What a plan writes. All paths are those in the snapshot.
 *
 * @param createdPaths those of the {@code paths} that the cluster lacks
 * @param omittedStorageKeys the records that are left out of the mounts that the plan recreates
 * @param keepsId tests, by its original ID, whether a recreated entity or group gets that ID back
 */
public record PlannedWrites(
    Set<FullPath> paths,
    Set<FullPath> createdPaths,
    Set<String> omittedStorageKeys,
    List<WantedWrite.EntityOrGroup> identities,
    Predicate<String> keepsId) {}
