package vaultsnapshot.recovery.snapshot.items;

import com.google.gson.JsonObject;
import java.util.Map;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.storage.ProtobufMessage;

/**
 * The name of an entity or group at an auth method. The numbers of the fields are those of Vault's
 * {@code helper/identity/types.proto}.
 */
public final class Alias {
  private final ProtobufMessage stored;

  Alias(ProtobufMessage stored) {
    this.stored = stored;
  }

  /** Reads an alias as the API shows it. */
  static Alias fromApi(JsonObject shown) {
    return new Alias(
        Identity.texts(shown, Map.of("id", 1, "canonical_id", 2, "mount_accessor", 4, "name", 7))
            .withMessages(12, Identity.pairs(Json.objectOrEmpty(shown, "custom_metadata")))
            .withFlag(13, Json.flag(shown, "local").orElse(false)));
  }

  ProtobufMessage stored() {
    return stored;
  }

  public String id() {
    return stored.text(1);
  }

  /** Returns the ID of its entity or group. */
  public String owner() {
    return stored.text(2);
  }

  public String accessor() {
    return stored.text(4);
  }

  /** Show it only through {@link RecordNames#describeAlias}, because it can be a role ID. */
  public String name() {
    return stored.text(7);
  }

  public JsonObject customMetadata() {
    return Identity.map(stored.messages(12));
  }

  /** Returns whether its auth method is local, so that it is stored apart from its entity. */
  public boolean isLocal() {
    return stored.number(13) != 0;
  }

  /** Returns what identifies it also after it was created again. */
  public String login() {
    return accessor() + "/" + name();
  }

  /** Returns whether another state of an alias differs only in what logins change. */
  public boolean isSame(Alias other) {
    return id().equals(other.id())
        && login().equals(other.login())
        && customMetadata().equals(other.customMetadata());
  }

  /** Returns its path below {@code identity/}. Only a local alias is an item of its own. */
  public String path() {
    return "entity-alias/id/" + id();
  }
}
