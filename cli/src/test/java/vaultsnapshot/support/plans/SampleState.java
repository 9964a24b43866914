package vaultsnapshot.support.plans;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.merge.ClusterState;
import vaultsnapshot.recovery.merge.MountState;
import vaultsnapshot.recovery.merge.SecretState;
import vaultsnapshot.recovery.snapshot.items.Autopilot;
import vaultsnapshot.recovery.snapshot.items.Identity;
import vaultsnapshot.recovery.snapshot.items.IdentityStore;
import vaultsnapshot.recovery.snapshot.items.ItemRecord;
import vaultsnapshot.recovery.snapshot.items.ItemTable;
import vaultsnapshot.recovery.snapshot.items.ParsedStorageKey;
import vaultsnapshot.recovery.snapshot.items.Quotas;
import vaultsnapshot.recovery.snapshot.items.RecordParser;
import vaultsnapshot.recovery.snapshot.items.StoredItem;
import vaultsnapshot.recovery.snapshot.mounts.Mount;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.snapshot.storage.ProtobufMessage;

/**
 * Makes the state of a cluster from a short text. Semicolons separate its things:
 *
 * <pre>
 * namespace NAME FIELDS
 * engine UUID PATH [empty] [edited:PATH] [type:TYPE] [in:NAMESPACE] FIELDS
 * login UUID PATH [type:TYPE]
 * secret UUID NAME VALUE [version:NUMBER] [ends[:SECOND]] [destroyed:NUMBER] FIELDS
 * kv-config UUID MAX_VERSIONS
 * item UUID RECORD FIELDS
 * policy NAME TEXT
 * role NAME ID TTL
 * issuer ID FIELDS
 * key ID FIELDS
 * quota NAME PATH RATE [limits:PATH] FIELDS
 * autopilot FIELDS
 * audit NAME FIELDS
 * salt TEXT
 * entity ID NAME [disabled] [mfa:METHOD:SECRET] [&lt;MERGED_ID] [in:NAMESPACE] COMMON
 * group ID NAME [@ENTITY_ID] [^PARENT_ID] COMMON
 * </pre>
 *
 * <ul>
 *   <li>FIELDS are pairs such as {@code token_ttl=1}. Lists have plus signs, and maps are JSON.
 *   <li>COMMON is {@code [+POLICY] [#METADATA] [ALIAS_ID=[LOGIN_UUID/]NAME[#METADATA]] [local]}. An
 *       alias belongs to AppRole unless it names an auth method. A group with one is external.
 *   <li>A dash stands for a deleted VALUE, and for a quota without a PATH.
 *   <li>{@code limits:} is the path that the running server shows for a quota.
 * </ul>
 *
 * <p>Each state has the engines {@code sys}, {@code identity}, {@code approle} and {@code pki}.
 */
public final class SampleState {
  private final Map<String, MountState> engines = new TreeMap<>();
  private final Map<String, FullPath> namespaces = new TreeMap<>();
  private final Map<String, StoredItem> items = new TreeMap<>();
  private final Map<String, ItemRecord> records = new TreeMap<>();
  private final Map<String, SecretState> secrets = new TreeMap<>();
  private final Map<String, List<Identity>> identities = new TreeMap<>();
  private final Map<String, FullPath> quotaPaths = new TreeMap<>();

  private SampleState() {
    addAll(
        """
        engine sys sys/ type:system; engine identity identity/ type:identity;
        login approle approle/ type:approle; engine pki pki/ type:pki
        """);
  }

  public static ClusterState of(String text) {
    SampleState state = new SampleState();
    state.addAll(text);
    Map<String, IdentityStore> stores = new TreeMap<>();
    state.identities.forEach((folder, all) -> stores.put(folder, IdentityStore.of(all)));
    return new ClusterState(
        state.engines,
        state.namespaces,
        state.items,
        state.records,
        state.secrets,
        stores,
        state.quotaPaths);
  }

