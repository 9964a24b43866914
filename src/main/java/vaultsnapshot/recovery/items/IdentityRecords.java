package vaultsnapshot.recovery.items;

import com.google.gson.JsonObject;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;
import org.apache.commons.compress.compressors.snappy.FramedSnappyCompressorInputStream;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.contents.ProtobufMessage;

/**
 * Reads the entities, groups and aliases that share a record. The numbers are those of Vault's
 * {@code helper/identity/types.proto}. Times and an alias's metadata are left out, because logins
 * change them.
 */
final class IdentityRecords {
  private static final Pattern GENERATED_NAME = Pattern.compile("entity_[0-9a-f]{8}([.-].*)?");

  private IdentityRecords() {}

  static List<ItemPart> read(RecordName source, byte[] content) throws IOException {
    List<ItemPart> parts = new ArrayList<>();
    for (ProtobufMessage item : ProtobufMessage.parse(decompress(content)).messages(2)) {
      ProtobufMessage wrapper = item.message(2);
      if (wrapper.text(1).endsWith(".Group")) {
        parts.add(group(source, wrapper.bytes(2)));
      } else if (wrapper.text(1).endsWith(".LocalAliases")) {
        wrapper.message(2).messages(1).forEach(alias -> parts.add(localAlias(source, alias)));
      } else if (wrapper.text(1).endsWith(".Entity")) {
        parts.add(entity(source, wrapper.bytes(2)));
      } else {
        throw new IOException("Unknown type of identity");
      }
    }
    return parts;
  }

  private static byte[] decompress(byte[] content) throws IOException {
    if (content.length == 0 || content[0] != 'S') {
      return content;
    }
    InputStream compressed = new ByteArrayInputStream(content, 1, content.length - 1);
    try (InputStream in = new FramedSnappyCompressorInputStream(compressed)) {
      return in.readAllBytes();
    }
  }

  private static ItemPart entity(RecordName source, byte[] message) {
    ProtobufMessage entity = ProtobufMessage.parse(message);
    List<ProtobufMessage> aliases = entity.messages(1);
    JsonObject fields =
        Json.of(
            "name", entity.text(3),
            "policies", texts(message, 8),
            "disabled", entity.number(11) != 0,
            "aliases", aliases.stream().map(IdentityRecords::alias).toList(),
            "metadata", map(entity.messages(4)),
            "custom_metadata",
                map(aliases.stream().flatMap(alias -> alias.messages(12).stream()).toList()),
            "mfa_secrets", map(entity.messages(10)));
    ItemPart part = part(source, entity.text(2), "entity/name/" + entity.text(3), fields);
    part.isAutomatic =
        GENERATED_NAME.matcher(entity.text(3)).matches()
            && texts(message, 8).isEmpty()
            && entity.messages(4).isEmpty();
    return part;
  }

  private static ItemPart group(RecordName source, byte[] message) {
    ProtobufMessage group = ProtobufMessage.parse(message);
    // Logins add and remove the members of external groups.
    boolean external = group.text(12).equals("external");
    JsonObject fields =
        Json.of(
            "name", group.text(2),
            "type", group.text(12),
            "policies", texts(message, 3),
            "members", external ? List.of() : texts(message, 5),
            "parent_groups", texts(message, 4),
            "aliases", group.messages(11).stream().map(IdentityRecords::alias).toList(),
            "metadata", map(group.messages(6)));
    return part(source, group.text(1), "group/name/" + group.text(2), fields);
  }

  /** The aliases of local login methods are stored apart from their entities. */
  private static ItemPart localAlias(RecordName source, ProtobufMessage alias) {
    JsonObject fields =
        Json.of(
            "aliases", List.of(alias(alias)),
            "canonical_id", alias.text(2),
            "custom_metadata", map(alias.messages(12)));
    ItemPart part = part(source, alias.text(1), "entity-alias/id/" + alias.text(1), fields);
    part.isAutomatic = true;
    return part;
  }

  /** Show it only through {@link RecordNames#describeAlias}: the name can be a role ID. */
  private static String alias(ProtobufMessage alias) {
    return alias.text(4) + "/" + alias.text(7);
  }

  /** Returns a repeated text of a message that was parsed before. */
  private static List<String> texts(byte[] message, int field) {
    List<String> texts = new ArrayList<>();
    ByteBuffer rest = ByteBuffer.wrap(message);
    while (rest.hasRemaining()) {
      long tag = readNumber(rest);
      long number = readNumber(rest);
      byte[] text = new byte[(tag & 7) == 2 ? (int) number : 0];
      rest.get(text);
      if (tag >>> 3 == field) {
        texts.add(new String(text, StandardCharsets.UTF_8));
      }
    }
    return texts;
  }

  private static long readNumber(ByteBuffer bytes) {
    byte next = bytes.get();
    return next < 0 ? (next & 0x7f) | readNumber(bytes) << 7 : next;
  }

  /** Maps are stored in a random order. */
  private static List<String> map(List<ProtobufMessage> pairs) {
    return pairs.stream()
        .map(pair -> pair.text(1) + "=" + HexFormat.of().formatHex(pair.bytes(2)))
        .sorted()
        .toList();
  }

  private static ItemPart part(RecordName source, String id, String path, JsonObject fields) {
    return new ItemPart(source, source.type(), id, source.enginePath() + path, fields);
  }
}
