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
  public String idAfterMerge(Identity original) {
    return recreatedIdByOriginalId.getOrDefault(original.id(), original.id());
  }

  /** Returns the merged original or its recreated copy, or empty if neither will exist. */
  public Optional<Identity> identityAfterMerge(Identity original) {
    return identitiesAfterMerge.get(idAfterMerge(original));
  }

  public List<WantedWrite.EntityOrGroup> writes() {
    return mergeResult.wantedWrites().stream().map(WantedWrite.EntityOrGroup.class::cast).toList();
  }

  /** Groups the writes by ID. A removal is listed under the original that takes its place. */
  public Map<String, List<WantedWrite.EntityOrGroup>> writesById() {
    return writes().stream()
        .collect(
            Collectors.groupingBy(
                write -> originalIdByRemovedId.getOrDefault(write.item().id(), write.item().id()),
                HashMap::new,
                Collectors.toList()));
  }
}