  /** Parses the {@code name=value} pairs in a text. */
  public static JsonObject fields(String text) {
    JsonObject fields = new JsonObject();
    for (String pair : words(text).stream().filter(word -> word.contains("=")).toList()) {
      String name = pair.substring(0, pair.indexOf('='));
      String value = pair.substring(pair.indexOf('=') + 1);
      if (name.endsWith("policies") || name.equals("ca_chain")) {
        List<String> list = Stream.of(value.split("\\+")).filter(each -> !each.isEmpty()).toList();
        fields.asMap().putAll(Json.of(name, list).asMap());
      } else if (value.matches("\\d+|true|false|\\{.*}") && !name.startsWith("options.")) {
        fields.add(name, JsonParser.parseString(value));
      } else {
        fields.addProperty(name, value);
      }
    }
    return fields;
  }

  public static List<String> words(String text) {
    return List.of(text.strip().split(" +"));
  }

  private void addAll(String text) {
    Stream.of(text.split(";"))
        .filter(thing -> !thing.isBlank())
        .forEach(thing -> add(words(thing), fields(thing)));
  }

  private void add(List<String> words, JsonObject fields) {
    String first = words.get(1);
    switch (words.getFirst()) {
      case "namespace" -> addNamespace(first, fields);
      case "engine" -> addEngine("core/mounts", "kv", words, fields);
      case "login" -> addEngine("core/auth", "userpass", words, fields);
      case "secret" -> secrets.put(first + words.get(2), secret(words, fields));
      case "kv-config" ->
          addPart(record(first, "backend/config"), new byte[] {8, Byte.parseByte(words.get(2))});
      case "item" -> addItem(first, words.get(2), fields);
      case "policy" -> addItem("sys", "policy/" + first, Json.of("Raw", words.get(2)));
      case "role" ->
          addItem(
              "approle",
              "role/" + first,
              Json.of("hmac_key", words.get(2), "token_ttl", words.get(3)));
      case "issuer", "key" -> {
        fields.addProperty("id", first);
        addItem("pki", "config/" + words.getFirst() + "/" + first, fields);
      }
      case "quota" -> addQuota(words, fields);
      case "autopilot" -> addCorePart(Autopilot.STORAGE_KEY, fields);
      case "audit" -> {
        fields.addProperty("path", first + "/");
        addCorePart("core/audit", fields);
      }
      case "salt" -> addPart(record("approle", "salt"), first.getBytes(UTF_8));
      case "entity" -> addIdentity(words, entity(words));
      case "group" -> addIdentity(words, group(words));
      default -> throw new IllegalArgumentException("Unknown thing: " + words);
    }
  }

  private void addNamespace(String name, JsonObject fields) {
    namespaces.put(folderOf(name), new FullPath(name + "/"));
    fields.addProperty("path", name + "/");
    addCorePart("core/namespaces/" + name, fields);
    addAll("engine identity%s identity/ type:ns_identity in:%s".formatted(name, name));
  }

  private static String folderOf(String namespace) {
    return namespace.isEmpty() ? "" : "namespaces/" + namespace + "/";
  }

  private void addEngine(String table, String usualType, List<String> words, JsonObject fields) {
    String uuid = words.get(1);
    String namespace = option(words, "in:").orElse("");
    JsonObject description = ItemTable.TUNING.fieldRules().unflatten(fields);
    description.addProperty("type", option(words, "type:").orElse(usualType));
    description.addProperty("uuid", uuid);
    description.addProperty("accessor", uuid);
    description.addProperty("path", words.get(2));
    Mount mount = new Mount(table, description);
    String folder = folderOf(namespace) + mount.storagePrefix();
    engines.put(
        uuid,
        new MountState(
            new NamespacedMount(namespace, mount),
            folder,
            words.contains("empty"),
            marked(words, "edited:").stream().map(FullPath::new).toList()));
  }

  private static SecretState secret(List<String> words, JsonObject settings) {
    String version = option(words, "version:").orElse("0");
    return new SecretState(
        words.get(1),
        words.get(2),
        Optional.of(words.get(3)).filter(value -> !value.equals("-")),
        Map.of(),
        settings,
        Long.parseLong(version),
        "time of " + version,
        option(words, "ends:")
            .map(Integer::valueOf)
            .or(() -> Optional.of(words.hashCode()).filter(_ -> words.contains("ends")))
            .map(Instant::ofEpochSecond),
        marked(words, "destroyed:"),
        0,
        "",
        Optional.empty());
  }

