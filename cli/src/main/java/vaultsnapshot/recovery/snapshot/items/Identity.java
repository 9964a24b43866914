package vaultsnapshot.recovery.snapshot.items;

import com.google.gson.JsonObject;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import vaultsnapshot.core.archive.Sha256;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.storage.ProtobufMessage;
import vaultsnapshot.recovery.snapshot.storage.Protos.AliasField;
import vaultsnapshot.recovery.snapshot.storage.Protos.EntityField;
import vaultsnapshot.recovery.snapshot.storage.Protos.GroupField;
import vaultsnapshot.recovery.snapshot.storage.Protos.LocalAliasesField;
import vaultsnapshot.recovery.snapshot.storage.Protos.MapEntryField;

/**
 * An entity, a group or a local alias in Vault's identity store. Instances are immutable. A
 * modified copy keeps all other stored protobuf fields, including those that this class doesn't
 * know.
 */
public final class Identity {
  /** The pseudo-field that is reported as changed when aliases were deleted and recreated. */
  public static final String ALIAS_IDS = "alias_ids";

  private static final Pattern GENERATED_NAME = Pattern.compile("entity_[0-9a-f]{8}([.-].*)?");

  private final Kind kind;
  private final ProtobufMessage stored;

  public enum Kind {
    ENTITY,
    INTERNAL_GROUP,
    EXTERNAL_GROUP,
    /**
     * An alias of a local (unreplicated) auth method, which is stored separately from its entity.
     */
    LOCAL_ALIAS
  }

  private Identity(Kind kind, ProtobufMessage stored) {
    this.kind = kind;
    this.stored = stored;
  }

  public static Identity entity(ProtobufMessage stored) {
    return new Identity(Kind.ENTITY, stored);
  }

  public static Identity group(ProtobufMessage stored) {
    boolean isExternal = stored.text(GroupField.TYPE).equals("external");
    return new Identity(isExternal ? Kind.EXTERNAL_GROUP : Kind.INTERNAL_GROUP, stored);
  }

  /**
   * Creates an entity or group from its JSON in an API response. The result has no MFA secrets,
   * because the API doesn't return them.
   */
  public static Identity fromApi(JsonObject shown) {
    List<ProtobufMessage> metadata = toMapEntries(Json.objectOrEmpty(shown, "metadata"));
    List<String> policies = Json.texts(shown, "policies");
    if (!shown.has("type")) {
      return entity(
              messageFromStrings(shown, Map.of("id", EntityField.ID, "name", EntityField.NAME))
                  .withMessages(EntityField.METADATA, metadata)
                  .withTexts(EntityField.POLICIES, policies)
                  .withFlag(EntityField.DISABLED, Json.flag(shown, "disabled").orElse(false)))
          .withAliases(Json.objects(shown, "aliases").stream().map(Alias::fromApi));
    }
    return group(
            messageFromStrings(
                    shown,
                    Map.of("id", GroupField.ID, "name", GroupField.NAME, "type", GroupField.TYPE))
                .withTexts(GroupField.POLICIES, policies)
                .withMessages(GroupField.METADATA, metadata))
        .withParents(Json.texts(shown, "parent_group_ids"))
        .withMembers(Json.texts(shown, "member_entity_ids"))
        .withAliases(
            Json.object(shown, "alias")
                .filter(alias -> !alias.isEmpty())
                .map(Alias::fromApi)
                .stream());
  }

  /**
   * Copies string fields of an API response into a new protobuf message.
   *
   * @param numbers the protobuf field number for each field name in the response
   */
  static ProtobufMessage messageFromStrings(JsonObject shown, Map<String, Integer> numbers) {
    ProtobufMessage message = ProtobufMessage.empty();
    for (Map.Entry<String, Integer> field : numbers.entrySet()) {
      message =
          message.withTexts(field.getValue(), Json.text(shown, field.getKey()).stream().toList());
    }
    return message;
  }

  static List<ProtobufMessage> toMapEntries(JsonObject map) {
    return map.keySet().stream()
        .map(key ->
            messageFromStrings(map, Map.of(key, MapEntryField.VALUE))
                .withTexts(MapEntryField.KEY, List.of(key)))
        .toList();
  }

  static Identity localAlias(ProtobufMessage stored) {
    return new Identity(Kind.LOCAL_ALIAS, stored);
  }

  public Kind kind() {
    return kind;
  }

  public boolean isEntity() {
    return kind == Kind.ENTITY;
  }

  private boolean isGroup() {
    return kind == Kind.INTERNAL_GROUP || kind == Kind.EXTERNAL_GROUP;
  }

  private int idField() {
    return switch (kind) {
      case ENTITY -> EntityField.ID;
      case INTERNAL_GROUP, EXTERNAL_GROUP -> GroupField.ID;
      case LOCAL_ALIAS -> AliasField.ID;
    };
  }

