package vaultsnapshot.recovery.restrictions;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import vaultsnapshot.recovery.snapshot.NamespaceReader;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.items.Alias;
import vaultsnapshot.recovery.snapshot.items.AliasCase;
import vaultsnapshot.recovery.snapshot.items.Identity;
import vaultsnapshot.recovery.snapshot.items.IdentityStore;
import vaultsnapshot.recovery.snapshot.items.ItemRecord;
import vaultsnapshot.recovery.snapshot.items.ItemScan;
import vaultsnapshot.recovery.snapshot.items.RecordParser;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.snapshot.names.PolicyName;
import vaultsnapshot.recovery.snapshot.products.PolicyText;

/**
 * Reads restrictions, and the logins that they apply to, from a snapshot. It reads only what it is
 * asked for, because other records may be damaged, and reads that only once.
 */
final class StoredRestrictions implements CurrentRestrictions {
  private final SnapshotMounts mounts;
  private final Map<String, IdentityStore> identitiesByNamespace = new HashMap<>();
  private final Map<String, List<Enforcement>> enforcementsByNamespace = new HashMap<>();
  private final Map<FullPath, Optional<PolicyText>> policiesByPath = new HashMap<>();
  private final Map<NamespacedMount, Logins> loginsByAuthMethod = new HashMap<>();

  private record Logins(Map<FullPath, Login> byPath, Map<String, Login> byAliasKey) {}

  StoredRestrictions(SnapshotMounts mounts) {
    this.mounts = mounts;
  }

  static FullPath pathOf(String namespace, Identity identity) {
    return FullPath.of(namespace, "identity/" + identity.namePath());
  }

  @Override
  public IdentityStore identitiesIn(String namespace) throws IOException {
    IdentityStore identities = identitiesByNamespace.get(namespace);
    if (identities == null) {
      Optional<NamespacedMount> mount =
          mounts.findMountOf(FullPath.of(namespace, "identity/").text());
      identities =
          mount.isEmpty()
              ? IdentityStore.of(List.of())
              : IdentityStore.read(mounts.snapshot(), mounts.storagePrefixOf(mount.get()))
                  .withAliasCase(AliasCase.of(mounts.all()));
      identitiesByNamespace.put(namespace, identities);
    }
    return identities;
  }

  /** Includes those of the parent namespaces, which apply to their children too. */
  List<Enforcement> enforcementsFor(String namespace) throws IOException {
    List<Enforcement> enforcements = new ArrayList<>(enforcementsIn(namespace));
    if (!namespace.isEmpty()) {
      enforcements.addAll(enforcementsFor(mounts.namespacePathOf(namespace)));
    }
    return enforcements;
  }

  List<Enforcement> enforcementsIn(String namespace) throws IOException {
    List<Enforcement> enforcements = enforcementsByNamespace.get(namespace);
    if (enforcements == null) {
      enforcements =
          readMfaItems(namespace, "enforcement/").stream()
              .map(item -> new Enforcement(new FullPath(item.path()), namespace, item.fields()))
              .toList();
      enforcementsByNamespace.put(namespace, enforcements);
    }
    return enforcements;
  }

  private List<ItemRecord> readMfaItems(String namespace, String keyPrefix) throws IOException {
    if (mounts.namespace(namespace).isEmpty()) {
      return List.of();
    }
    UnsealedSnapshot snapshot = mounts.snapshot();

    Instant takenAt = snapshot.takenAt();
    String prefix = mounts.storagePrefixOf(mounts.systemMount(namespace)) + "login-mfa/";
    List<ItemRecord> items = new ArrayList<>();
    ItemScan.visit(
        snapshot,
        List.of(prefix + keyPrefix),
        (key, content) -> items.addAll(RecordParser.parse(key, content.read(), takenAt)));
    return List.copyOf(items);
  }

  @Override
  public Optional<PolicyText> findPolicy(String namespace, PolicyName name) throws IOException {
    FullPath path = name.pathIn(namespace);
    Optional<NamespaceReader> reader = mounts.namespace(namespace);
    if (reader.isPresent() && !policiesByPath.containsKey(path)) {
      policiesByPath.put(
          path,
          reader.get().readPolicies(Set.of(name)).values().stream().findAny().map(PolicyText::of));
    }
    return policiesByPath.getOrDefault(path, Optional.empty());
  }

