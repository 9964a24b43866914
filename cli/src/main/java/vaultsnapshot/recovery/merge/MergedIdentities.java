package vaultsnapshot.recovery.merge;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import vaultsnapshot.recovery.snapshot.items.Identity;
import vaultsnapshot.recovery.snapshot.items.IdentityStore;

/**
 * The result of merging the entities and groups of a namespace.
 *
 * @param identitiesAfterMerge all entities and groups as they will be after the merge's writes
 * @param recreatedIdByOriginalId maps the ID of each deleted entity or group to the ID of the
 *     recreated copy that is accepted in its place
 * @param originalIdByRemovedId maps the ID of each entity or group that the merge removes to the ID
 *     of the original that replaces it
 */
public record MergedIdentities(
    MergeResult mergeResult,
    IdentityStore identitiesAfterMerge,
    Map<String, String> recreatedIdByOriginalId,
    Map<String, String> originalIdByRemovedId) {
  /**
   * Returns the ID under which an entity or group from the snapshot is merged: that of its
   * recreated copy if it has one, and otherwise its own.
   */
  public String idAfterMerge(Identity original) {
    return recreatedIdByOriginalId.getOrDefault(original.id(), original.id());
  }

  /**
   * Returns an entity or group from the snapshot, or its recreated copy, as it will be after the
   * merge. The result is empty if neither will exist.
   */
  public Optional<Identity> identityAfterMerge(Identity original) {
    return identitiesAfterMerge.get(idAfterMerge(original));
  }

  public List<WantedWrite.EntityOrGroup> writes() {
    return mergeResult.wantedWrites().stream().map(WantedWrite.EntityOrGroup.class::cast).toList();
  }

  /**
   * Returns the writes, grouped by entity or group ID. The removal of an entity or group is listed
   * under the ID of the original that replaces it.
   */
  public Map<String, List<WantedWrite.EntityOrGroup>> writesByOriginal() {
    return writes().stream()
        .collect(
            Collectors.groupingBy(
                write -> originalIdByRemovedId.getOrDefault(write.item().id(), write.item().id()),
                HashMap::new,
                Collectors.toList()));
  }
}
