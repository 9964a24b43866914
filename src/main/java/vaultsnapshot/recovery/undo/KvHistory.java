package vaultsnapshot.recovery.undo;

import com.google.gson.JsonElement;
import java.io.IOException;
import java.util.Comparator;
import java.util.Optional;
import java.util.Set;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.inspect.diff.Change;
import vaultsnapshot.recovery.inspect.diff.ChangedItem;
import vaultsnapshot.recovery.snapshot.Namespace;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.items.FieldChange;
import vaultsnapshot.recovery.snapshot.items.RecordType;
import vaultsnapshot.recovery.snapshot.kv.KvSecrets;

/** A KV v2 secret goes back as a new version, so {@code diff} still shows it afterwards. */
final class KvHistory {
  private static final Set<String> FIELDS =
      Set.of("version", "oldest_version", "created_time", "deleted_versions", "destroyed_versions");

  private KvHistory() {}

  /** Returns whether only the versions of a secret differ, and not its settings. */
  static boolean isAllThatDiffers(ChangedItem item) {
    return item.source().type().form() == RecordType.Form.KV_METADATA
        && item.change().kind() == Change.Kind.CHANGED
        && item.change().fields().stream().map(FieldChange::name).allMatch(FIELDS::contains);
  }

  /**
   * Returns whether a secret has its old value again.
   *
   * @param path complete
   */
  static boolean isBack(ChangedItem item, String path, OpenSnapshot from, OpenSnapshot present)
      throws IOException, InterruptedException {
    if (!isAllThatDiffers(item)) {
      return false;
    }
    try {
      return Json.isIdentical(newestValue(from, path), newestValue(present, path));
    } catch (ExplainedException deletedOrMoved) {
      return false;
    }
  }

  private static JsonElement newestValue(OpenSnapshot snapshot, String path)
      throws IOException, InterruptedException {
    String prefix =
        snapshot.namespaces().stream()
            .filter(path::startsWith)
            .max(Comparator.comparingInt(String::length))
            .orElse("");
    Namespace home = snapshot.namespace(prefix.replaceFirst("/$", ""));
    return new KvSecrets(home).read(path.substring(prefix.length()), Optional.empty()).value();
  }
}
