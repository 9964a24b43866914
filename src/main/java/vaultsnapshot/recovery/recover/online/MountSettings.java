package vaultsnapshot.recovery.recover.online;

import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.tasks.Receiver;
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.vault.DataApi;
import vaultsnapshot.recovery.products.StoredFields;
import vaultsnapshot.recovery.snapshot.Mount;

/** The settings of engines and login methods that {@code vault secrets tune} changes. */
record MountSettings(DataApi api, List<Mount> mounts) implements ApiItems {
  private static final JsonPrimitive SYSTEM = new JsonPrimitive("system");

  /** What to send to switch a setting off. */
  private static final JsonObject RESET =
      Json.of(
          "description",
          "",
          "default_lease_ttl",
          SYSTEM,
          "max_lease_ttl",
          SYSTEM,
          "listing_visibility",
          "",
          "audit_non_hmac_request_keys",
          List.of(),
          "audit_non_hmac_response_keys",
          List.of(),
          "passthrough_request_headers",
          List.of(),
          "allowed_response_headers",
          List.of(),
          "trim_request_trailing_slashes",
          false,
          "token_type",
          "default-service",
          "user_lockout_config",
          Json.of());

  /** By their stored numbers. */
  private static final List<String> TOKEN_TYPES =
      List.of("default-service", "service", "batch", "default-service", "default-batch");

  @Override
  public void read(Receiver<Item> receiver) throws IOException, InterruptedException {
    for (Mount mount : mounts) {
      String path = (mount.isLogin() ? "sys/" : "sys/mounts/") + mount.path() + "tune";
      receiver.accept(
          new Item(path, target -> compare(mount, target), target -> write(mount, target)));
    }
  }

  private Difference compare(Mount mount, String target) throws IOException, InterruptedException {
    LiveEngine live = find(target);
    JsonObject wanted = wanted(mount);
    List<String> lost = new ArrayList<>(StoredFields.otherThan(RESET.keySet(), wanted));
    lost.removeIf(name -> wanted.get(name).equals(live.settings().get(name)));
    if (!live.type().equals(mount.kind()) && mount.hasUserData()) {
      lost.add("its type or version of KV");
    }
    return Difference.ofSettings(changed(wanted, live).stream().map("change "::concat).toList())
        .needsOverwrite(live.settings())
        .losing(lost);
  }

  private void write(Mount mount, String target) throws IOException, InterruptedException {
    JsonObject wanted = wanted(mount);
    JsonObject body = new JsonObject();
    changed(wanted, find(target)).forEach(name -> body.add(name, valueOf(wanted, name)));
    if (body.has("user_lockout_config")) {
      JsonObject lockout = Json.objectOrEmpty(wanted, "user_lockout_config");
      JsonObject sent =
          Json.of("lockout_disable", Json.flag(lockout, "user_lockout_disable").orElse(false));
      Stream.of("lockout_threshold", "lockout_duration", "lockout_counter_reset_duration")
          .forEach(name ->
              sent.addProperty(
                  name, Json.wholeNumber(lockout, "user_" + name).orElse(0L).toString()));
      body.add("user_lockout_config", sent);
    }
    api.write(target, body);
  }

  private LiveEngine find(String target) throws IOException, InterruptedException {
    String path = target.replaceFirst("^sys/(mounts/)?", "").replaceFirst("tune$", "");
    LiveEngine live =
        LiveEngine.find(api, path)
            .filter(engine ->
                target.endsWith(engine.path() + "tune") || path.equals("auth/" + engine.path()))
            .orElseThrow(() ->
                new ExplainedException("Vault has no %s. Recover that first.".formatted(path)));
    readExactly(api, target.replaceFirst("/tune$", ""), live);
    return live;
  }

  /**
   * HashiCorp Vault tells a lifetime that isn't set from the server's default only at this path.
   * Returns whether the token may read it.
   */
  private static boolean readExactly(DataApi api, String path, LiveEngine live)
      throws IOException, InterruptedException {
    Task<Optional<JsonObject>> read = () -> api.read(path);
    Optional<JsonObject> mount = Task.unlessRefused(read).flatMap(answer -> answer);
    mount.ifPresent(
        found -> live.settings().asMap().putAll(Json.objectOrEmpty(found, "config").asMap()));
    return mount.isPresent();
  }

  /** Returns what switches off the settings that an engine didn't have then. */
  static JsonObject resets(DataApi api, JsonObject then, LiveEngine live)
      throws IOException, InterruptedException {
    boolean isExact = readExactly(api, "sys/mounts/" + live.path().replaceFirst("/$", ""), live);
    JsonObject resets = new JsonObject();
    changed(then, live).stream()
        .filter(name -> !then.has(name) && (isExact || !name.endsWith("_lease_ttl")))
        .forEach(name -> resets.add(name, RESET.get(name)));
    return resets;
  }

  private static List<String> changed(JsonObject wanted, LiveEngine live) {
    return RESET.keySet().stream()
        .filter(name -> !valueOf(wanted, name).equals(valueOf(live.settings(), name)))
        .toList();
  }

  /** Makes a setting comparable, whether it is missing, empty or has its default. */
  private static JsonElement valueOf(JsonObject settings, String name) {
    JsonElement value = settings.has(name) ? settings.get(name).deepCopy() : JsonNull.INSTANCE;
    if (value instanceof JsonObject fields) {
      fields.entrySet().removeIf(field -> !StoredFields.isSet(field.getValue()));
    }
    return StoredFields.isSet(value) && !value.equals(new JsonPrimitive("default"))
        ? value
        : RESET.get(name);
  }

  /** Returns the stored settings as the API shows them. */
  private static JsonObject wanted(Mount mount) {
    JsonObject settings = mount.settings();
    Json.wholeNumber(settings, "token_type")
        .filter(number -> number < TOKEN_TYPES.size())
        .ifPresent(
            number -> settings.addProperty("token_type", TOKEN_TYPES.get(number.intValue())));
    JsonObject lockout = Json.objectOrEmpty(settings, "user_lockout_config");
    settings.add(
        "user_lockout_config",
        Json.of(
            "user_lockout_threshold", Json.wholeNumber(lockout, "lockout_threshold"),
            "user_lockout_duration",
                Optional.ofNullable(lockout.get("lockout_duration")).map(Mount::seconds),
            "user_lockout_counter_reset_duration",
                Optional.ofNullable(lockout.get("lockout_counter_reset")).map(Mount::seconds),
            "user_lockout_disable", Json.flag(lockout, "disable_lockout")));
    return settings;
  }
}