  /** Returns nothing for a path that isn't a policy's. */
  Optional<PolicyText> findPolicy(FullPath path) throws IOException {
    String namespace = mounts.namespacePathOf(path.text());
    FullPath prefix = FullPath.of(namespace, PolicyName.SYS_ACL_PREFIX);
    if (!prefix.covers(path)) {
      return Optional.empty();
    }
    PolicyName name = new PolicyName(path.text().substring(prefix.text().length()));
    return name.pathIn(namespace).equals(path) ? findPolicy(namespace, name) : Optional.empty();
  }

  @Override
  public Map<String, PolicyText> readAllPolicies(String namespace) throws IOException {
    Map<String, PolicyText> policies = new HashMap<>();
    Optional<NamespaceReader> reader = mounts.namespace(namespace);
    if (reader.isPresent()) {
      reader
          .get()
          .readPolicies()
          .forEach((name, stored) -> policies.put(name, PolicyText.of(stored)));
    }
    return policies;
  }

  Optional<NamespacedMount> findAuthMethodOf(FullPath item) {
    return mounts.findMountOf(item.text()).filter(mount -> mount.tableEntry().isAuthMethod());
  }

  Optional<NamespacedMount> findAuthMethodOf(Alias alias) {
    return mounts.all().stream()
        .filter(mount -> mount.accessor().equals(alias.mountAccessor()))
        .findAny();
  }

  /** Returns the owner of the named alias, or else all entities and groups with an alias there. */
  List<Identity> aliasOwnersIn(NamespacedMount authMethod, Optional<String> aliasName)
      throws IOException {
    IdentityStore identities = identitiesIn(authMethod.namespace());
    if (aliasName.isPresent()) {
      return identities.findByAlias(Identity.entityAliasKey(authMethod, aliasName.get())).stream()
          .toList();
    }
    return identities.all().stream()
        .filter(owner ->
            owner.aliases().stream()
                .map(Alias::mountAccessor)
                .anyMatch(authMethod.accessor()::equals))
        .toList();
  }

  Map<FullPath, Login> loginsByPath(NamespacedMount authMethod) throws IOException {
    return loginsOf(authMethod).byPath();
  }

  Optional<Login> findLogin(NamespacedMount authMethod, String aliasKey) throws IOException {
    return Optional.ofNullable(loginsOf(authMethod).byAliasKey().get(aliasKey));
  }

  private Logins loginsOf(NamespacedMount authMethod) throws IOException {
    Logins logins = loginsByAuthMethod.get(authMethod);
    if (logins == null) {
      Map<FullPath, Login> byPath = new HashMap<>();
      Map<String, Login> byAliasKey = new HashMap<>();
      for (Login login : Login.readAll(mounts, authMethod)) {
        byPath.put(login.path(), login);
        login.aliasKey().ifPresent(key -> byAliasKey.put(key, login));
      }
      logins = new Logins(byPath, byAliasKey);
      loginsByAuthMethod.put(authMethod, logins);
    }
    return logins;
  }

  @Override
  public boolean hasMfaMethod(String namespace, String id) throws IOException {
    return !readMfaItems(namespace, "method/" + id).isEmpty();
  }

  @Override
  public Optional<JsonObject> findEnforcement(FullPath path) throws IOException {
    return enforcementsIn(mounts.namespacePathOf(path.text())).stream()
        .filter(enforcement -> enforcement.path().equals(path))
        .findAny()
        .map(Enforcement::fields);
  }

  @Override
  public Optional<Identity> findIdentity(String namespace, Identity original) throws IOException {
    IdentityStore identities = identitiesIn(namespace);
    return identities.get(original.id()).or(() -> identities.findWithSameName(original));
  }

  @Override
  public Optional<Set<PolicyName>> readPoliciesOf(String namespace, Identity original)
      throws IOException {
    IdentityStore identities = identitiesIn(namespace);
    return Optional.of(
        findIdentity(namespace, original).map(identities::policiesOf).orElse(Set.of()));
  }

  @Override
  public Optional<Set<PolicyName>> readAliasPolicies(
      NamespacedMount authMethod, Optional<String> aliasName) throws IOException {
    List<Identity> owners = new ArrayList<>(aliasOwnersIn(authMethod, aliasName));
    Optional<NamespacedMount> successor =
        findAuthMethodOf(authMethod.path())
            .filter(other -> !other.uuid().equals(authMethod.uuid()));
    if (successor.isPresent()) {
      owners.addAll(aliasOwnersIn(successor.get(), aliasName));
    }
    IdentityStore identities = identitiesIn(authMethod.namespace());
    Set<PolicyName> policies = new HashSet<>();
    owners.forEach(owner -> policies.addAll(identities.policiesOf(owner)));
    return Optional.of(policies);
  }

  @Override
  public boolean isUnreadable(FullPath path) {
    return false;
  }
}
