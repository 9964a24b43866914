package vaultsnapshot.recovery.merge;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonObject;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.Engine;
import vaultsnapshot.recovery.snapshot.Mount;
import vaultsnapshot.recovery.snapshot.items.Identity;
import vaultsnapshot.recovery.snapshot.items.IdentityStore;
import vaultsnapshot.recovery.snapshot.items.ItemTable;
import vaultsnapshot.recovery.snapshot.items.RecordName;
import vaultsnapshot.recovery.snapshot.items.StoredItem;
import vaultsnapshot.recovery.snapshot.storage.ProtobufMessage;

/**
 * Makes the state of a cluster from a short text. Semicolons part its things:
 *
 * <pre>
 * engine UUID PATH [empty]
 * secret UUID NAME VALUE
 * policy NAME TEXT
 * role NAME ID TTL
 * quota NAME PATH RATE
 * entity ID NAME [+POLICY] [ALIAS_ID=LOGIN]
 * group ID NAME [+POLICY] [@ENTITY_ID] [^PARENT_ID]
 * </pre>
 */
final class SampleState {
  private static final String IDENTITIES = "logical/identity/";

  private final Map<String, MountedEngine> engines = new TreeMap<>();
  private final Map<String, StoredItem> items = new TreeMap<>();
  private final Map<String, SecretState> secrets = new TreeMap<>();
  private final List<Identity> identities = new ArrayList<>();

  private SampleState() {
    mount("core/mounts", "system", "sys", "sys/", false);
    mount("core/mounts", "identity", "identity", "identity/", false);
    mount("core/auth", "approle", "approle", "approle/", false);
  }

  static ClusterState of(String text) {
    SampleState state = new SampleState();
    Stream.of(text.split(";"))
        .filter(thing -> !thing.isBlank())
        .forEach(thing -> state.add(List.of(thing.strip().split(" +"))));
    return new ClusterState(
        state.engines,
        Map.of(),
        state.items,
        Map.of(),
        state.secrets,
        Map.of(IDENTITIES, IdentityStore.of(state.identities)),
        Map.of());
  }

  private void add(List<String> words) {
    String first = words.get(1);
    String second = words.get(2);
    switch (words.getFirst()) {
      case "engine" -> mount("core/mounts", "kv", first, second, words.contains("empty"));
      case "secret" ->
          secrets.put(
              first + second,
              new SecretState(
                  first,
                  second,
                  Optional.of(words.get(3)),
                  Map.of(),
                  Json.of(),
                  0,
                  "",
                  false,
                  List.of(),
                  0));
      case "policy" -> item("system", "sys/", "sys/", "policy/" + first, Json.of("Raw", second));
      case "quota" ->
          item(
              "system",
              "sys/",
              "sys/",
              "quotas/rate-limit/" + first,
              Json.of("mount_path", second, "rate", words.get(3)));
      case "role" ->
          item(
              "auth/approle",
              "auth/approle/",
              "auth/approle/",
              "role/" + first,
              Json.of("hmac_key", second, "token_ttl", words.get(3)));
      case "entity" -> identities.add(entity(words));
      default ->
          identities.add(
              Identity.group(
                  ProtobufMessage.empty()
                      .withTexts(1, List.of(first))
                      .withTexts(2, List.of(second))
                      .withTexts(3, marked(words, "+"))
                      .withTexts(4, marked(words, "^"))
                      .withTexts(5, marked(words, "@"))));
    }
  }

  private static Identity entity(List<String> words) {
    List<ProtobufMessage> aliases =
        words.stream()
            .filter(word -> word.contains("="))
            .map(alias ->
                ProtobufMessage.empty()
                    .withTexts(1, List.of(alias.substring(0, alias.indexOf('='))))
                    .withTexts(2, List.of(words.get(1)))
                    .withTexts(4, List.of("approle"))
                    .withTexts(7, List.of(alias.substring(alias.indexOf('=') + 1))))
            .toList();
    return Identity.entity(
        ProtobufMessage.empty()
            .withMessages(1, aliases)
            .withTexts(2, List.of(words.get(1)))
            .withTexts(3, List.of(words.get(2)))
            .withTexts(8, marked(words, "+")));
  }

  private static List<String> marked(List<String> words, String mark) {
    return words.stream()
        .filter(word -> word.startsWith(mark))
        .map(word -> word.substring(1))
        .toList();
  }

  private void mount(String table, String type, String uuid, String path, boolean isEmpty) {
    Mount mount =
        new Mount(table, Json.of("type", type, "uuid", uuid, "accessor", uuid, "path", path));
    engines.put(uuid, new MountedEngine(new Engine("", mount), mount.folder(), isEmpty));
  }

  private void item(String engine, String path, String folder, String name, JsonObject content) {
    RecordName record = new RecordName(ItemTable.find(engine, name), "", path, folder, name);
    StoredItem item = StoredItem.of(record, content.toString().getBytes(UTF_8), Instant.EPOCH);
    items.put(item.id(), item);
  }
}
