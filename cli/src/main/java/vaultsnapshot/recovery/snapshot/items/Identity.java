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
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;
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
 *
 * <p>A local alias can only be read and compared. The methods that return a copy, an ID path, an
 * {@link #aliasKey} or a bucket's message are for entities and groups.
 */
public final class Identity {
  /** The pseudo-field that is reported as changed when aliases were deleted and recreated. */
  public static final String ALIAS_IDS_FIELD = "alias_ids";

  private static final Pattern GENERATED_NAME = Pattern.compile("entity_[0-9a-f]{8}([.-].*)?");

  private final Kind kind;
  private final ProtobufMessage storedMessage;
  private final AliasCase aliasCase;

  public enum Kind {
    ENTITY,
    INTERNAL_GROUP,
    EXTERNAL_GROUP,
    /** An alias of a local (unreplicated) auth method, which is stored apart from its entity. */
    LOCAL_ALIAS
  }

  private Identity(Kind kind, ProtobufMessage storedMessage) {
    this(kind, storedMessage, AliasCase.UNKNOWN);
  }

  private Identity(Kind kind, ProtobufMessage storedMessage, AliasCase aliasCase) {
    this.kind = kind;
    this.storedMessage = storedMessage;
    this.aliasCase = aliasCase;
  }

  public static Identity entity(ProtobufMessage storedMessage) {
    return new Identity(Kind.ENTITY, storedMessage);
  }

  public static Identity group(ProtobufMessage storedMessage) {
    boolean isExternal = storedMessage.text(GroupField.TYPE).equals("external");
    return new Identity(isExternal ? Kind.EXTERNAL_GROUP : Kind.INTERNAL_GROUP, storedMessage);
  }

  /** The result has no MFA secrets, because the API doesn't return them. */
  public static Identity fromApi(JsonObject apiJson) {
    List<ProtobufMessage> metadata = toMapEntries(Json.objectOrEmpty(apiJson, "metadata"));
    List<String> policies = Json.textList(apiJson, "policies");
    boolean isEntity = !apiJson.has("type");
    if (isEntity) {
      ProtobufMessage message =
          textsToProtobuf(apiJson, Map.of("id", EntityField.ID, "name", EntityField.NAME))
              .withMessages(EntityField.METADATA, metadata)
              .withTexts(EntityField.POLICIES, policies)
              .withFlag(EntityField.DISABLED, Json.bool(apiJson, "disabled").orElse(false));
      Stream<Alias> aliases = Json.objects(apiJson, "aliases").stream().map(Alias::fromApi);
      return entity(message).withAliases(aliases);
    }

    Map<String, Integer> textFields =
        Map.of("id", GroupField.ID, "name", GroupField.NAME, "type", GroupField.TYPE);
    ProtobufMessage message =
        textsToProtobuf(apiJson, textFields)
            .withTexts(GroupField.POLICIES, policies)
            .withMessages(GroupField.METADATA, metadata);
    Optional<JsonObject> alias = Json.object(apiJson, "alias").filter(json -> !json.isEmpty());
    return group(message)
        .withParentIds(Json.textList(apiJson, "parent_group_ids"))
        .withMemberIds(Json.textList(apiJson, "member_entity_ids"))
        .withAliases(alias.map(Alias::fromApi).stream());
  }

  static ProtobufMessage textsToProtobuf(JsonObject apiJson, Map<String, Integer> fieldNumbers) {
    ProtobufMessage message = ProtobufMessage.empty();
    for (Map.Entry<String, Integer> field : fieldNumbers.entrySet()) {
      message =
          message.withTexts(field.getValue(), Json.text(apiJson, field.getKey()).stream().toList());
    }
    return message;
  }

  static List<ProtobufMessage> toMapEntries(JsonObject map) {
    return map.keySet().stream()
        .map(key ->
            textsToProtobuf(map, Map.of(key, MapEntryField.VALUE))
                .withTexts(MapEntryField.KEY, List.of(key)))
        .toList();
  }

  static Identity localAlias(ProtobufMessage storedMessage) {
    return new Identity(Kind.LOCAL_ALIAS, storedMessage);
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
    return storedMessage.text(idField());
  }

  public String name() {
    return kind == Kind.LOCAL_ALIAS
        ? ""
        : storedMessage.text(isEntity() ? EntityField.NAME : GroupField.NAME);
  }

  public List<String> policies() {
    return kind == Kind.LOCAL_ALIAS ? List.of() : storedMessage.texts(policiesField());
  }

  public boolean isDisabled() {
    return isEntity() && storedMessage.varint(EntityField.DISABLED) != 0;
  }

  public JsonObject metadata() {
    return mapEntriesToJson(
        kind == Kind.LOCAL_ALIAS
            ? List.of()
            : storedMessage.messages(isEntity() ? EntityField.METADATA : GroupField.METADATA));
  }

  public List<Alias> aliases() {
    if (kind == Kind.LOCAL_ALIAS) {
      return List.of(new Alias(storedMessage));
    }
    return storedMessage.messages(aliasesField()).stream().map(Alias::new).toList();
  }

  /** Returns no entities for an external group, because logins determine its members. */
  public List<String> internalMemberIds() {
    return kind == Kind.INTERNAL_GROUP ? storedMemberIds() : List.of();
  }

  public List<String> storedMemberIds() {
    return isGroup() ? storedMessage.texts(GroupField.MEMBER_ENTITY_IDS) : List.of();
  }

  public List<String> parentIds() {
    return isGroup() ? storedMessage.texts(GroupField.PARENT_GROUP_IDS) : List.of();
  }

  public Set<String> mfaMethodIds() {
    return mfaSecrets().keySet();
  }

  private Map<String, ProtobufMessage> mfaSecrets() {
    Map<String, ProtobufMessage> secrets = new TreeMap<>();
    if (isEntity()) {
      storedMessage
          .messages(EntityField.MFA_SECRETS)
          .forEach(pair -> secrets.put(pair.text(MapEntryField.KEY), pair));
    }
    return secrets;
  }

  /** Returns the identity's by-name API path, relative to {@code identity/}. */
  public String namePath() {
    return switch (kind) {
      case ENTITY -> "entity/name/" + name();
      case INTERNAL_GROUP, EXTERNAL_GROUP -> "group/name/" + name();
      case LOCAL_ALIAS -> aliases().getFirst().path();
    };
  }

  /** Returns {@link #namePath}, and the paths of the identity's local aliases. */
  public Stream<String> itemPaths() {
    return Stream.concat(
        Stream.of(namePath()), aliases().stream().filter(Alias::isLocal).map(Alias::path));
  }

  public String idPath() {
    return (isEntity() ? "entity/id/" : "group/id/") + id();
  }

  /** Returns the path in lowercase, because the server ignores case when it compares names. */
  public String lowercasePath() {
    return namePath().toLowerCase(Locale.ROOT);
  }

  public List<String> aliasKeys() {
    return aliases().stream().map(this::aliasKey).toList();
  }

  /** Returns the values that no other identity's aliases may share. */
  List<String> aliasIdsAndKeys() {
    return Stream.concat(aliasKeys().stream(), aliases().stream().map(Alias::id)).toList();
  }

  /**
   * Returns a map key made of an alias's mount accessor and name. No two entity aliases, and no two
   * group aliases, may have the same key. It ignores case unless {@link #withAliasCase} says
   * otherwise, so compare only the keys of identities that got the same setting.
   */
  public String aliasKey(Alias alias) {
    return (isEntity() ? "entity " : "group ")
        + aliasCase.keyOf(alias.mountAccessor(), alias.name());
  }

  /** Returns the {@link #aliasKey} of the entity alias with this name. */
  public static String entityAliasKey(NamespacedMount authMethod, String name) {
    return "entity " + AliasCase.of(List.of(authMethod)).keyOf(authMethod.accessor(), name);
  }

  AliasCase aliasCase() {
    return aliasCase;
  }

  Identity withAliasCase(AliasCase other) {
    return new Identity(kind, storedMessage, other);
  }

  /** Returns whether a name has the form that Vault generates for an entity at its first login. */
  public static boolean isGeneratedName(String name) {
    return GENERATED_NAME.matcher(name).matches();
  }

  public boolean isAutoCreatedByLogin() {
    boolean hasGeneratedName = isEntity() && isGeneratedName(name());
    return hasGeneratedName && policies().isEmpty() && metadata().isEmpty();
  }

  private Identity withMessage(ProtobufMessage changed) {
    return new Identity(kind, changed, aliasCase);
  }

  private Identity withAliases(Stream<Alias> aliases) {
    return withMessage(
        storedMessage.withMessages(aliasesField(), aliases.map(Alias::message).toList()));
  }

  /** Replaces any alias of the same auth method, because an entity has only one per method. */
  public Identity withAlias(Alias alias) {
    Stream<Alias> otherAliases =
        aliases().stream().filter(other -> !other.mountAccessor().equals(alias.mountAccessor()));
    return withAliases(Stream.concat(otherAliases, Stream.of(alias)));
  }

  /**
   * Returns a copy with its own, its members' and its parent groups' IDs mapped. The aliases get
   * the new owner ID. Call {@link #withOnlyApiWritableFields} first if the alias IDs must change
   * too, because only its placeholders contain the owner's ID.
   */
  public Identity withMappedIds(UnaryOperator<String> ids) {
    String newId = ids.apply(id());
    Stream<Alias> aliases =
        aliases().stream()
            .map(alias -> alias.withOwnerId(newId).withId(alias.id().replace(id(), newId)));
    return withMessage(storedMessage.withTexts(idField(), List.of(newId)))
        .withMemberIds(storedMemberIds().stream().map(ids).toList())
        .withParentIds(parentIds().stream().map(ids).toList())
        .withAliases(aliases);
  }

  /**
   * Returns a copy with only what the API can write. The API can't write MFA secrets, so they are
   * removed. Nor can it choose alias IDs, so each is replaced with a placeholder made of the
   * owner's ID, the mount accessor and the alias's name.
   */
  public Identity withOnlyApiWritableFields() {
    return withMfaSecretsFrom(Map.of())
        .withAliases(
            aliases().stream().map(alias -> alias.withId(id() + " " + alias.accessorAndName())));
  }

  public Identity withoutAlias(String id) {
    return withAliases(aliases().stream().filter(alias -> !alias.id().equals(id)));
  }

  public Identity withoutAliasesAndMemberships() {
    return withAliases(Stream.of()).withMemberIds(List.of()).withParentIds(List.of());
  }

  public JsonObject settings() {
    return Json.of(
        "name", name(), "disabled", isDisabled(), "policies", policies(), "metadata", metadata());
  }

  /**
   * Returns a copy with other {@link #settings}. The policies come from {@code settings}. Any other
   * changed field is copied as stored from {@code source}, which must have the new value.
   */
  public Identity withSettings(JsonObject settings, Identity source) {
    Map<String, Integer> fieldNumbers =
        isEntity()
            ? Map.of(
                "name", EntityField.NAME,
                "metadata", EntityField.METADATA,
                "disabled", EntityField.DISABLED)
            : Map.of("name", GroupField.NAME, "metadata", GroupField.METADATA);
    ProtobufMessage changed =
        storedMessage.withTexts(policiesField(), Json.textList(settings, "policies"));
    JsonObject currentSettings = settings();
    for (Map.Entry<String, Integer> field : fieldNumbers.entrySet()) {
      boolean differs = !currentSettings.get(field.getKey()).equals(settings.get(field.getKey()));
      if (differs) {
        changed = changed.withFieldFrom(source.storedMessage, field.getValue());
      }
    }
    return withMessage(changed);
  }

  public List<String> mergedEntityIds() {
    return isEntity() ? storedMessage.texts(EntityField.MERGED_ENTITY_IDS) : List.of();
  }

  public Identity withMergedEntityIds(Collection<String> ids) {
    return isEntity()
        ? withMessage(storedMessage.withTexts(EntityField.MERGED_ENTITY_IDS, ids))
        : this;
  }

  public Identity withMemberIds(Collection<String> ids) {
    return isGroup()
        ? withMessage(storedMessage.withTexts(GroupField.MEMBER_ENTITY_IDS, ids))
        : this;
  }

  public Identity withParentIds(Collection<String> ids) {
    return isGroup()
        ? withMessage(storedMessage.withTexts(GroupField.PARENT_GROUP_IDS, ids))
        : this;
  }

  /** Returns whether one of this entity's MFA secrets is missing or different in a later state. */
  public boolean hasMfaSecretsNotIn(Identity later) {
    Map<String, ProtobufMessage> laterSecrets = later.mfaSecrets();
    for (Map.Entry<String, ProtobufMessage> secret : mfaSecrets().entrySet()) {
      byte[] earlierValue = secret.getValue().bytes(MapEntryField.VALUE);
      ProtobufMessage laterPair =
          laterSecrets.getOrDefault(secret.getKey(), ProtobufMessage.empty());
      if (!Arrays.equals(earlierValue, laterPair.bytes(MapEntryField.VALUE))) {
        return true;
      }
    }
    return false;
  }

  /** Replaces all MFA secrets. {@code sources} maps each method's ID to the entity to copy from. */
  public Identity withMfaSecretsFrom(Map<String, Identity> sources) {
    List<ProtobufMessage> secrets = new ArrayList<>();
    sources.forEach(
        (method, entity) -> secrets.add(Objects.requireNonNull(entity.mfaSecrets().get(method))));
    return isEntity()
        ? withMessage(storedMessage.withMessages(EntityField.MFA_SECRETS, secrets))
        : this;
  }

  /**
   * Returns the part of this identity that is stored in a kind of bucket, if any. An entity has two
   * parts, because its local aliases are stored in a separate bucket.
   */
  public Optional<ProtobufMessage> messageForBucket(IdentityBucket.Kind bucketKind) {
    if (isGroup()) {
      return bucketKind == IdentityBucket.Kind.GROUPS
          ? Optional.of(storedMessage)
          : Optional.empty();
    }
    List<ProtobufMessage> localAliases =
        aliases().stream().filter(Alias::isLocal).map(Alias::message).toList();
    return switch (bucketKind) {
      case ENTITIES ->
          Optional.of(
              withAliases(aliases().stream().filter(alias -> !alias.isLocal())).storedMessage);
      case LOCAL_ALIASES ->
          localAliases.isEmpty()
              ? Optional.empty()
              : Optional.of(
                  ProtobufMessage.empty().withMessages(LocalAliasesField.ALIASES, localAliases));
      case GROUPS -> Optional.empty();
    };
  }

  /**
   * Returns the fields by which two states of an identity are compared. Timestamps and the aliases'
   * {@code metadata} are left out, because logins change them.
   */
  public JsonObject comparedFields() {
    JsonObject customMetadata = new JsonObject();
    aliases().stream()
        .filter(alias -> !alias.customMetadata().isEmpty())
        .forEach(alias -> customMetadata.add(alias.mountAccessor(), alias.customMetadata()));
    JsonObject secrets = new JsonObject();
    mfaSecrets()
        .forEach((method, pair) ->
            secrets.addProperty(method, Sha256.hex(pair.bytes(MapEntryField.VALUE))));
    return Json.of(
        "name", name(),
        "type", type(),
        "policies", policies(),
        "disabled", isDisabled(),
        "members", internalMemberIds(),
        "parent_groups", parentIds(),
        "aliases", aliases().stream().map(Alias::accessorAndName).sorted().toList(),
        "alias_ids", aliases().stream().map(Alias::id).sorted().toList(),
        "canonical_id", kind == Kind.LOCAL_ALIAS ? aliases().getFirst().ownerId() : "",
        "metadata", metadata(),
        "custom_metadata", customMetadata,
        "mfa_secrets", secrets);
  }

  /** Returns "internal" or "external" for a group, as in the API, and an empty string otherwise. */
  public String type() {
    return switch (kind) {
      case INTERNAL_GROUP -> "internal";
      case EXTERNAL_GROUP -> "external";
      case ENTITY, LOCAL_ALIAS -> "";
    };
  }

  public static boolean hasRecreatedAliases(ItemRecord one, ItemRecord other) {
    boolean hasSameAliasNames = one.fields().get("aliases").equals(other.fields().get("aliases"));
    return hasSameAliasNames
        && !one.fields().get(ALIAS_IDS_FIELD).equals(other.fields().get(ALIAS_IDS_FIELD));
  }

  /** Returns the changes that turn the later state back into this one, by {@code diff}'s rules. */
  public ItemComparison changesNeededIn(Identity later) {
    return ItemComparison.backward(toRecordWithoutStorageKey(), later.toRecordWithoutStorageKey());
  }

  public ItemRecord toRecordWithoutStorageKey() {
    return toRecord(new ParsedStorageKey(ItemTable.IDENTITIES, "", "", "", ""));
  }

  ItemRecord toRecord(ParsedStorageKey parsedKey) {
    ItemRecord record =
        new ItemRecord(
            parsedKey,
            parsedKey.type(),
            id(),
            parsedKey.mountPath() + namePath(),
            comparedFields());
    record.isAutoCreated = kind == Kind.LOCAL_ALIAS || isAutoCreatedByLogin();
    return record;
  }

  static JsonObject mapEntriesToJson(List<ProtobufMessage> pairs) {
    Map<String, String> sorted = new TreeMap<>();
    pairs.forEach(pair -> sorted.put(pair.text(MapEntryField.KEY), pair.text(MapEntryField.VALUE)));
    JsonObject map = new JsonObject();
    sorted.forEach(map::addProperty);
    return map;
  }
}
