package vaultsnapshot.recovery.undo;

import com.google.gson.JsonPrimitive;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import vaultsnapshot.recovery.inspect.diff.Change;
import vaultsnapshot.recovery.inspect.diff.ChangedItem;
import vaultsnapshot.recovery.inspect.diff.SnapshotDiff;
import vaultsnapshot.recovery.merge.SecretState;
import vaultsnapshot.recovery.plan.FieldDiff;
import vaultsnapshot.recovery.plan.FieldDiffs;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.items.RecordType.RecordFormat;
import vaultsnapshot.recovery.snapshot.items.StorageKeyParser;

/** Finds the keys that differ in KV secrets, for {@code diff --patch}. Never returns values. */
public final class SecretFieldDiffs {
  /** {@link KvStateReader} reads a missing record as "". Its fields are unknown, so skip it. */
  private static final Optional<String> MISSING_RECORD_HASH =
      Optional.of(SecretState.hashOf(new JsonPrimitive("")));

  private SecretFieldDiffs() {}

  /** Returns the differing fields by path, for secrets that have a value in both snapshots. */
  public static Map<String, List<FieldDiff>> changedBetween(
      UnsealedSnapshot older, UnsealedSnapshot newer, SnapshotDiff diff)
      throws IOException, InterruptedException {
    List<ChangedItem> secrets =
        diff.items().stream().filter(SecretFieldDiffs::isChangedSecret).toList();
    Map<String, SecretState> oldStates = readStates(older, secrets);
    Map<String, SecretState> newStates = readStates(newer, secrets);
    Map<String, List<FieldDiff>> diffsByPath = new HashMap<>();
    for (ChangedItem secret : secrets) {
      SecretState oldState = oldStates.get(idOf(secret));
      SecretState newState = newStates.get(idOf(secret));
      if (oldState != null && newState != null) {
        diffsByPath.put(
            secret.change().path(),
            FieldDiffs.betweenSecrets(
                oldState.entryHashes(), newState.entryHashes(), /* isSame= */ Integer::equals));
      }
    }
    return diffsByPath;
  }

  private static boolean isChangedSecret(ChangedItem item) {
    RecordFormat format = item.parsedKey().type().format();
    return item.change().kind() == Change.Kind.CHANGED
        && item.change().subject() == Change.Subject.ITEM
        && (format == RecordFormat.KV_METADATA || format == RecordFormat.KV_V1_SECRET);
  }

  /** A KV secret has only one ID: its engine's storage prefix, followed by its name. */
  private static String idOf(ChangedItem secret) {
    return secret.ids().iterator().next();
  }

  private static Map<String, SecretState> readStates(
      UnsealedSnapshot snapshot, List<ChangedItem> secrets)
      throws IOException, InterruptedException {
    SnapshotMounts mounts = new SnapshotMounts(snapshot);
    MergeScope scope = new MergeScope(mounts, new StorageKeyParser(snapshot));
    secrets.forEach(secret -> scope.add(secret.parsedKey(), secret.ids()));
    Map<String, SecretState> states = scope.readSecrets(mounts, /* needsValue= */ _ -> true);
    states
        .values()
        .removeIf(
            state -> state.valueHash().isEmpty() || state.valueHash().equals(MISSING_RECORD_HASH));
    return states;
  }
}
