package vaultsnapshot.recovery.recover;

import java.io.IOException;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import vaultsnapshot.recovery.recover.online.Selection;
import vaultsnapshot.recovery.snapshot.Mount;
import vaultsnapshot.recovery.snapshot.Namespace;
import vaultsnapshot.recovery.snapshot.items.RecordName;
import vaultsnapshot.recovery.snapshot.items.RecordNames;
import vaultsnapshot.recovery.snapshot.items.RecordType.Form;
import vaultsnapshot.recovery.snapshot.storage.EntryReader;

/**
 * Finds the items of a folder that the API's way doesn't reach. Comparing them would take a
 * snapshot of the cluster and an administrator's token, which a folder of CAs or keys doesn't need.
 */
final class UncomparedItems {
  private UncomparedItems() {}

  /**
   * Returns the paths of settings, and the folders of other items. It decrypts nothing.
   *
   * @param folder a path in this namespace
   * @param compared matches the names of the records that the API's way has compared
   */
  static Set<String> find(Namespace namespace, Mount engine, Selection folder, Pattern compared)
      throws IOException {
    RecordNames names = new RecordNames(namespace.snapshot());
    Set<String> paths = new TreeSet<>();
    for (Mount mount : RecordPlanner.storesOf(namespace, engine)) {
      try (EntryReader reader = new EntryReader(namespace.snapshot().archive().open())) {
        while (reader.next(namespace.folderOf(mount))) {
          RecordName name = names.of(reader.key());
          Form form = name.type().form();
          if ((form.isEntry() || form == Form.SETTINGS)
              && !compared.matcher(name.name()).matches()) {
            String path = name.path().substring(name.namespace().length());
            boolean isAlone = form == Form.SETTINGS || form == Form.UNKNOWN;
            if (folder.targetOf(path).isPresent()) {
              paths.add(isAlone ? path : path.substring(0, path.lastIndexOf('/') + 1));
            }
          }
        }
      }
    }
    return paths;
  }
}
