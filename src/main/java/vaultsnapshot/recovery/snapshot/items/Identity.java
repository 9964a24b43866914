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

/**
 * An entity, a group, or an alias that is stored apart from its entity. The numbers of the fields
 * are those of Vault's {@code helper/identity/types.proto}. A changed copy keeps all other fields
 * as they are stored.
 */
public final class Identity {
  /** The name of a change in which aliases were deleted and created again. */
  public static final String ALIAS_IDS = "alias_ids";

  private static final Pattern GENERATED_NAME = Pattern.compile("entity_[0-9a-f]{8}([.-].*)?");

  private final Kind kind;
  private final ProtobufMessage stored;

  public enum Kind {
    ENTITY,
    INTERNAL_GROUP,
    EXTERNAL_GROUP,
    /** The alias of a local auth method. */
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
    boolean isExternal = stored.text(12).equals("external");
    return new Identity(isExternal ? Kind.EXTERNAL_GROUP : Kind.INTERNAL_GROUP, stored);
  }

  /** Reads an entity or group as the API shows it. That has no MFA secrets. */
  public static Identity fromApi(JsonObject shown) {
    List<ProtobufMessage> metadata = pairs(Json.objectOrEmpty(shown, "metadata"));
    List<String> policies = Json.texts(shown, "policies");
    if (!shown.has("type")) {
      return entity(
              texts(shown, Map.of("id", 2, "name", 3))
                  .withMessages(4, metadata)
                  .withTexts(8, policies)
                  .withFlag(11, Json.flag(shown, "disabled").orElse(false)))
          .withAliases(Json.objects(shown, "aliases").stream().map(Alias::fromApi));
    }
    return group(
            texts(shown, Map.of("id", 1, "name", 2, "type", 12))
                .withTexts(3, policies)
                .withMessages(6, metadata))
        .withParents(Json.texts(shown, "parent_group_ids"))
        .withMembers(Json.texts(shown, "member_entity_ids"))
        .withAliases(
            Json.object(shown, "alias")
                .filter(alias -> !alias.isEmpty())
                .map(Alias::fromApi)
                .stream());
  }

  /**
   * @param numbers those of the message's fields, by their names in the API
   */
  static ProtobufMessage texts(JsonObject shown, Map<String, Integer> numbers) {
    ProtobufMessage message = ProtobufMessage.empty();
    for (Map.Entry<String, Integer> field : numbers.entrySet()) {
      message =
          message.withTexts(field.getValue(), Json.text(shown, field.getKey()).stream().toList());
    }
    return message;
  }

