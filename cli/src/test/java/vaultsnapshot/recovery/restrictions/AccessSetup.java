package vaultsnapshot.recovery.restrictions;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.merge.ItemRef;
import vaultsnapshot.recovery.merge.MountState;
import vaultsnapshot.recovery.merge.WantedWrite;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.items.Identity;
import vaultsnapshot.recovery.snapshot.items.IdentityBucket;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.snapshot.storage.ProtobufMessage;
import vaultsnapshot.recovery.snapshot.storage.Protos.MfaEnforcementField;
import vaultsnapshot.support.snapshots.CraftedSnapshot;
import vaultsnapshot.support.snapshots.OpenableSnapshots;

/**
 * A cluster's access items, which a table test describes in one cell. Semicolons separate the
 * items, and each has a kind, a unique name and further words:
 *
 * <ul>
 *   <li>{@code policy NAME +GRANTED_PATH -DENIED_PATH}, or the word {@code damaged}
 *   <li>{@code user}, {@code role} or {@code mapping NAME POLICY}, of userpass, JWT or LDAP
 *   <li>{@code entity} or {@code group NAME POLICY in:GROUP as:METHOD/ALIAS}, and the words {@code
 *       disabled}, or {@code copy} for a new ID
 *   <li>{@code mfa NAME TARGET}, for an entity, a group or a type of auth method
 * </ul>
 *
 * <p>The policies {@code hr} and {@code no-pay} always exist: one grants what the other denies.
 */
final class AccessSetup {
  private static final String COMMON = "policy hr +hr/*; policy no-pay -hr/pay";
  private static final List<String> METHODS = List.of("userpass", "jwt", "ldap");

  private final Map<String, Item> items = new LinkedHashMap<>();

  private record Item(String kind, String name, List<String> words) {
    List<String> after(String prefix) {
      return words.stream()
          .filter(word -> word.startsWith(prefix))
          .map(word -> word.substring(prefix.length()))
          .toList();
    }

    List<String> policies() {
      return words.stream().filter(word -> !word.matches(".*:.*|disabled|copy")).toList();
    }

    String id() {
      return words.contains("copy") ? name + "-copy" : name;
    }

    boolean isIdentity() {
      return kind.matches("entity|group");
    }
  }

  private AccessSetup() {}

  static AccessSetup of(String description) {
    return new AccessSetup().after(COMMON).after(description);
  }

  /** An item replaces the one with its name, and {@code delete NAME...} deletes some. */
  AccessSetup after(String changes) {
    AccessSetup changed = new AccessSetup();
    changed.items.putAll(items);
    for (String line : changes.split(";", -1)) {
      List<String> words = wordsOf(line);
      if (words.getFirst().equals("delete")) {
        words.stream().skip(1).forEach(changed.items::remove);
      } else {
        changed.items.put(
            words.get(1), new Item(words.get(0), words.get(1), words.subList(2, words.size())));
      }
    }
    return changed;
  }

  static List<String> wordsOf(String text) {
    return Stream.of(text.split(" ", -1)).filter(word -> !word.isEmpty()).toList();
  }

  static String nameOf(FullPath path) {
    return path.text().replaceFirst("/$", "").replaceFirst(".*/", "");
  }

  /** Takes the name of an item, or the type of an auth method. */
  FullPath pathOf(String name) {
    if (METHODS.contains(name)) {
      return new FullPath("auth/test-" + name + "/");
    }
    String prefix =
        switch (items.get(name).kind()) {
          case "policy" -> "sys/policies/acl/";
          case "user" -> "auth/test-userpass/users/";
          case "role" -> "auth/test-jwt/role/";
          case "mapping" -> "auth/test-ldap/groups/";
          case "mfa" -> "identity/mfa/login-enforcement/";
          default -> "identity/" + items.get(name).kind() + "/name/";
        };
    return new FullPath(prefix + name);
  }

  Set<FullPath> pathsOf(String names) {
    return wordsOf(names).stream().map(this::pathOf).collect(Collectors.toSet());
  }

  Identity identity(String name) {
    Item item = items.get(name);
    List<JsonObject> aliases =
        item.after("as:").stream()
            .map(alias -> alias.split("/", -1))
            .map(parts ->
                Json.of("id", name + parts[0], "mount_accessor", parts[0], "name", parts[1]))
            .toList();
    JsonObject fields = Json.of("id", item.id(), "name", name, "policies", item.policies());
    if (item.kind().equals("entity")) {
      fields.addProperty("disabled", item.words().contains("disabled"));
      fields.add("aliases", Json.of("all", aliases).get("all"));
      return Identity.fromApi(fields);
    }
    fields.addProperty("type", aliases.isEmpty() ? "internal" : "external");
    aliases.forEach(alias -> fields.add("alias", alias));
    return Identity.fromApi(fields)
        .withParentIds(
            item.after("in:").stream()
                .filter(items::containsKey)
                .map(parent -> items.get(parent).id())
                .toList())
        .withMemberIds(
            items.values().stream()
                .filter(
                    member -> member.kind().equals("entity") && member.after("in:").contains(name))
                .map(Item::id)
                .toList());
  }

