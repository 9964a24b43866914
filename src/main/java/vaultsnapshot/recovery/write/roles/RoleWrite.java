package vaultsnapshot.recovery.write.roles;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.errors.Failures;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.vault.DataApi;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.recovery.snapshot.Mount;
import vaultsnapshot.recovery.snapshot.edit.RecordChange;
import vaultsnapshot.recovery.snapshot.items.Fields;
import vaultsnapshot.recovery.write.api.ChangedSincePlan;
import vaultsnapshot.recovery.write.api.LiveEngine;
import vaultsnapshot.recovery.write.pause.MergedItem;

/** One API request that gives a role the same stored record as a pause would. */
public final class RoleWrite {
  private static final String USE_PAUSE =
      "To get the role exactly as in the snapshot, run the command again with --exact, which writes directly to storage and causes brief downtime.";

  private final RoleKind kind;
  private final MergedItem item;
  private final String path;
  private final Optional<JsonObject> current;
  private final JsonObject wanted;

  private RoleWrite(
      RoleKind kind,
      MergedItem item,
      String path,
      Optional<JsonObject> current,
      JsonObject wanted) {
    this.kind = kind;
    this.item = item;
    this.path = path;
    this.current = current;
    this.wanted = wanted;
  }

  /** Decides from the stored records alone, and returns nothing unless the write is exact. */
  static Optional<RoleWrite> of(MergedItem item, boolean openBao) {
    Mount mount = item.engine().mount();
    RoleKind kind = RoleKind.of(mount, item.name()).orElse(null);
    if (kind == null || item.records().size() != 1) {
      return Optional.empty();
    }
    RecordChange record = item.records().getFirst();
    Optional<JsonObject> current = parse(kind, record.before());
    Optional<JsonObject> wanted = parse(kind, record.after());
    if (!record.key().endsWith("/" + item.name())
        || wanted.isEmpty()
        || current.isPresent() != record.before().isPresent()) {
      return Optional.empty();
    }
    String name = item.name().substring(item.name().lastIndexOf('/') + 1);
    // Auth methods lowercase names, so the request would write a different record.
    if (mount.isLogin() && !name.equals(name.toLowerCase(Locale.ROOT))) {
      return Optional.empty();
    }
    RoleCheck check = new RoleCheck(kind, name, openBao);
    boolean isExact =
        check.isUnderstood(wanted.get())
            && check.passesValidation(wanted.get())
            && current.stream().allMatch(check::isUnderstood)
            && kind.credentials().stream()
                .allMatch(
                    field -> current.isPresent() && isSame(field, current.get(), wanted.get()));
    return isExact
        ? Optional.of(new RoleWrite(kind, item, kind.apiPath(mount, name), current, wanted.get()))
        : Optional.empty();
  }

  private static Optional<JsonObject> parse(RoleKind kind, Optional<byte[]> record) {
    return record
        .flatMap(bytes -> Json.object(new String(bytes, UTF_8)))
        .flatMap(json -> StoredRole.toApi(kind, json));
  }

  /** Checks the token and the mount. It doesn't read the role, which can rewrite its record. */
  boolean isAllowed(VaultSession session) throws IOException, InterruptedException {
    String fullPath = item.engine().namespacePrefix() + path;
    // The SSH engine treats every write as an update.
    return session.may(current.isPresent() || kind == RoleKind.SSH ? "update" : "create", fullPath)
        && session.may("read", fullPath)
        && (kind != RoleKind.APPROLE || session.may("read", fullPath + "/role-id"))
        && periodFitsMount(session.data(item.engine().namespace()));
  }

  private boolean periodFitsMount(DataApi api) throws IOException, InterruptedException {
    long period = Json.wholeNumber(wanted, "token_period").orElse(0L);
    return period == 0
        || kind == RoleKind.TOKEN
        || period
            <= api.read("sys/mounts/" + item.engine().mount().path() + "tune")
                .flatMap(tuning -> Json.wholeNumber(tuning, "max_lease_ttl"))
                .orElse(0L);
  }

  /**
   * Writes the role if it is still as planned, reads it back, and lifts a login lockout.
   *
   * @param activeNode a standby of OpenBao could respond with stale data
   */
  void run(DataApi activeNode) throws IOException, InterruptedException {
    LiveEngine mount = LiveEngine.of(activeNode, item.engine());
    DataApi api = mount.api();
    ChangedSincePlan.throwUnless(kind == RoleKind.TOKEN || mount.isUnchanged());
    ChangedSincePlan.throwUnless(
        current.isPresent() ? differences(api, current.get()).isEmpty() : api.read(path).isEmpty());
    try {
      api.write(path, body(), sensitiveValues());
    } catch (VaultException failure) {
      throw failure.unanswered()
          ? failure
          : new ExplainedException(
              Failures.message(failure).replaceFirst("\\.?$", ". ") + USE_PAUSE, failure);
    }
    List<String> differences = differences(api, wanted);
    if (!differences.isEmpty()) {
      throw new ExplainedException(
          "The role was written, but reading it back shows a difference in %s. Another client may have changed it. %s"
              .formatted(String.join(", ", differences), USE_PAUSE));
    }
    List<String> problems = item.activate(api);
    if (!problems.isEmpty()) {
      throw new ExplainedException(String.join(" ", problems));
    }
  }

  /** Includes every field, because the server resets some omitted ones and keeps others. */
  private JsonObject body() {
    JsonObject now = current.orElseGet(JsonObject::new);
    JsonObject body = new JsonObject();
    for (String field : kind.writable()) {
      if (StoredRole.isSet(wanted, field)) {
        body.add(field, wanted.get(field));
      } else if (!kind.isDeprecated(field) && (wanted.has(field) || now.has(field))) {
        body.add(field, StoredRole.zero(field, (wanted.has(field) ? wanted : now).get(field)));
      }
    }
    if (kind == RoleKind.TOKEN) {
      // Given both twins, the token store would clear the deprecated one.
      List.copyOf(body.keySet()).forEach(field -> body.remove("token_" + field));
    }
    return body;
  }

  /** Statements, claims and options can contain secrets, which an error must not repeat. */
  private JsonObject sensitiveValues() {
    JsonObject values = body();
    values.keySet().removeIf(field -> !field.matches(".*_(statements|claims|options|metadata)"));
    return values;
  }

  private List<String> differences(DataApi api, JsonObject expected)
      throws IOException, InterruptedException {
    Optional<JsonObject> live = api.read(path);
    if (live.isEmpty()) {
      return List.of("all fields");
    }
    // Writing an AppRole that was just deleted creates one with a new role ID.
    if (kind == RoleKind.APPROLE
        && !isSame("role_id", api.read(path + "/role-id").orElseGet(JsonObject::new), expected)) {
      return List.of("role_id");
    }
    return kind.writable().stream()
        .filter(field -> !kind.isDeprecated(field) && !isSame(field, live.get(), expected))
        .toList();
  }

  private static boolean isSame(String field, JsonObject one, JsonObject other) {
    if (!StoredRole.isSet(one, field) || !StoredRole.isSet(other, field)) {
      return StoredRole.isSet(one, field) == StoredRole.isSet(other, field);
    }
    // The server sorts some lists of policies.
    return field.matches(".*policies(_glob)?")
        ? Set.copyOf(Json.texts(one, field)).equals(Set.copyOf(Json.texts(other, field)))
        : Fields.isSame(one.get(field), other.get(field));
  }
}
