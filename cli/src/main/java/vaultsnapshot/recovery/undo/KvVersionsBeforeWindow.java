package vaultsnapshot.recovery.undo;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import vaultsnapshot.core.tasks.IoSupplier;
import vaultsnapshot.recovery.inspect.diff.ChangedItem;
import vaultsnapshot.recovery.merge.MergeResult;
import vaultsnapshot.recovery.merge.SecretState;
import vaultsnapshot.recovery.merge.UnrevertedChange;
import vaultsnapshot.recovery.merge.WantedWrite;
import vaultsnapshot.recovery.plan.MergeSkipReason;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.items.RecordType.RecordFormat;
import vaultsnapshot.recovery.snapshot.kv.KvMetadata;
import vaultsnapshot.recovery.snapshot.kv.SnapshotSecretReader;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.write.api.NewerVersion;

/**
 * Finds KV v2 versions written after the FROM snapshot (say 10:00) but before the <i>window</i>
 * that the user typed (from 10:30). The undo would write the value of 10:00, which may be a retired
 * password. But the user's start time may also be too late, so neither value is a safe default.
 *
 * @param changes the incident's changes, which have the secrets' storage keys
 * @param fresh the mounts of the running cluster
 * @param start the start of the window
 */
record KvVersionsBeforeWindow(List<ChangedItem> changes, SnapshotMounts fresh, Instant start) {

  /** Turns the write of each secret with such a version into a conflict. */
  MergeResult turnIntoConflicts(MergeResult merged) throws IOException, InterruptedException {
    Map<String, WantedWrite.KvSecret> writesByKey = valueRevertsByStorageKey(merged);
    List<UnrevertedChange> conflicts = new ArrayList<>();
    for (Map.Entry<String, byte[]> record :
        fresh.snapshot().readRecords(writesByKey.keySet()).entrySet()) {
      WantedWrite.KvSecret write = Objects.requireNonNull(writesByKey.get(record.getKey()));
      Optional<NewerVersion> newer =
          NewerVersion.findBetween(
              KvMetadata.read(record.getKey(), record.getValue())
                  .versionStates(fresh.snapshot().takenAt()),
              Instant.parse(write.original().writtenAt()),
              start);
      if (newer.isPresent() && !hasOriginalValue(write, newer.get())) {
        conflicts.add(conflict(write, newer.get()));
      }
    }

    Set<String> conflictIds =
        conflicts.stream().map(conflict -> conflict.item().id()).collect(Collectors.toSet());
    List<WantedWrite> otherWrites =
        merged.wantedWrites().stream()
            .filter(write -> !conflictIds.contains(write.item().id()))
            .toList();
    return new MergeResult(otherWrites, merged.unrevertedChanges()).withUnreverted(conflicts);
  }

  /** Omits KV v1 values, which have no date, and secrets that have no version left. */
  private Map<String, WantedWrite.KvSecret> valueRevertsByStorageKey(MergeResult merged) {
    Map<String, WantedWrite.KvSecret> writesByPath = new HashMap<>();
    for (WantedWrite write : merged.wantedWrites()) {
      if (write instanceof WantedWrite.KvSecret secret
          && secret.revertsValue()
          && secret.current().isPresent()
          && !secret.original().writtenAt().isEmpty()) {
        writesByPath.put(secret.item().path().text(), secret);
      }
    }
    Map<String, WantedWrite.KvSecret> writesByKey = new HashMap<>();
    for (ChangedItem item : changes) {
      if (item.parsedKey().type().format() == RecordFormat.KV_METADATA) {
        String key = item.parsedKey().storageKey();
        item.fullPaths().stream()
            .filter(writesByPath::containsKey)
            .map(writesByPath::get)
            // After mounts were swapped, one path can belong to secrets in both of them.
            .filter(write -> key.startsWith(fresh.storagePrefixOf(write.mount())))
            .forEach(write -> writesByKey.put(key, write));
      }
    }
    return writesByKey;
  }

  /** A pipeline may write the same value on each run, and that leaves nothing to choose. */
  private boolean hasOriginalValue(WantedWrite.KvSecret write, NewerVersion newer)
      throws IOException, InterruptedException {
    SnapshotSecretReader reader =
        SnapshotSecretReader.at(fresh, currentPathOf(write).text()).orElseThrow();
    return IoSupplier.emptyOnPermanentFailure(
            () -> reader.read(Optional.of(newer.version().number())))
        .map(SecretState::hashOf)
        .equals(write.original().valueHash());
  }

  private static UnrevertedChange conflict(WantedWrite.KvSecret write, NewerVersion newer) {
    // The secret's path after the run depends on whether its mount moves back.
    boolean isInMovedMount = !currentPathOf(write).equals(write.item().path());
    return new UnrevertedChange(
        write.item(),
        MergeSkipReason.WRITTEN_BEFORE_START,
        isInMovedMount ? newer.noteValuesWithoutCommands() : newer.noteValues());
  }

  private static FullPath currentPathOf(WantedWrite.KvSecret write) {
    return write.mount().path().append(write.original().name());
  }
}