  /** Returns a plan that recreates these items with their memberships, through the API. */
  PlannedWrites recreating(String names, AccessSetup now, SnapshotMounts mounts) {
    NamespacedMount mount = mounts.findMountOf("identity/").orElseThrow();
    MountState state =
        new MountState(mount, mounts.storagePrefixOf(mount), /* isNewAndEmpty= */ false);
    AccessSetup later = now.after("delete");
    wordsOf(names).stream()
        .filter(items::containsKey)
        .forEach(name -> later.items.put(name, items.get(name)));

    List<WantedWrite.EntityOrGroup> writes = new ArrayList<>();
    for (Item item : later.items.values().stream().filter(Item::isIdentity).toList()) {
      Identity wanted = later.identity(item.name());
      Optional<Identity> current =
          Optional.of(item.name()).filter(now.items::containsKey).map(now::identity);
      if (current.filter(each -> each.comparedFields().equals(wanted.comparedFields())).isEmpty()) {
        ItemRef ref = ItemRef.of(item.id(), later.pathOf(item.name()));
        writes.add(
            new WantedWrite.EntityOrGroup(
                ref, state, current, Optional.of(wanted), /* revertsMfaSecrets= */ false));
      }
    }
    return new PlannedWrites(
        pathsOf(names), pathsOf(names), Set.of(), writes, /* keepsId= */ _ -> false);
  }

  SnapshotMounts snapshot() throws IOException {
    UnsealedSnapshot base = OpenableSnapshots.openBao();
    SnapshotMounts mounts = new SnapshotMounts(base);
    String identityPrefix = mounts.storagePrefixOf(mounts.findMountOf("identity/").orElseThrow());
    CraftedSnapshot crafted = new CraftedSnapshot(base).without(identityPrefix + "packer/");
    for (String type : METHODS) {
      crafted.with(
          "core/auth/" + type,
          Json.of(
              "table",
              "auth",
              "path",
              "test-" + type + "/",
              "type",
              type,
              "uuid",
              type,
              "accessor",
              type));
    }

    Map<String, byte[]> messages = new HashMap<>();
    for (Item item : items.values()) {
      JsonObject login = Json.of("token_policies", item.policies());
      switch (item.kind()) {
        case "policy" -> addPolicy(crafted, item);
        case "user" -> crafted.with("auth/userpass/user/" + item.name(), login);
        case "role" -> crafted.with("auth/jwt/role/" + item.name(), login);
        case "mapping" ->
            crafted.with("auth/ldap/group/" + item.name(), Json.of("Policies", item.policies()));
        case "mfa" -> messages.put("sys/login-mfa/enforcement/" + item.name(), enforcement(item));
        default -> addToBucket(identity(item.name()), identityPrefix, messages);
      }
    }
    messages.forEach(
        (key, message) -> crafted.withPlain(key, base.keyring().encrypt(key, message)));
    return new SnapshotMounts(crafted.open());
  }

  private static void addPolicy(CraftedSnapshot crafted, Item policy) {
    String key = "sys/policy/" + policy.name();
    if (policy.words().contains("damaged")) {
      crafted.withPlain(key, new byte[64]);
      return;
    }
    String rules =
        policy.words().stream()
            .map(word ->
                "path \"%s\" { capabilities = [\"%s\"] }"
                    .formatted(word.substring(1), word.startsWith("+") ? "read" : "deny"))
            .collect(Collectors.joining("\n"));
    crafted.with(key, Json.of("Raw", rules));
  }

  private static byte[] enforcement(Item item) {
    // IDs are unique, so each list can have all targets.
    return ProtobufMessage.empty()
        .withTexts(MfaEnforcementField.NAME, List.of(item.name()))
        .withTexts(MfaEnforcementField.AUTH_METHOD_ACCESSORS, item.words())
        .withTexts(MfaEnforcementField.IDENTITY_GROUP_IDS, item.words())
        .withTexts(MfaEnforcementField.IDENTITY_ENTITY_IDS, item.words())
        .toBytes();
  }

  private static void addToBucket(Identity identity, String prefix, Map<String, byte[]> buckets)
      throws IOException {
    IdentityBucket.Kind kind =
        identity.isEntity() ? IdentityBucket.Kind.ENTITIES : IdentityBucket.Kind.GROUPS;
    String key = kind.relativeKeyFor(identity.id());
    IdentityBucket bucket =
        IdentityBucket.read(key, buckets.getOrDefault(prefix + key, new byte[0]));
    bucket.putOrRemove(kind, identity.id(), identity.messageForBucket(kind));
    buckets.put(prefix + key, bucket.toBytes(key));
  }
}