  private int policiesField() {
    return isEntity() ? EntityField.POLICIES : GroupField.POLICIES;
  }

  private int aliasesField() {
    return isEntity() ? EntityField.ALIASES : GroupField.ALIAS;
  }

  public String id() {
    return stored.text(idField());
  }

  public String name() {
    return kind == Kind.LOCAL_ALIAS
        ? ""
        : stored.text(isEntity() ? EntityField.NAME : GroupField.NAME);
  }

  public List<String> policies() {
    return kind == Kind.LOCAL_ALIAS ? List.of() : stored.texts(policiesField());
  }

  public boolean isDisabled() {
    return isEntity() && stored.number(EntityField.DISABLED) != 0;
  }

  public JsonObject metadata() {
    return mapEntriesToJson(
        kind == Kind.LOCAL_ALIAS
            ? List.of()
            : stored.messages(isEntity() ? EntityField.METADATA : GroupField.METADATA));
  }

  public List<Alias> aliases() {
    if (kind == Kind.LOCAL_ALIAS) {
      return List.of(new Alias(stored));
    }
    return stored.messages(aliasesField()).stream().map(Alias::new).toList();
  }

  /**
   * Returns the IDs of an internal group's member entities. The list is empty for an external
   * group, because logins determine its members.
   */
  public List<String> members() {
    return kind == Kind.INTERNAL_GROUP ? storedMembers() : List.of();
  }

  public List<String> storedMembers() {
    return isGroup() ? stored.texts(GroupField.MEMBER_ENTITY_IDS) : List.of();
  }

  /** Returns the IDs of this group's parent groups. */
  public List<String> parents() {
    return isGroup() ? stored.texts(GroupField.PARENT_GROUP_IDS) : List.of();
  }

  /** Returns the IDs of the MFA methods for which an entity has a secret. */
  public Set<String> mfaMethods() {
    return mfaSecrets().keySet();
  }

  private Map<String, ProtobufMessage> mfaSecrets() {
    Map<String, ProtobufMessage> secrets = new TreeMap<>();
    if (isEntity()) {
      stored
          .messages(EntityField.MFA_SECRETS)
          .forEach(pair -> secrets.put(pair.text(MapEntryField.KEY), pair));
    }
    return secrets;
  }

  /** Returns the identity's by-name API path, relative to {@code identity/}. */
  public String path() {
    return switch (kind) {
      case ENTITY -> "entity/name/" + name();
      case INTERNAL_GROUP, EXTERNAL_GROUP -> "group/name/" + name();
      case LOCAL_ALIAS -> aliases().getFirst().path();
    };
  }

  /**
   * Returns the identity's API path by name, and the API paths of its local aliases, all relative
   * to {@code identity/}.
   */
  public Stream<String> itemPaths() {
    return Stream.concat(
        Stream.of(path()), aliases().stream().filter(Alias::isLocal).map(Alias::path));
  }

  /** Returns the identity's by-ID API path, relative to {@code identity/}. */
  public String idPath() {
    return (isEntity() ? "entity/id/" : "group/id/") + id();
  }

  /**
   * Returns the identity's path in lowercase, as a map key that compares names as the server does,
   * ignoring case.
   */
  public String nameKey() {
    return path().toLowerCase(Locale.ROOT);
  }

  /**
   * Returns the {@link #loginKey} (mount accessor and name, ignoring case) of each of this
   * identity's aliases.
   */
  public List<String> loginKeys() {
    return aliases().stream().map(this::loginKey).toList();
  }

  /**
   * Returns the values that no other identity's aliases may share: each alias's ID, and its {@code
   * loginKey} (mount accessor and name).
   */
  List<String> aliasKeys() {
    return Stream.concat(loginKeys().stream(), aliases().stream().map(Alias::id)).toList();
  }

  /**
   * Returns a map key made of an alias's mount accessor and name, ignoring case as the server does.
   * No two entity aliases, and no two group aliases, may have the same key.
   */
  public String loginKey(Alias alias) {
    return (isEntity() ? "entity " : "group ") + alias.accessorAndName().toLowerCase(Locale.ROOT);
  }

  /** Returns whether a name has the form that Vault generates for an entity at its first login. */
  public static boolean hasGeneratedName(String name) {
    return GENERATED_NAME.matcher(name).matches();
  }

  /**
   * Returns whether this entity appears to have been auto-created by a login: it has a generated
   * name, and no policies or metadata.
   */
  public boolean isAutoCreatedByLogin() {
    boolean hasGeneratedName = isEntity() && hasGeneratedName(name());
    return hasGeneratedName && policies().isEmpty() && metadata().isEmpty();
  }

