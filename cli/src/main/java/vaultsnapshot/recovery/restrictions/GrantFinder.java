package vaultsnapshot.recovery.restrictions;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import vaultsnapshot.core.archive.DamagedArchiveException;
import vaultsnapshot.core.tasks.IoSupplier;
import vaultsnapshot.recovery.snapshot.items.Identity;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.snapshot.names.PolicyName;
import vaultsnapshot.recovery.snapshot.products.PolicyText;

/**
 * Finds the {@link Grants} of an item, both in the snapshot and now. A policy that is missing now
 * counts, because it may be recovered next. One that can't be read may grant anything.
 */
final class GrantFinder {
  private static final PolicyName DEFAULT_POLICY = new PolicyName("default");
  private static final List<String> ANY_PATH = List.of("*");

  private final StoredRestrictions snapshot;
  private final CurrentRestrictions current;

  // An auth method's roles share their aliases and many of their policies.
  private final Map<NamespacedMount, Policies> aliasPoliciesByMethod = new HashMap<>();
  private final Map<FullPath, List<PathPattern>> pathsByPolicy = new HashMap<>();
  private final Map<TemplateScope, Grants> templatedGrantsByScope = new HashMap<>();

  private record TemplateScope(String namespace, String prefix) {}

  /** The token may be unable to read an entity or group, whose policies are then unknown. */
  private record Policies(Set<PolicyName> names, boolean isComplete) {
    static Policies of(Set<PolicyName> names) {
      return new Policies(names, /* isComplete= */ true);
    }

    static Policies ofRead(Optional<Set<PolicyName>> names) {
      return new Policies(names.orElse(Set.of()), names.isPresent());
    }

    static Policies join(List<Policies> parts) {
      return new Policies(
          parts.stream().flatMap(part -> part.names().stream()).collect(Collectors.toSet()),
          parts.stream().allMatch(Policies::isComplete));
    }
  }

  GrantFinder(StoredRestrictions snapshot, CurrentRestrictions current) {
    this.snapshot = snapshot;
    this.current = current;
  }

  /** A token has one user's or role's policies, but those of the settings and of any mappings. */
  Grants ofLogin(Login login) throws IOException, InterruptedException {
    List<Policies> parts = new ArrayList<>();
    parts.add(Policies.of(login.policies()));
    parts.add(Policies.of(Set.of(DEFAULT_POLICY)));
    parts.add(aliasPoliciesOf(login));
    if (!login.isUserOrRole()) {
      snapshot
          .loginsByPath(login.authMethod())
          .values()
          .forEach(other -> parts.add(Policies.of(other.policies())));
    }
    Policies policies = Policies.join(parts);
    return new Grants(pathsOf(login.authMethod().namespace(), policies), policies.isComplete());
  }

  /**
   * Also counts the templated grants of every policy in the namespace, because recovering the
   * entity or group makes them take effect, and a token may have any policy. An entity fills in all
   * templates, and a group only those that name a group.
   */
  Grants ofEntityOrGroup(String namespace, Identity original)
      throws IOException, InterruptedException {
    TemplateScope scope =
        new TemplateScope(namespace, original.isEntity() ? "identity." : "identity.groups.");
    Grants templated = templatedGrantsByScope.get(scope);
    if (templated == null) {
      templated = readTemplatedGrants(scope);
      templatedGrantsByScope.put(scope, templated);
    }
    Policies policies = policiesOf(namespace, List.of(original));
    Map<FullPath, List<PathPattern>> paths = new HashMap<>(templated.pathsByPolicy());
    paths.putAll(pathsOf(namespace, policies));
    return new Grants(paths, policies.isComplete() && templated.isComplete());
  }

  private Policies aliasPoliciesOf(Login login) throws IOException, InterruptedException {
    NamespacedMount method = login.authMethod();
    Policies policies = aliasPoliciesByMethod.get(method);
    if (policies == null) {
      policies =
          Policies.join(
              List.of(
                  policiesOf(method.namespace(), snapshot.aliasOwnersIn(method, login.aliasName())),
                  Policies.ofRead(current.readAliasPolicies(method, login.aliasName()))));
      if (login.aliasName().isEmpty()) {
        aliasPoliciesByMethod.put(method, policies);
      }
    }
    return policies;
  }

  /** Includes the groups above them, each of which may have gained policies or parents since. */
  private Policies policiesOf(String namespace, List<Identity> originals)
      throws IOException, InterruptedException {
    List<Policies> parts = new ArrayList<>();
    for (Identity each : snapshot.identitiesIn(namespace).withAncestors(originals)) {
      parts.add(Policies.of(PolicyName.setOf(each.policies())));
      parts.add(Policies.ofRead(current.readPoliciesOf(namespace, each)));
    }
    return Policies.join(parts);
  }

  private Grants readTemplatedGrants(TemplateScope scope) throws IOException, InterruptedException {
    String namespace = scope.namespace();
    Map<FullPath, List<PathPattern>> paths = new HashMap<>();
    for (CurrentRestrictions source : List.of(snapshot, current)) {
      Optional<Map<String, PolicyText>> policies = readAllPolicies(source, namespace);
      if (policies.isEmpty()) {
        return new Grants(Map.of(), /* isComplete= */ false);
      }
      policies
          .get()
          .forEach((name, text) ->
              paths
                  .computeIfAbsent(new PolicyName(name).pathIn(namespace), _ -> new ArrayList<>())
                  .addAll(PathPattern.allIn(namespace, text.grantedPathsWith(scope.prefix()))));
    }
    return new Grants(paths, /* isComplete= */ true);
  }

  private Map<FullPath, List<PathPattern>> pathsOf(String namespace, Policies policies)
      throws IOException, InterruptedException {
    Map<FullPath, List<PathPattern>> paths = new HashMap<>();
    for (PolicyName policy : policies.names()) {
      FullPath policyPath = policy.pathIn(namespace);
      List<PathPattern> granted = pathsByPolicy.get(policyPath);
      if (granted == null) {
        List<String> thenAndNow = new ArrayList<>(readGrantedPaths(snapshot, namespace, policy));
        thenAndNow.addAll(readGrantedPaths(current, namespace, policy));
        granted = PathPattern.allIn(namespace, thenAndNow);
        pathsByPolicy.put(policyPath, granted);
      }
      paths.put(policyPath, granted);
    }
    return paths;
  }

  private static Optional<Map<String, PolicyText>> readAllPolicies(
      CurrentRestrictions source, String namespace) throws IOException, InterruptedException {
    try {
      return IoSupplier.emptyOnPermanentFailure(() -> source.readAllPolicies(namespace));
    } catch (DamagedArchiveException damagedRecord) {
      return Optional.empty();
    }
  }

  private static List<String> readGrantedPaths(
      CurrentRestrictions source, String namespace, PolicyName policy)
      throws IOException, InterruptedException {
    try {
      Optional<PolicyText> text = source.findPolicy(namespace, policy);
      return source.isUnreadable(policy.pathIn(namespace))
          ? ANY_PATH
          : text.map(PolicyText::grantedPaths).orElse(List.of());
    } catch (DamagedArchiveException damagedRecord) {
      return ANY_PATH;
    }
  }
}
