package vaultsnapshot.recovery.restrictions;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.items.Identity;
import vaultsnapshot.recovery.snapshot.items.ItemScan;
import vaultsnapshot.recovery.snapshot.items.ParsedStorageKey;
import vaultsnapshot.recovery.snapshot.mounts.AuthMethodKind;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.snapshot.names.PolicyName;

/**
 * An auth method's item that gives policies to logins: a user, a role, a mapping or its settings.
 *
 * @param aliasName the name of its logins' alias, which only a userpass user or an AppRole shows.
 *     An AppRole's is its role ID, a credential
 * @param isMapping whether people can log in without it, and so without its deny rules
 */
record Login(
    FullPath path,
    String storageKey,
    NamespacedMount authMethod,
    Set<PolicyName> policies,
    Optional<String> aliasName,
    boolean isMapping) {

  /** Reads none from an external plugin, whose records are unknown. */
  static List<Login> readAll(SnapshotMounts mounts, NamespacedMount authMethod) throws IOException {
    Optional<AuthMethodKind> kind = AuthMethodKind.of(authMethod.tableEntry().baseType());
    if (kind.isEmpty()) {
      return List.of();
    }
    String prefix =
        kind.get() == AuthMethodKind.TOKEN
            ? mounts.storagePrefixOf(mounts.systemMount(authMethod.namespace())) + "token/roles/"
            : mounts.storagePrefixOf(authMethod);

    List<Login> logins = new ArrayList<>();
    ItemScan.visit(
        mounts.snapshot(),
        List.of(prefix),
        (parsedKey, content) -> {
          if (givesPolicies(parsedKey, authMethod, kind.get())) {
            Json.parseObject(new String(content.read(), StandardCharsets.UTF_8))
                .ifPresent(fields -> logins.add(of(parsedKey, fields, authMethod, kind.get())));
          }
        });
    return List.copyOf(logins);
  }

  private static boolean givesPolicies(
      ParsedStorageKey key, NamespacedMount authMethod, AuthMethodKind kind) {
    String mountPath = authMethod.fullPathText();
    if (!key.type().format().isUserManaged() && !key.type().format().isSettings()) {
      return false;
    }
    return kind.configPaths().stream().map(mountPath::concat).anyMatch(key.path()::equals)
        || isUnder(key, authMethod, kind.roleOrUserPrefixes())
        || isUnder(key, authMethod, kind.policyMapPrefixes());
  }

  private static boolean isUnder(
      ParsedStorageKey key, NamespacedMount authMethod, List<String> prefixes) {
    return prefixes.stream()
        .map(authMethod.fullPathText()::concat)
        .anyMatch(key.path()::startsWith);
  }

  private static Login of(
      ParsedStorageKey key, JsonObject fields, NamespacedMount authMethod, AuthMethodKind kind) {
    Optional<String> aliasName =
        switch (authMethod.tableEntry().baseType()) {
          case "userpass" -> Optional.of(key.path().substring(key.path().lastIndexOf('/') + 1));
          case "approle" -> Json.text(fields, "role_id");
          default -> Optional.empty();
        };
    return new Login(
        new FullPath(key.path()),
        key.storageKey(),
        authMethod,
        AuthMethodKind.policiesIn(fields),
        aliasName,
        isUnder(key, authMethod, kind.policyMapPrefixes()));
  }

  /** Otherwise, it is a mapping or the settings. No auth method has both kinds. */
  boolean isUserOrRole() {
    return AuthMethodKind.of(authMethod.tableEntry().baseType())
        .filter(kind -> !kind.roleOrUserPrefixes().isEmpty())
        .isPresent();
  }

  Optional<String> aliasKey() {
    return aliasName.map(name -> Identity.entityAliasKey(authMethod, name));
  }

  /** Omits the alias's name, which can be a credential. */
  @Override
  public String toString() {
    return path.text();
  }
}
