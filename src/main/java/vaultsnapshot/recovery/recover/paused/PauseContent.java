package vaultsnapshot.recovery.recover.paused;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import vaultsnapshot.recovery.snapshot.Engine;
import vaultsnapshot.recovery.snapshot.edit.RecordChange;
import vaultsnapshot.recovery.snapshot.items.IdentityChange;

/**
 * What comes back while the clients are paused.
 *
 * @param engines the engines and login methods that come back as a whole
 * @param movedAside the new paths of the present engines that give way to these, by their UUIDs
 * @param items the single items
 * @param alongside changes of further records. An item's own change of the same record wins
 */
public record PauseContent(
    List<Engine> engines,
    Map<String, String> movedAside,
    List<MergedItem> items,
    List<RecordChange> alongside) {

  public boolean isEmpty() {
    return engines.isEmpty() && items.isEmpty();
  }

  List<RecordChange> records() {
    return Stream.concat(
            alongside.stream(), items.stream().flatMap(item -> item.records().stream()))
        .toList();
  }

  public List<IdentityChange> identities() {
    return items.stream().flatMap(item -> item.identities().stream()).toList();
  }

  /** Leaves out the cluster's data. */
  @Override
  public String toString() {
    return "content of a pause";
  }
}
