package vaultsnapshot.recovery.recover;

import java.io.IOException;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.recovery.recover.plan.RecoveryRequest;
import vaultsnapshot.recovery.recover.plan.WantedPath;
import vaultsnapshot.recovery.snapshot.Engines;
import vaultsnapshot.recovery.snapshot.items.RecordName;
import vaultsnapshot.recovery.snapshot.items.RecordNames;
import vaultsnapshot.recovery.snapshot.items.RecordReader;
import vaultsnapshot.recovery.snapshot.items.RecordType;

/** Suggests the path of an item whose name is right, such as a policy's in {@code policy/web}. */
final class SimilarPaths {
  private static final int MAX_SUGGESTED = 5;

  private SimilarPaths() {}

  /** Adds suggestions to the reasons why the snapshot lacks some paths. */
  static Map<WantedPath, String> suggest(
      Map<WantedPath, String> absent, Engines snapshot, RecoveryRequest request)
      throws IOException {
    Map<String, Set<String>> byName = new HashMap<>();
    absent.keySet().stream()
        .filter(path -> !path.isFolder())
        .forEach(path -> byName.put(nameOf(path.path()), new TreeSet<>()));
    if (byName.isEmpty()) {
      return absent;
    }
    search(
        snapshot,
        path ->
            Optional.ofNullable(byName.get(nameOf(path)))
                .ifPresent(found -> found.add(request.show(path))));
    Map<WantedPath, String> explained = new LinkedHashMap<>(absent);
    explained.replaceAll((path, reason) -> {
      String others =
          byName.getOrDefault(nameOf(path.path()), Set.of()).stream()
              .filter(other -> !other.equals(request.show(path.path())))
              .limit(MAX_SUGGESTED)
              .map(Printable::shellWord)
              .collect(Collectors.joining(" or "));
      return others.isEmpty() ? reason : "%s\nDid you mean %s?".formatted(reason, others);
    });
    return explained;
  }

  private static void search(Engines snapshot, Consumer<String> receiver) throws IOException {
    RecordNames names = new RecordNames(snapshot.snapshot());
    Instant takenAt = snapshot.snapshot().takenAt();
    snapshot
        .snapshot()
        .scan(
            Stream.concat(
                    snapshot.all().stream().map(snapshot::folderOf),
                    snapshot.workflowFolders().stream())
                .toList(),
            (key, content) -> {
              RecordName name = names.of(key);
              RecordType.Form form = name.type().form();
              if (form.isStoredById() || form == RecordType.Form.KV_METADATA) {
                RecordReader.read(name, content.read(), takenAt)
                    .forEach(part -> receiver.accept(part.path()));
              } else if (form.isEntry()) {
                receiver.accept(name.path());
              }
            });
  }

  private static String nameOf(String path) {
    return path.substring(path.lastIndexOf('/') + 1);
  }
}