  private Identity with(ProtobufMessage changed) {
    return new Identity(kind, changed);
  }

  private Identity withAliases(Stream<Alias> aliases) {
    return with(stored.withMessages(aliasesField(), aliases.map(Alias::stored).toList()));
  }

  /**
   * Returns a copy with this alias, which replaces any alias of the same auth method. An entity can
   * have only one alias per auth method.
   */
  public Identity withAlias(Alias alias) {
    Stream<Alias> others =
        aliases().stream().filter(other -> !other.accessor().equals(alias.accessor()));
    return withAliases(Stream.concat(others, Stream.of(alias)));
  }

  /**
   * Returns a copy in which the function has replaced the identity's own ID and the IDs of its
   * members and parent groups. The aliases get the new owner ID, as do the placeholder alias IDs
   * that {@link #forApi} builds from it.
   */
  public Identity withIds(UnaryOperator<String> ids) {
    String newId = ids.apply(id());
    Stream<Alias> aliases =
        aliases().stream()
            .map(alias -> alias.withOwner(newId).withId(alias.id().replace(id(), newId)));
    return with(stored.withTexts(idField(), List.of(newId)))
        .withMembers(storedMembers().stream().map(ids).toList())
        .withParents(parents().stream().map(ids).toList())
        .withAliases(aliases);
  }

  /**
   * Returns a copy with only what the API can write. The API can't write MFA secrets, so they are
   * removed. Nor can it choose alias IDs, so each is replaced with a placeholder made of the
   * owner's ID, the mount accessor and the alias's name.
   */
  public Identity forApi() {
    return withMfaSecrets(Map.of())
        .withAliases(
            aliases().stream().map(alias -> alias.withId(id() + " " + alias.accessorAndName())));
  }

  public Identity withoutAlias(String id) {
    return withAliases(aliases().stream().filter(alias -> !alias.id().equals(id)));
  }

  /** Returns a copy without aliases, member entities and parent groups. */
  public Identity withoutLinks() {
    return withAliases(Stream.of()).withMembers(List.of()).withParents(List.of());
  }

  /**
   * Returns the identity's name, disabled flag, policies and metadata, but not its aliases,
   * memberships or MFA secrets.
   */
  public JsonObject settings() {
    return Json.of(
        "name", name(), "disabled", isDisabled(), "policies", policies(), "metadata", metadata());
  }

  /**
   * Returns a copy with the given name, disabled flag, policies and metadata.
   *
   * @param settings the new values, in the format of {@link #settings}
   * @param source an identity that already has the new values. Each changed field except the
   *     policies is copied from its stored protobuf message
   */
  public Identity withSettings(JsonObject settings, Identity source) {
    Map<String, Integer> numbers =
        isEntity()
            ? Map.of(
                "name",
                EntityField.NAME,
                "metadata",
                EntityField.METADATA,
                "disabled",
                EntityField.DISABLED)
            : Map.of("name", GroupField.NAME, "metadata", GroupField.METADATA);
    ProtobufMessage changed = stored.withTexts(policiesField(), Json.texts(settings, "policies"));
    JsonObject own = settings();
    for (Map.Entry<String, Integer> field : numbers.entrySet()) {
      boolean differs = !own.get(field.getKey()).equals(settings.get(field.getKey()));
      if (differs) {
        changed = changed.withFieldOf(source.stored, field.getValue());
      }
    }
    return with(changed);
  }

  /** Returns the IDs of the entities that were merged into this one. */
  public List<String> mergedIds() {
    return isEntity() ? stored.texts(EntityField.MERGED_ENTITY_IDS) : List.of();
  }

  public Identity withMergedIds(Collection<String> ids) {
    return isEntity() ? with(stored.withTexts(EntityField.MERGED_ENTITY_IDS, ids)) : this;
  }

  public Identity withMembers(Collection<String> ids) {
    return isGroup() ? with(stored.withTexts(GroupField.MEMBER_ENTITY_IDS, ids)) : this;
  }

  public Identity withParents(Collection<String> ids) {
    return isGroup() ? with(stored.withTexts(GroupField.PARENT_GROUP_IDS, ids)) : this;
  }

  /** Returns whether one of this entity's MFA secrets is missing or different in a later state. */
  public boolean hasMfaSecretsMissingFrom(Identity later) {
    Map<String, ProtobufMessage> laterSecrets = later.mfaSecrets();
    for (Map.Entry<String, ProtobufMessage> secret : mfaSecrets().entrySet()) {
      byte[] ownValue = secret.getValue().bytes(MapEntryField.VALUE);
      byte[] laterValue =
          laterSecrets
              .getOrDefault(secret.getKey(), ProtobufMessage.empty())
              .bytes(MapEntryField.VALUE);
      if (!Arrays.equals(ownValue, laterValue)) {
        return true;
      }
    }
    return false;
  }

