package vaultsnapshot.recovery.snapshot.items;

import com.google.gson.JsonObject;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.commons.compress.compressors.snappy.FramedSnappyCompressorInputStream;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.storage.EntryReader;
import vaultsnapshot.recovery.snapshot.storage.ProtobufMessage;
import vaultsnapshot.recovery.snapshot.storage.StoredJson;

/**
 * An entity, a group, or an alias that is stored apart from its entity. The numbers of the fields
 * are those of Vault's {@code helper/identity/types.proto}. Times and an alias's metadata are left
 * out, because logins change them.
 *
 * @param members the IDs of a group's entities. Logins set those of external groups, so they have
 *     none
 * @param parents the IDs of the groups that contain a group
 * @param mfaSecrets in hexadecimal, by their methods
 */
public record Identity(
    Kind kind,
    String id,
    String name,
    List<String> policies,
    boolean disabled,
    Map<String, String> metadata,
    List<Alias> aliases,
    List<String> members,
    List<String> parents,
    Map<String, String> mfaSecrets) {
  private static final Pattern GENERATED_NAME = Pattern.compile("entity_[0-9a-f]{8}([.-].*)?");

  public enum Kind {
    ENTITY,
    INTERNAL_GROUP,
    EXTERNAL_GROUP,
    /** The alias of a local login method. */
    LOCAL_ALIAS
  }

  /**
   * A name at a login method. Show it only through {@link RecordNames#describeAlias}: it can be a
   * role ID.
   *
   * @param owner the ID of its entity or group
   */
  public record Alias(
      String id, String owner, String accessor, String name, Map<String, String> customMetadata) {
    private Alias(ProtobufMessage alias) {
      this(alias.text(1), alias.text(2), alias.text(4), alias.text(7), map(alias.messages(12)));
    }

    /** Returns what identifies it also after it was created again. */
    public String login() {
      return accessor + "/" + name;
    }

    @Override
    public String toString() {
      return accessor;
    }
  }

  /** Reads a record, which many of them share. */
  static List<Identity> read(byte[] content) throws IOException {
    List<Identity> all = new ArrayList<>();
    for (ProtobufMessage item : ProtobufMessage.parse(decompress(content)).messages(2)) {
      ProtobufMessage wrapper = item.message(2);
      if (wrapper.text(1).endsWith(".Group")) {
        all.add(group(wrapper.message(2)));
      } else if (wrapper.text(1).endsWith(".LocalAliases")) {
        wrapper.message(2).messages(1).forEach(alias -> all.add(localAlias(new Alias(alias))));
      } else if (wrapper.text(1).endsWith(".Entity")) {
        all.add(entity(wrapper.message(2)));
      } else {
        throw new IOException("Unknown type of identity");
      }
    }
    return all;
  }

  /** Reads all identities of a namespace by their IDs. */
  public static Map<String, Identity> readAll(OpenSnapshot snapshot, String identityFolder)
      throws IOException {
    Map<String, Identity> all = new LinkedHashMap<>();
    try (EntryReader reader = new EntryReader(snapshot.archive().open())) {
      while (reader.next(identityFolder + "packer/")) {
        byte[] content = snapshot.keyring().decrypt(reader.key(), reader.value());
        try {
          read(content).forEach(identity -> all.put(identity.id(), identity));
        } catch (IOException | RuntimeException otherForm) {
          throw StoredJson.unknownForm(reader.key());
        }
      }
    }
    return all;
  }

  /** Returns its path below {@code identity/}. */
  public String path() {
    return switch (kind) {
      case ENTITY -> "entity/name/" + name;
      case INTERNAL_GROUP, EXTERNAL_GROUP -> "group/name/" + name;
      case LOCAL_ALIAS -> "entity-alias/id/" + id;
    };
  }

  /** Returns whether a login gives an entity such a name. */
  public static boolean isGenerated(String name) {
    return GENERATED_NAME.matcher(name).matches();
  }

  /** Returns it as {@code diff} compares it. */
  ItemPart toPart(RecordName source) {
    JsonObject fields =
        Json.of(
            "name",
            name,
            "type",
            kind == Kind.EXTERNAL_GROUP
                ? "external"
                : kind == Kind.INTERNAL_GROUP ? "internal" : "",
            "policies",
            policies,
            "disabled",
            disabled,
            "members",
            members,
            "parent_groups",
            parents,
            "aliases",
            aliases.stream().map(Alias::login).toList(),
            "canonical_id",
            kind == Kind.LOCAL_ALIAS ? aliases.getFirst().owner() : "",
            "metadata",
            pairs(Stream.of(metadata)),
            "custom_metadata",
            pairs(aliases.stream().map(Alias::customMetadata)),
            "mfa_secrets",
            pairs(Stream.of(mfaSecrets)));
    ItemPart part = new ItemPart(source, source.type(), id, source.enginePath() + path(), fields);
    part.isAutomatic =
        kind == Kind.LOCAL_ALIAS
            || (kind == Kind.ENTITY
                && isGenerated(name)
                && policies.isEmpty()
                && metadata.isEmpty());
    return part;
  }

  private static byte[] decompress(byte[] content) throws IOException {
    if (content.length == 0 || content[0] != 'S') {
      return content;
    }
    try (InputStream in =
        new FramedSnappyCompressorInputStream(
            new ByteArrayInputStream(content, 1, content.length - 1))) {
      return in.readAllBytes();
    }
  }

  private static Identity entity(ProtobufMessage entity) {
    Map<String, String> mfaSecrets = new TreeMap<>();
    entity
        .messages(10)
        .forEach(pair -> mfaSecrets.put(pair.text(1), HexFormat.of().formatHex(pair.bytes(2))));
    return new Identity(
        Kind.ENTITY,
        entity.text(2),
        entity.text(3),
        entity.texts(8),
        entity.number(11) != 0,
        map(entity.messages(4)),
        entity.messages(1).stream().map(Alias::new).toList(),
        List.of(),
        List.of(),
        mfaSecrets);
  }

  private static Identity group(ProtobufMessage group) {
    boolean external = group.text(12).equals("external");
    return new Identity(
        external ? Kind.EXTERNAL_GROUP : Kind.INTERNAL_GROUP,
        group.text(1),
        group.text(2),
        group.texts(3),
        false,
        map(group.messages(6)),
        group.messages(11).stream().map(Alias::new).toList(),
        external ? List.of() : group.texts(5),
        group.texts(4),
        Map.of());
  }

  private static Identity localAlias(Alias alias) {
    return new Identity(
        Kind.LOCAL_ALIAS,
        alias.id(),
        "",
        List.of(),
        false,
        Map.of(),
        List.of(alias),
        List.of(),
        List.of(),
        Map.of());
  }

  private static Map<String, String> map(List<ProtobufMessage> pairs) {
    Map<String, String> map = new TreeMap<>();
    pairs.forEach(pair -> map.put(pair.text(1), pair.text(2)));
    return map;
  }

  private static List<String> pairs(Stream<Map<String, String>> maps) {
    return maps.flatMap(map -> map.entrySet().stream()).map(Object::toString).sorted().toList();
  }

  /** Leaves out the cluster's data. */
  @Override
  public String toString() {
    return path();
  }
}
