package vaultsnapshot.recovery.snapshot.items;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.commons.codec.digest.DigestUtils;
import org.apache.commons.compress.compressors.snappy.FramedSnappyCompressorInputStream;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.recovery.snapshot.storage.ProtobufMessage;
import vaultsnapshot.recovery.snapshot.storage.Protos.AnyField;
import vaultsnapshot.recovery.snapshot.storage.Protos.BucketField;
import vaultsnapshot.recovery.snapshot.storage.Protos.BucketItemField;
import vaultsnapshot.recovery.snapshot.storage.Protos.LocalAliasesField;
import vaultsnapshot.recovery.snapshot.storage.StoredJson;

/**
 * One of Vault's identity storage buckets: a storage record that packs many entities, groups or
 * local aliases. It is the protobuf message {@code Bucket}, in which each {@code Item} has an ID
 * and a protobuf {@code Any}.
 */
public final class IdentityBucket {
  private static final String TYPE_URL_PREFIX = "type.googleapis.com/identity.";

  /** The bucket's protobuf {@code Item} messages, by entity or group ID. */
  private final Map<String, ProtobufMessage> items = new LinkedHashMap<>();

  private final List<Identity> identities = new ArrayList<>();

  /** The three kinds of identity storage buckets. The server spreads each kind over 256 buckets. */
  public enum Kind {
    ENTITIES("packer/buckets/", "Entity"),
    GROUPS("packer/group/buckets/", "Group"),
    LOCAL_ALIASES("packer/local-aliases/buckets/", "LocalAliases");

    private final String storagePrefix;
    private final String type;

    Kind(String storagePrefix, String type) {
      this.storagePrefix = storagePrefix;
      this.type = type;
    }

    /** Returns the storage key of this ID's bucket, relative to the identity mount. */
    public String relativeKeyFor(String id) {
      return storagePrefix + (DigestUtils.md5(id)[0] & 0xff);
    }
  }

  private IdentityBucket() {}

  /** Parses a decrypted bucket, which may be empty. The key is only for the error message. */
  public static IdentityBucket read(String key, byte[] content) throws ExplainedException {
    IdentityBucket bucket = new IdentityBucket();
    try {
      for (ProtobufMessage item :
          ProtobufMessage.parse(decompress(content)).messages(BucketField.ITEMS)) {
        bucket.items.put(item.text(BucketItemField.ID), item);
        bucket.identities.addAll(identitiesIn(item.message(BucketItemField.MESSAGE)));
      }
    } catch (IOException | RuntimeException unknownFormat) {
      throw StoredJson.unknownFormatError(key);
    }
    return bucket;
  }

  private static List<Identity> identitiesIn(ProtobufMessage anyMessage) throws IOException {
    String typeUrl = anyMessage.text(AnyField.TYPE_URL);
    String type = typeUrl.substring(typeUrl.lastIndexOf('.') + 1);
    ProtobufMessage message = anyMessage.message(AnyField.VALUE);
    return switch (type) {
      case "Entity" -> List.of(Identity.entity(message));
      case "Group" -> List.of(Identity.group(message));
      case "LocalAliases" ->
          message.messages(LocalAliasesField.ALIASES).stream().map(Identity::localAlias).toList();
      default -> throw new IOException("Unknown type of identity");
    };
  }

  /** The server marks content that is compressed with Snappy by a leading {@code S}. */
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

  /** Returns the identities that the bucket contained when it was read, without later changes. */
  List<Identity> identities() {
    return identities;
  }

  /** Adds or replaces the message for an entity or group, or removes it if none is given. */
  public void putOrRemove(Kind kind, String id, Optional<ProtobufMessage> message) {
    if (message.isEmpty()) {
      items.remove(id);
      return;
    }
    ProtobufMessage anyMessage =
        ProtobufMessage.empty()
            .withTexts(AnyField.TYPE_URL, List.of(TYPE_URL_PREFIX + kind.type))
            .withMessages(AnyField.VALUE, List.of(message.get()));
    items.put(
        id,
        ProtobufMessage.empty()
            .withTexts(BucketItemField.ID, List.of(id))
            .withMessages(BucketItemField.MESSAGE, List.of(anyMessage)));
  }

  /** Serializes the bucket uncompressed. The server compresses buckets, but reads both forms. */
  public byte[] toBytes(String relativeKey) {
    return ProtobufMessage.empty()
        .withTexts(BucketField.KEY, List.of(relativeKey))
        .withMessages(BucketField.ITEMS, items.values())
        .toBytes();
  }
}
