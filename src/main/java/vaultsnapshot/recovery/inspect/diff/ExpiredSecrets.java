package vaultsnapshot.recovery.inspect.diff;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import vaultsnapshot.recovery.snapshot.items.RecordName;
import vaultsnapshot.recovery.snapshot.items.RecordType.Form;
import vaultsnapshot.recovery.snapshot.kv.KvMetadata;

/**
 * Finds the KV secrets that expired between two snapshots. Vault writes nothing when a secret
 * expires, so its record is the same in both.
 */
final class ExpiredSecrets {
  private static final String METADATA = "/metadata/";

  private final Side before;
  private final Instant until;
  private final Scope scope;
  private final List<ChangedItem> found = new ArrayList<>();

  /** Keys are sorted, so one lookup in the item table serves all metadata of a mount. */
  private @Nullable MetadataPrefix current;

  private record MetadataPrefix(String text, boolean isInScope) {
    boolean contains(String key) {
      return key.length() > text.length() && key.startsWith(text);
    }
  }

  ExpiredSecrets(Side before, Instant until, Scope scope) {
    this.before = before;
    this.until = until;
    this.scope = scope;
  }

  /** Checks the first snapshot's current record, which must be the same in the second. */
  void checkRecord() throws IOException {
    String key = before.reader.key();
    if (current == null || !current.contains(key)) {
      current = key.contains(METADATA) ? prefixOf(before.name()) : null;
    }
    if (current != null && current.isInScope()) {
      KvMetadata secret = KvMetadata.read(key, before.content());
      if (secret.isDeleted(until) && !secret.isDeleted(before.takenAt)) {
        add(before.name(), secret);
      }
    }
  }

  List<ChangedItem> found() {
    return found;
  }

  private @Nullable MetadataPrefix prefixOf(RecordName name) {
    if (name.type().form() != Form.KV_METADATA) {
      return null;
    }
    int end = name.name().indexOf(METADATA) + METADATA.length();
    return new MetadataPrefix(
        name.folder() + name.name().substring(0, end), scope.touches(name.enginePath()));
  }

  private void add(RecordName name, KvMetadata secret) {
    String path = name.enginePath() + secret.name();
    if (scope.contains(path)) {
      Change change =
          Change.of(Change.Kind.DELETED, scope.shorten(path), Change.Subject.EXPIRED_SECRET);
      found.add(new ChangedItem(change, name, Set.of(name.folder() + secret.name()), Set.of(path)));
    }
  }
}
