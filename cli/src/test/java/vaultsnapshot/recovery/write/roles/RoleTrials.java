package vaultsnapshot.recovery.write.roles;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.io.IOException;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.apply.WriteProbe;
import vaultsnapshot.recovery.pause.PauseItem;
import vaultsnapshot.recovery.snapshot.edit.RecordChange;
import vaultsnapshot.recovery.snapshot.items.FieldRules;
import vaultsnapshot.recovery.snapshot.mounts.Mount;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;
import vaultsnapshot.support.servers.vault.BaoApi;
import vaultsnapshot.support.servers.vault.Product;
import vaultsnapshot.vault.LogicalApi;

/** Reverts roles through the API, and compares their stored records through {@code sys/raw}. */
public final class RoleTrials {
  private static final Pattern ROLE_PATH =
      Pattern.compile("((?:auth/)?[^/]+/)(role|user|group|cert)s?/([^/]+)");

  /** The trials that change credentials, or that have a role of an unsupported type. */
  private static final String NEEDS_PAUSE =
      ".*/(otp.*|keytype|credentialtype|roleid|password|passwordhash)";

  /** No server has ever stored a role without these fields. */
  private static final String REQUIRED =
      "db_name|user_claim|Certificate|bound_service_account_name(space)?s";

  private final BaoApi admin;
  private final LogicalApi api;
  private final SoftAssertions softly;
  private final Map<String, Mount> mounts = new HashMap<>();
  private final Map<Role, JsonObject> originals = new LinkedHashMap<>();
  private final Set<String> removedFields = new HashSet<>();
  private final Set<RoleKind> revertedKinds = EnumSet.noneOf(RoleKind.class);

  private record Role(String path, RoleKind kind, Mount mount, String key) {
    String rawPath() {
      return "sys/raw/" + mount.storagePrefix() + key;
    }
  }

  public RoleTrials(BaoApi admin, LogicalApi api, SoftAssertions softly) {
    this.admin = admin;
    this.api = api;
    this.softly = softly;
  }

  /** Remembers the stored records of those paths that are roles. */
  public void remember(List<String> paths) {
    originals.clear();
    paths.stream()
        .flatMap(path -> find(path).stream())
        .forEach(role -> originals.put(role, read(role)));
  }

  /** Reverts each role that has changed since, and then puts the changed record back. */
  public void revertChanged() throws InterruptedException {
    for (Role role : originals.keySet()) {
      JsonObject changed = read(role);
      if (!normalized(role, changed).equals(normalized(role, originals.get(role)))) {
        boolean accepted = revert(role, Optional.of(changed), originals.get(role), "changed");
        softly
            .assertThat(accepted || role.path().matches(NEEDS_PAUSE))
            .as("%s needs no pause", role.path())
            .isTrue();
        revertToIncompleteRecords(role, changed);
        store(role, Optional.of(changed));
      }
    }
  }

  public void assertEveryKindWasReverted() {
    // OpenBao has neither LDAP nor Okta built in.
    softly
        .assertThat(revertedKinds)
        .containsAll(
            Stream.of(RoleKind.values())
                .filter(kind -> !kind.isUserOrGroupMapping() || Product.chosen() == Product.VAULT)
                .toList());
  }

  /** Removes each field once while it is set, and once while it isn't, as older servers lack it. */
  private void revertToIncompleteRecords(Role role, JsonObject complete)
      throws InterruptedException {
    for (String field : complete.keySet()) {
      if (removedFields.add(role.kind() + field + FieldRules.isNonZero(complete.get(field)))
          && !field.matches(REQUIRED)) {
        JsonObject older = complete.deepCopy();
        older.remove(field);
        if (FieldRules.isNonZero(complete.get(field))) {
          revert(role, Optional.empty(), complete, "deleted");
          revert(role, Optional.of(complete), older, "without " + field);
        }
        revert(role, Optional.empty(), older, "deleted, without " + field);
      }
    }
  }

  private boolean revert(Role role, Optional<JsonObject> current, JsonObject wanted, String title)
      throws InterruptedException {
    RecordChange change =
        new RecordChange(
            role.path(),
            role.mount().uuid(),
            role.mount().storagePrefix() + role.key(),
            current.map(RoleTrials::bytes),
            Optional.of(bytes(wanted)));
    PauseItem item =
        new PauseItem(
            role.path(),
            new NamespacedMount("", role.mount()),
            role.key(),
            Optional.empty(),
            false,
            List.of(change),
            List.of());
    Optional<RoleWrite> write = RoleWrite.of(item, Product.chosen() == Product.OPENBAO, false);
    if (write.isEmpty()) {
      return false;
    }
    store(role, current);
    try {
      ((WriteProbe.NeedsWrite) write.get().probe(api, item.mount())).write().run();
      softly
          .assertThat(write.get().probe(api, item.mount()))
          .as("%s, %s", role.path(), title)
          .isEqualTo(WriteProbe.AS_WANTED);
      softly
          .assertThat(normalized(role, read(role)))
          .as("%s, %s", role.path(), title)
          .isEqualTo(normalized(role, wanted));
      revertedKinds.add(role.kind());
    } catch (IOException failure) {
      softly.fail("%s, %s: %s", role.path(), title, failure.getMessage());
    }
    return true;
  }

  /** Drops what the server loads the same as a missing field. */
  private static JsonObject normalized(Role role, JsonObject record) {
    JsonObject copy = record.deepCopy();
    copy.asMap().remove("secret_id_prefix", new JsonPrimitive("secret_id/"));
    if (role.kind() == RoleKind.DATABASE) {
      copy.remove("name");
    }
    copy.asMap()
        .values()
        .removeIf(value -> value.toString().matches("null|0|false|\"\"|\\[]|\\{}"));
    return copy;
  }

  private Optional<Role> find(String path) {
    Matcher parts = ROLE_PATH.matcher(path);
    if (!parts.matches()) {
      return Optional.empty();
    }
    boolean isToken = path.startsWith("auth/token/");
    Mount mount = mounts.computeIfAbsent(isToken ? "sys/" : parts.group(1), this::readMount);
    String prefix = isToken ? "token/roles" : parts.group(2) + (path.startsWith("ssh") ? "s" : "");
    String key = prefix + "/" + parts.group(3);
    return RoleKind.of(mount, key).map(kind -> new Role(path, kind, mount, key));
  }

  private Mount readMount(String path) {
    return new Mount(
        path.startsWith("auth/") ? "auth" : "mounts",
        admin.get("sys/internal/ui/mounts/" + path).data());
  }

  private JsonObject read(Role role) {
    return Json.parseObject(admin.get(role.rawPath()).text("value")).orElseThrow();
  }

  private void store(Role role, Optional<JsonObject> record) {
    record.ifPresentOrElse(
        json -> admin.put(role.rawPath(), Json.of("value", json.toString())),
        () -> admin.delete(role.rawPath()));
  }

  private static byte[] bytes(JsonObject record) {
    return record.toString().getBytes(UTF_8);
  }
}
