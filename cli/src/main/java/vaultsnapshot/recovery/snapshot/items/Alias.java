package vaultsnapshot.recovery.snapshot.items;

import com.google.gson.JsonObject;
import java.util.List;
import java.util.Map;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.storage.ProtobufMessage;
import vaultsnapshot.recovery.snapshot.storage.Protos.AliasField;

/** An identity alias, which maps a name in an auth method to an entity or group. */
public final class Alias {
  private final ProtobufMessage message;

  Alias(ProtobufMessage message) {
    this.message = message;
  }

  static Alias fromApi(JsonObject apiJson) {
    Map<String, Integer> textFields =
        Map.of(
            "id", AliasField.ID,
            "canonical_id", AliasField.CANONICAL_ID,
            "mount_accessor", AliasField.MOUNT_ACCESSOR,
            "name", AliasField.NAME);
    JsonObject metadata = Json.objectOrEmpty(apiJson, "custom_metadata");
    return new Alias(
        Identity.textsToProtobuf(apiJson, textFields)
            .withMessages(AliasField.CUSTOM_METADATA, Identity.toMapEntries(metadata))
            .withFlag(AliasField.LOCAL, Json.bool(apiJson, "local").orElse(false)));
  }

  ProtobufMessage message() {
    return message;
  }

  Alias withId(String id) {
    return new Alias(message.withTexts(AliasField.ID, List.of(id)));
  }

  Alias withOwnerId(String id) {
    return new Alias(message.withTexts(AliasField.CANONICAL_ID, List.of(id)));
  }

  public String id() {
    return message.text(AliasField.ID);
  }

  /** Returns the ID of the alias's entity or group. */
  public String ownerId() {
    return message.text(AliasField.CANONICAL_ID);
  }

  public String mountAccessor() {
    return message.text(AliasField.MOUNT_ACCESSOR);
  }

  /**
   * Returns the alias's name in its auth method, such as a username. Display it only through {@link
   * StorageKeyParser#describeAlias}, because it can be an AppRole role ID.
   */
  public String name() {
    return message.text(AliasField.NAME);
  }

  public JsonObject customMetadata() {
    return Identity.mapEntriesToJson(message.messages(AliasField.CUSTOM_METADATA));
  }

  /** The server stores an alias of a local (unreplicated) auth method apart from its entity. */
  public boolean isLocal() {
    return message.varint(AliasField.LOCAL) != 0;
  }

  /** Returns {@code ACCESSOR/NAME}, which, unlike the ID, stays the same in a recreated alias. */
  public String accessorAndName() {
    return mountAccessor() + "/" + name();
  }

  /** Ignores the owner, and what logins update: the timestamps and {@code metadata}. */
  public boolean hasSameFields(Alias other) {
    return id().equals(other.id())
        && accessorAndName().equals(other.accessorAndName())
        && customMetadata().equals(other.customMetadata());
  }

  /**
   * Returns the alias's API path below {@code identity/}. Only a local alias is reported under this
   * path. Any other alias counts as part of its entity or group.
   */
  public String path() {
    return "entity-alias/id/" + id();
  }
}
