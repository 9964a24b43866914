package vaultsnapshot.recovery.recover.records;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import vaultsnapshot.recovery.snapshot.Engine;
import vaultsnapshot.recovery.snapshot.Engines;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.edit.RecordChange;
import vaultsnapshot.recovery.snapshot.items.Identity;

/**
 * The keys from which entities' MFA codes are computed. They are stored apart from the entities.
 */
final class TotpKeys {
  private final String folder;
  private final String systemId;
  private final Map<String, byte[]> old;
  private final Map<String, byte[]> present;

  TotpKeys(Engines older, OpenSnapshot now, Engine identities, List<IdentityReturn> items)
      throws IOException {
    Engine system = older.system(identities.namespace());
    this.folder = older.folderOf(system) + "mfa/totpkeys/";
    this.systemId = system.uuid();
    Set<String> keys = new HashSet<>();
    for (IdentityReturn item : items) {
      item.mfaSources()
          .forEach((method, source) ->
              keys.addAll(List.of(keyOf(method, source), keyOf(method, item.old()))));
    }
    this.old = older.snapshot().getAll(keys);
    this.present = now.getAll(keys);
  }

  private String keyOf(String method, Identity entity) {
    return folder + method + "/" + entity.id();
  }

  /** Returns the records that give an entity the key for each of its secrets. */
  List<RecordChange> changesFor(IdentityReturn item, String shownPath) {
    List<RecordChange> changes = new ArrayList<>();
    item.mfaSources()
        .forEach((method, source) -> {
          byte[] content = (source.equals(item.old()) ? old : present).get(keyOf(method, source));
          String key = keyOf(method, item.old());
          if (content != null && !Arrays.equals(content, present.get(key))) {
            changes.add(
                new RecordChange(
                    shownPath,
                    systemId,
                    key,
                    Optional.ofNullable(present.get(key)),
                    Optional.of(content)));
          }
        });
    return changes;
  }
}
