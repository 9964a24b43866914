package vaultsnapshot.recovery.snapshot.items;

import com.google.gson.JsonObject;
import java.util.List;
import java.util.Map;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.storage.ProtobufMessage;
import vaultsnapshot.recovery.snapshot.storage.Protos.AliasField;

/** An identity alias, which maps a name in an auth method to an entity or group. */
public final class Alias {
  private final ProtobufMessage stored;

  Alias(ProtobufMessage stored) {
    this.stored = stored;
  }

  /** Reads an alias as the API shows it. */
  static Alias fromApi(JsonObject shown) {
    return new Alias(
        Identity.texts(
                shown,
                Map.of(
                    "id",
                    AliasField.ID,
                    "canonical_id",
                    AliasField.CANONICAL_ID,
                    "mount_accessor",
                    AliasField.MOUNT_ACCESSOR,
                    "name",
                    AliasField.NAME))
            .withMessages(
                AliasField.CUSTOM_METADATA,
                Identity.pairs(Json.objectOrEmpty(shown, "custom_metadata")))
            .withFlag(AliasField.LOCAL, Json.flag(shown, "local").orElse(false)));
  }

  ProtobufMessage stored() {
    return stored;
  }

  Alias withId(String id) {
    return new Alias(stored.withTexts(AliasField.ID, List.of(id)));
  }

  Alias withOwner(String id) {
    return new Alias(stored.withTexts(AliasField.CANONICAL_ID, List.of(id)));
  }

  public String id() {
    return stored.text(AliasField.ID);
  }

  /** Returns the ID of the alias's entity or group. */
  public String owner() {
    return stored.text(AliasField.CANONICAL_ID);
  }

  public String accessor() {
    return stored.text(AliasField.MOUNT_ACCESSOR);
  }

  /**
   * Returns the name at the auth method. Show it only through {@link RecordNames#describeAlias},
   * because it can be a role ID.
   */
  public String name() {
    return stored.text(AliasField.NAME);
  }

  public JsonObject customMetadata() {
    return Identity.map(stored.messages(AliasField.CUSTOM_METADATA));
  }

  /**
   * Returns whether the auth method is local, so that the alias is stored apart from its entity.
   */
  public boolean isLocal() {
    return stored.number(AliasField.LOCAL) != 0;
  }

  /** Returns the accessor and the name, which identify the alias even after it was recreated. */
  public String login() {
    return accessor() + "/" + name();
  }

  /** Returns whether two states of an alias are equal, ignoring the fields that logins update. */
  public boolean isSame(Alias other) {
    return id().equals(other.id())
        && login().equals(other.login())
        && customMetadata().equals(other.customMetadata());
  }

  /** Returns the alias's path below {@code identity/}. Only a local alias is an item of its own. */
  public String path() {
    return "entity-alias/id/" + id();
  }
}
