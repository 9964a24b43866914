package vaultsnapshot.recovery.pause;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.edit.RecordChange;
import vaultsnapshot.recovery.snapshot.items.StalePasswords;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.snapshot.storage.StoredJson;

/**
 * Handles the service accounts of the LDAP libraries that a pause recovers. Removing an account
 * from its library deletes the account's check-out record, and without that record every check-out
 * fails.
 */
public record LdapLibraries(PauseContent pauseContent, SnapshotMounts clusterMounts) {
  private static final Pattern LIBRARY_OR_STATIC_ROLE = Pattern.compile("(library|static-role)/.+");

  /**
   * Returns the changes that create the missing check-out records. An account's password may be
   * stale, so each record keeps anyone from borrowing it until {@link LdapCheckIn} has rotated it.
   */
  List<RecordChange> planCheckOuts() throws IOException {
    Map<String, RecordChange> checkOuts = new HashMap<>();
    for (PauseItem library : libraries()) {
      String uuid = library.mount().uuid();
      for (String account : accountsAfterPause(library)) {
        String key =
            clusterMounts.storagePrefixOf(library.mount())
                + StalePasswords.CHECK_OUT_PREFIX
                + account;
        Optional<byte[]> after = Optional.of(StalePasswords.blockedCheckOut());
        checkOuts.put(
            key,
            new RecordChange(library.path(), uuid, key, /* before= */ Optional.empty(), after));
      }
    }
    Set<String> existing = clusterMounts.snapshot().readRecords(checkOuts.keySet()).keySet();
    checkOuts.keySet().removeAll(existing);
    return List.copyOf(checkOuts.values());
  }

  /**
   * Maps the path of each recovered library to another library or static role that would manage one
   * of the same accounts. Vault's API refuses such an overlap, because each would rotate the
   * password that the other hands out.
   */
  public Map<String, FullPath> conflicts() throws IOException {
    Map<String, FullPath> conflicts = new HashMap<>();
    for (PauseItem library : libraries()) {
      List<String> libraryAccounts = accountsAfterPause(library);
      allAccountsAfterPause(library.mount())
          .forEach((relativeKey, accounts) -> {
            if (!relativeKey.equals(library.relativeKey())
                && !Collections.disjoint(libraryAccounts, accounts)) {
              conflicts.put(library.path(), library.mount().path().append(relativeKey));
            }
          });
    }
    return conflicts;
  }

  private List<PauseItem> libraries() {
    return pauseContent.items().stream().filter(PauseItem::isLdapLibrary).toList();
  }

  private Map<String, List<String>> allAccountsAfterPause(NamespacedMount engine)
      throws IOException {
    Map<String, List<String>> accountsByKey = new TreeMap<>();
    clusterMounts
        .namespaceReaderOf(engine)
        .readJsonRecords(engine.tableEntry(), LIBRARY_OR_STATIC_ROLE)
        .forEach((relativeKey, stored) -> accountsByKey.put(relativeKey, accountsOf(stored)));
    for (PauseItem item : pauseContent.items()) {
      if (item.mount().uuid().equals(engine.uuid())
          && LIBRARY_OR_STATIC_ROLE.matcher(item.relativeKey()).matches()) {
        accountsByKey.put(item.relativeKey(), accountsAfterPause(item));
      }
    }
    return accountsByKey;
  }

  private static List<String> accountsAfterPause(PauseItem item) throws IOException {
    // The first change is that of the item's main record.
    Optional<byte[]> stored =
        item.recordChanges().stream().findFirst().flatMap(RecordChange::after);
    return stored.isEmpty() ? List.of() : accountsOf(StoredJson.parse(item.path(), stored.get()));
  }

  private static List<String> accountsOf(JsonObject libraryOrRole) {
    return Json.text(Json.objectOrEmpty(libraryOrRole, "static_account"), "username")
        .map(List::of)
        .orElseGet(() -> Json.textList(libraryOrRole, "service_account_names"));
  }
}
