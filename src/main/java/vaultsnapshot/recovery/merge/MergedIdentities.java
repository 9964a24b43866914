package vaultsnapshot.recovery.merge;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import vaultsnapshot.recovery.snapshot.items.Identity;
import vaultsnapshot.recovery.snapshot.items.IdentityStore;

/**
 * What becomes of the entities and groups of a namespace.
 *
 * @param afterwards all of them, after the writes of the merge
 * @param copies maps the ID of each deleted original to the ID of its recreated copy
 * @param replacedBy for each one that is removed, the ID of the original that replaces it
 */
public record MergedIdentities(
    Merge merge,
    IdentityStore afterwards,
    Map<String, String> copies,
    Map<String, String> replacedBy) {
  /** Returns the ID of the original's recreated copy if it has one, and otherwise its own ID. */
  public String idOf(Identity original) {
    return copies.getOrDefault(original.id(), original.id());
  }

  /** Returns an original or its copy as it will be. */
  public Optional<Identity> resultOf(Identity original) {
    return afterwards.get(idOf(original));
  }

  public List<Revert.EntityOrGroup> writes() {
    return merge.wanted().stream().map(Revert.EntityOrGroup.class::cast).toList();
  }

  /**
   * Returns the writes by the IDs of their items. A removal is listed under the original that
   * replaces the removed item.
   */
  public Map<String, List<Revert.EntityOrGroup>> writesByOriginal() {
    return writes().stream()
        .collect(
            Collectors.groupingBy(
                write -> replacedBy.getOrDefault(write.item().id(), write.item().id()),
                HashMap::new,
                Collectors.toList()));
  }
}