  private void addQuota(List<String> words, JsonObject fields) {
    String name = Quotas.RATE_LIMIT_PREFIX + words.get(1);
    fields.addProperty("mount_path", words.get(2).equals("-") ? "" : words.get(2));
    fields.addProperty("rate", words.get(3));
    addItem("sys", name, fields);
    option(words, "limits:").ifPresent(path -> quotaPaths.put("sys/" + name, new FullPath(path)));
  }

  private void addItem(String uuid, String name, JsonObject content) {
    StoredItem item =
        StoredItem.of(record(uuid, name), content.toString().getBytes(UTF_8), Instant.EPOCH);
    items.put(item.id(), item);
  }

  private ParsedStorageKey record(String uuid, String name) {
    MountState mounted = engines.get(uuid);
    NamespacedMount engine = mounted.mount();
    return new ParsedStorageKey(
        ItemTable.recordTypeOf(ItemTable.mountKindOf(engine.tableEntry()), name),
        engine.namespacePrefix(),
        engine.fullPathText(),
        mounted.storagePrefix(),
        name);
  }

  private void addCorePart(String name, JsonObject content) {
    addPart(
        new ParsedStorageKey(ItemTable.recordTypeOf("", name), "", "sys/raw/", "", name),
        content.toString().getBytes(UTF_8));
  }

  private void addPart(ParsedStorageKey parsedKey, byte[] content) {
    RecordParser.parse(parsedKey, content, Instant.EPOCH)
        .forEach(record -> records.put(record.id(), record));
  }

  private void addIdentity(List<String> words, Identity identity) {
    String folder = engines.get("identity" + option(words, "in:").orElse("")).storagePrefix();
    identities.computeIfAbsent(folder, _ -> new ArrayList<>()).add(identity);
  }

  private static Identity entity(List<String> words) {
    List<ProtobufMessage> mfaSecrets =
        marked(words, "mfa:").stream()
            .map(secret -> secret.split(":", 2))
            .map(secret -> pair(secret[0], secret[1]))
            .toList();
    return Identity.entity(
        ProtobufMessage.empty()
            .withMessages(1, aliases(words))
            .withTexts(2, List.of(words.get(1)))
            .withTexts(3, List.of(words.get(2)))
            .withMessages(4, metadata(marked(words, "#")))
            .withTexts(7, marked(words, "<"))
            .withTexts(8, marked(words, "+"))
            .withMessages(10, mfaSecrets)
            .withFlag(11, words.contains("disabled")));
  }

  private static Identity group(List<String> words) {
    return Identity.group(
        ProtobufMessage.empty()
            .withTexts(1, List.of(words.get(1)))
            .withTexts(2, List.of(words.get(2)))
            .withTexts(3, marked(words, "+"))
            .withTexts(4, marked(words, "^"))
            .withTexts(5, marked(words, "@"))
            .withMessages(6, metadata(marked(words, "#")))
            .withMessages(11, aliases(words))
            .withTexts(12, List.of(aliases(words).isEmpty() ? "internal" : "external")));
  }

  private static List<ProtobufMessage> aliases(List<String> words) {
    return words.stream()
        .filter(word -> word.contains("="))
        .map(word -> word.contains("/") ? word : word.replace("=", "=approle/"))
        .map(word -> List.of(word.split("[=/#]")))
        .map(alias ->
            ProtobufMessage.empty()
                .withTexts(1, List.of(alias.get(0)))
                .withTexts(2, List.of(words.get(1)))
                .withTexts(4, List.of(alias.get(1)))
                .withTexts(7, List.of(alias.get(2)))
                .withMessages(12, metadata(alias.subList(3, alias.size())))
                .withFlag(13, words.contains("local")))
        .toList();
  }

  private static List<ProtobufMessage> metadata(List<String> values) {
    return values.stream().map(value -> pair("note", value)).toList();
  }

  private static ProtobufMessage pair(String key, String value) {
    return ProtobufMessage.empty().withTexts(1, List.of(key)).withTexts(2, List.of(value));
  }

  private static Optional<String> option(List<String> words, String mark) {
    return marked(words, mark).stream().findFirst();
  }

  /** Returns the rest of each word that begins with a mark. */
  static List<String> marked(List<String> words, String mark) {
    return words.stream()
        .filter(word -> word.startsWith(mark))
        .map(word -> word.substring(mark.length()))
        .toList();
  }
}
