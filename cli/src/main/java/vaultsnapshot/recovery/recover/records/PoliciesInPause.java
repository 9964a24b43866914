package vaultsnapshot.recovery.recover.records;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.pause.PauseContent;
import vaultsnapshot.recovery.pause.PauseItem;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.edit.RecordChange;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.write.api.Policies;

/**
 * Writes ACL policies as storage records in a pause that happens anyway, instead of afterwards
 * through the API. Otherwise, a role could be recovered while its policy still grants too much.
 */
public record PoliciesInPause(SnapshotMounts oldMounts, SnapshotMounts currentMounts) {

  /** Returns what the pause writes for each policy among these paths. */
  public Map<FullPath, PauseContent> contentsFor(Set<FullPath> paths) throws IOException {
    Map<FullPath, PauseContent> contents = new HashMap<>();
    for (String namespace : currentMounts.snapshot().readableNamespacePaths()) {
      if (oldMounts.namespace(namespace).isEmpty()
          || paths.stream().noneMatch(path -> Policies.isPolicy(namespace, path))) {
        continue;
      }
      NamespacedMount systemMount = currentMounts.systemMount(namespace);
      String prefix = currentMounts.storagePrefixOf(systemMount);
      Map<String, byte[]> current = new HashMap<>();
      currentMounts
          .snapshot()
          .scan(List.of(prefix + "policy/"), (key, content) -> current.put(key, content.read()));
      for (Map.Entry<String, JsonObject> policy :
          oldMounts.namespace(namespace).orElseThrow().readPolicies().entrySet()) {
        FullPath path = Policies.pathOf(namespace, policy.getKey());
        if (paths.contains(path)) {
          String relativeKey = "policy/" + policy.getKey();
          Optional<byte[]> currentRecord = Optional.ofNullable(current.get(prefix + relativeKey));
          RecordChange record =
              new RecordChange(
                  path.text(),
                  systemMount.uuid(),
                  prefix + relativeKey,
                  currentRecord,
                  Optional.of(serializeWithCurrentVersion(policy.getValue(), currentRecord)));
          PauseItem item =
              new PauseItem(
                  path.text(),
                  systemMount,
                  relativeKey,
                  /* loginName= */ Optional.empty(),
                  /* hasOldCredentials= */ false,
                  List.of(record),
                  /* identityChanges= */ List.of());
          contents.put(path, PauseContent.of(item, /* dependentChanges= */ List.of()));
        }
      }
    }
    return contents;
  }

  /** Keeps the current DataVersion, because OpenBao's check-and-set counter must not decrease. */
  private static byte[] serializeWithCurrentVersion(JsonObject wanted, Optional<byte[]> current) {
    current
        .flatMap(bytes -> Json.parseObject(new String(bytes, UTF_8)))
        .map(currentPolicy -> currentPolicy.get("DataVersion"))
        .ifPresent(version -> wanted.add("DataVersion", version));
    return wanted.toString().getBytes(UTF_8);
  }
}