  /**
   * Returns a copy of this entity that has exactly the given MFA secrets.
   *
   * @param sources for each MFA method's ID, the entity from which that method's secret is copied
   */
  public Identity withMfaSecrets(Map<String, Identity> sources) {
    List<ProtobufMessage> secrets = new ArrayList<>();
    sources.forEach(
        (method, entity) -> secrets.add(Objects.requireNonNull(entity.mfaSecrets().get(method))));
    return isEntity() ? with(stored.withMessages(EntityField.MFA_SECRETS, secrets)) : this;
  }

  /**
   * Returns the protobuf message that this kind of identity storage bucket holds for this identity,
   * if any. An entity is split in two, because its local aliases are stored in a separate bucket.
   */
  public Optional<ProtobufMessage> storedIn(IdentityBucket.Kind bucket) {
    if (isGroup()) {
      return bucket == IdentityBucket.Kind.GROUPS ? Optional.of(stored) : Optional.empty();
    }
    List<ProtobufMessage> local =
        aliases().stream().filter(Alias::isLocal).map(Alias::stored).toList();
    return switch (bucket) {
      case ENTITIES ->
          Optional.of(withAliases(aliases().stream().filter(alias -> !alias.isLocal())).stored);
      case LOCAL_ALIASES ->
          local.isEmpty()
              ? Optional.empty()
              : Optional.of(ProtobufMessage.empty().withMessages(LocalAliasesField.ALIASES, local));
      case GROUPS -> Optional.empty();
    };
  }

  /**
   * Returns the fields by which two states of an identity are compared. Timestamps and the aliases'
   * {@code metadata} are left out, because logins change them.
   */
  public JsonObject fields() {
    JsonObject customMetadata = new JsonObject();
    aliases().stream()
        .filter(alias -> !alias.customMetadata().isEmpty())
        .forEach(alias -> customMetadata.add(alias.accessor(), alias.customMetadata()));
    JsonObject secrets = new JsonObject();
    mfaSecrets()
        .forEach((method, pair) ->
            secrets.addProperty(method, Sha256.hex(pair.bytes(MapEntryField.VALUE))));
    return Json.of(
        "name",
        name(),
        "type",
        type(),
        "policies",
        policies(),
        "disabled",
        isDisabled(),
        "members",
        members(),
        "parent_groups",
        parents(),
        "aliases",
        aliases().stream().map(Alias::accessorAndName).sorted().toList(),
        ALIAS_IDS,
        aliases().stream().map(Alias::id).sorted().toList(),
        "canonical_id",
        kind == Kind.LOCAL_ALIAS ? aliases().getFirst().owner() : "",
        "metadata",
        metadata(),
        "custom_metadata",
        customMetadata,
        "mfa_secrets",
        secrets);
  }

  /** Returns "internal" or "external" for a group, as in the API, and an empty string otherwise. */
  public String type() {
    return switch (kind) {
      case INTERNAL_GROUP -> "internal";
      case EXTERNAL_GROUP -> "external";
      case ENTITY, LOCAL_ALIAS -> "";
    };
  }

  /**
   * Returns whether two states of an identity have aliases with the same mount accessors and names
   * but different IDs, which means that an alias was recreated.
   */
  public static boolean hasOtherAliasIds(ItemPart one, ItemPart other) {
    boolean hasSameLogins = one.fields().get("aliases").equals(other.fields().get("aliases"));
    return hasSameLogins && !one.fields().get(ALIAS_IDS).equals(other.fields().get(ALIAS_IDS));
  }

  /**
   * Compares this identity with a later state of it, by the same rules as {@code diff}. Each field
   * change in the result leads from the later state back to this one.
   */
  public ItemComparison compareWithLater(Identity later) {
    return ItemComparison.backward(toDetachedPart(), later.toDetachedPart());
  }

  public ItemPart toDetachedPart() {
    return toPart(new ParsedStorageKey(ItemTable.IDENTITIES, "", "", "", ""));
  }

  ItemPart toPart(ParsedStorageKey parsedKey) {
    ItemPart part =
        new ItemPart(parsedKey, parsedKey.type(), id(), parsedKey.mountPath() + path(), fields());
    part.isCreatedByServer = kind == Kind.LOCAL_ALIAS || isAutoCreatedByLogin();
    return part;
  }

  static JsonObject mapEntriesToJson(List<ProtobufMessage> pairs) {
    Map<String, String> sorted = new TreeMap<>();
    pairs.forEach(pair -> sorted.put(pair.text(MapEntryField.KEY), pair.text(MapEntryField.VALUE)));
    JsonObject map = new JsonObject();
    sorted.forEach(map::addProperty);
    return map;
  }
}