  static List<ProtobufMessage> pairs(JsonObject map) {
    return map.keySet().stream()
        .map(key -> texts(map, Map.of(key, 2)).withTexts(1, List.of(key)))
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

  public String id() {
    return stored.text(isEntity() ? 2 : 1);
  }

  public String name() {
    return kind == Kind.LOCAL_ALIAS ? "" : stored.text(isEntity() ? 3 : 2);
  }

  public List<String> policies() {
    return kind == Kind.LOCAL_ALIAS ? List.of() : stored.texts(isEntity() ? 8 : 3);
  }

  public boolean isDisabled() {
    return isEntity() && stored.number(11) != 0;
  }

  public JsonObject metadata() {
    return map(kind == Kind.LOCAL_ALIAS ? List.of() : stored.messages(isEntity() ? 4 : 6));
  }

  public List<Alias> aliases() {
    if (kind == Kind.LOCAL_ALIAS) {
      return List.of(new Alias(stored));
    }
    return stored.messages(isEntity() ? 1 : 11).stream().map(Alias::new).toList();
  }

  /** Returns the IDs of an internal group's entities. Logins set those of external groups. */
  public List<String> members() {
    return kind == Kind.INTERNAL_GROUP ? storedMembers() : List.of();
  }

  List<String> storedMembers() {
    return isGroup() ? stored.texts(5) : List.of();
  }

  /** Returns the IDs of the groups that contain a group. */
  public List<String> parents() {
    return isGroup() ? stored.texts(4) : List.of();
  }

  /** Returns the IDs of the MFA methods for which an entity has a secret. */
  public Set<String> mfaMethods() {
    return mfaSecrets().keySet();
  }

  private Map<String, ProtobufMessage> mfaSecrets() {
    Map<String, ProtobufMessage> secrets = new TreeMap<>();
    if (isEntity()) {
      stored.messages(10).forEach(pair -> secrets.put(pair.text(1), pair));
    }
    return secrets;
  }

  /** Returns its path below {@code identity/}. */
  public String path() {
    return switch (kind) {
      case ENTITY -> "entity/name/" + name();
      case INTERNAL_GROUP, EXTERNAL_GROUP -> "group/name/" + name();
      case LOCAL_ALIAS -> aliases().getFirst().path();
    };
  }

  /** Returns its {@link #path}, and those of its local aliases. */
  public Stream<String> itemPaths() {
    return Stream.concat(
        Stream.of(path()), aliases().stream().filter(Alias::isLocal).map(Alias::path));
  }

  /** Returns its path below {@code identity/} by its ID. */
  public String idPath() {
    return (isEntity() ? "entity/id/" : "group/id/") + id();
  }

  /** Returns its name as the server tells names apart. */
  public String nameKey() {
    return path().toLowerCase(Locale.ROOT);
  }

  /** Returns its aliases as the server tells aliases apart. */
  public List<String> loginKeys() {
    return aliases().stream().map(this::loginKey).toList();
  }

  /** Returns all that its aliases may not share with others: their logins and their IDs. */
  List<String> aliasKeys() {
    return Stream.concat(loginKeys().stream(), aliases().stream().map(Alias::id)).toList();
  }

  /** Returns what no other alias may have. */
  public String loginKey(Alias alias) {
    return (isEntity() ? "entity " : "group ") + alias.login().toLowerCase(Locale.ROOT);
  }

  /** Returns whether a login gives an entity such a name. */
  public static boolean isGenerated(String name) {
    return GENERATED_NAME.matcher(name).matches();
  }

  /** Returns whether it is an entity that a login has created, and that nobody has set up. */
  public boolean isFromLogin() {
    return isEntity() && isGenerated(name()) && policies().isEmpty() && metadata().isEmpty();
  }

  private Identity with(ProtobufMessage changed) {
    return new Identity(kind, changed);
  }

  private Identity withAliases(Stream<Alias> aliases) {
    return with(stored.withMessages(isEntity() ? 1 : 11, aliases.map(Alias::stored).toList()));
  }

  /** Returns it with this alias. An entity can have only one at each auth method. */
  public Identity withAlias(Alias alias) {
    Stream<Alias> others =
        aliases().stream().filter(other -> !other.accessor().equals(alias.accessor()));
    return withAliases(Stream.concat(others, Stream.of(alias)));
  }

  /**
   * Returns it with other IDs for itself, its members and its parents, also after {@link #forApi}.
   */
  public Identity withIds(UnaryOperator<String> ids) {
    List<String> own = List.of(ids.apply(id()));
    return with(stored.withTexts(isEntity() ? 2 : 1, own))
        .withMembers(storedMembers().stream().map(ids).toList())
        .withParents(parents().stream().map(ids).toList())
        .withAliases(
            aliases().stream()
                .map(alias ->
                    new Alias(
                        alias
                            .stored()
                            .withTexts(2, own)
                            .withTexts(1, List.of(alias.id().replace(id(), own.getFirst()))))));
  }

  /**
   * Returns what the API can write of it. That is no MFA secret and no ID of an alias, so the owner
   * and the login identify each alias.
   */
  public Identity forApi() {
    return withMfaSecrets(Map.of())
        .withAliases(
            aliases().stream()
                .map(alias ->
                    new Alias(alias.stored().withTexts(1, List.of(id() + " " + alias.login())))));
  }

  public Identity withoutAlias(String id) {
    return withAliases(aliases().stream().filter(alias -> !alias.id().equals(id)));
  }

  /** Returns it without aliases, members and parents. */
  public Identity withoutLinks() {
    return withAliases(Stream.of()).withMembers(List.of()).withParents(List.of());
  }

  /** Returns its {@link #fields} that name nothing else, and aren't credentials. */
  public JsonObject settings() {
    return Json.of(
        "name", name(), "disabled", isDisabled(), "policies", policies(), "metadata", metadata());
  }

  /**
   * Returns it with other {@link #settings}.
   *
   * @param source has each setting that differs, except for the policies
   */
  public Identity withSettings(JsonObject settings, Identity source) {
    Map<String, Integer> numbers =
        isEntity()
            ? Map.of("name", 3, "metadata", 4, "disabled", 11)
            : Map.of("name", 2, "metadata", 6);
    ProtobufMessage changed =
        stored.withTexts(isEntity() ? 8 : 3, Json.texts(settings, "policies"));
    JsonObject own = settings();
    for (Map.Entry<String, Integer> field : numbers.entrySet()) {
      if (!own.get(field.getKey()).equals(settings.get(field.getKey()))) {
        changed = changed.withFieldOf(source.stored, field.getValue());
      }
    }
    return with(changed);
  }

  /** Returns the IDs of the entities that were merged into this one. */
  public List<String> mergedIds() {
    return isEntity() ? stored.texts(7) : List.of();
  }

  public Identity withMergedIds(Collection<String> ids) {
    return isEntity() ? with(stored.withTexts(7, ids)) : this;
  }

  public Identity withMembers(Collection<String> ids) {
    return isGroup() ? with(stored.withTexts(5, ids)) : this;
  }

  public Identity withParents(Collection<String> ids) {
    return isGroup() ? with(stored.withTexts(4, ids)) : this;
  }

  /** Returns whether a later state lacks one of its MFA secrets. */
  public boolean hasLostMfaSecretsIn(Identity later) {
    Map<String, ProtobufMessage> others = later.mfaSecrets();
    return mfaSecrets().entrySet().stream()
        .anyMatch(secret ->
            !Arrays.equals(
                secret.getValue().bytes(2),
                others.getOrDefault(secret.getKey(), ProtobufMessage.empty()).bytes(2)));
  }

  /** Returns it with the secret that another entity has, for each of these MFA methods. */
  public Identity withMfaSecrets(Map<String, Identity> sources) {
    List<ProtobufMessage> secrets = new ArrayList<>();
    sources.forEach(
        (method, entity) -> secrets.add(Objects.requireNonNull(entity.mfaSecrets().get(method))));
    return isEntity() ? with(stored.withMessages(10, secrets)) : this;
  }

  /** Returns what a kind of bucket stores of it. */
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
              : Optional.of(ProtobufMessage.empty().withMessages(1, local));
      case GROUPS -> Optional.empty();
    };
  }

  /** Returns what is compared. Times and an alias's metadata are left out: logins change them. */
  public JsonObject fields() {
    JsonObject customMetadata = new JsonObject();
    aliases().stream()
        .filter(alias -> !alias.customMetadata().isEmpty())
        .forEach(alias -> customMetadata.add(alias.accessor(), alias.customMetadata()));
    JsonObject secrets = new JsonObject();
    mfaSecrets().forEach((method, pair) -> secrets.addProperty(method, Sha256.hex(pair.bytes(2))));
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
        aliases().stream().map(Alias::login).sorted().toList(),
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

  /** Returns a group's type as the API calls it. */
  public String type() {
    return switch (kind) {
      case INTERNAL_GROUP -> "internal";
      case EXTERNAL_GROUP -> "external";
      case ENTITY, LOCAL_ALIAS -> "";
    };
  }

  /** Returns whether two states have the same aliases, but under other IDs. */
  public static boolean hasOtherAliasIds(ItemPart one, ItemPart other) {
    return one.fields().get("aliases").equals(other.fields().get("aliases"))
        && !one.fields().get(ALIAS_IDS).equals(other.fields().get(ALIAS_IDS));
  }

  /** Compares it as {@code diff} does. The fields say how to get back to this state. */
  public ItemComparison compareWithLater(Identity later) {
    return ItemComparison.backward(asItem(), later.asItem());
  }

  public ItemPart asItem() {
    return toPart(new RecordName(ItemTable.IDENTITIES, "", "", "", ""));
  }

  ItemPart toPart(RecordName source) {
    ItemPart part =
        new ItemPart(source, source.type(), id(), source.mountPath() + path(), fields());
    part.isAutomatic = kind == Kind.LOCAL_ALIAS || isFromLogin();
    return part;
  }

  static JsonObject map(List<ProtobufMessage> pairs) {
    Map<String, String> sorted = new TreeMap<>();
    pairs.forEach(pair -> sorted.put(pair.text(1), pair.text(2)));
    JsonObject map = new JsonObject();
    sorted.forEach(map::addProperty);
    return map;
  }
}
