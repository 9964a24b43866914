package vaultsnapshot.recovery.restrictions;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import vaultsnapshot.recovery.snapshot.items.Alias;
import vaultsnapshot.recovery.snapshot.items.Identity;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.snapshot.names.PolicyName;
import vaultsnapshot.recovery.snapshot.products.PolicyText;

/**
 * Finds the restrictions that were attached directly to an item in the snapshot. It leaves out
 * those whose loss the user has accepted.
 */
final class RestrictionFinder {
  private final StoredRestrictions snapshot;
  private final Set<FullPath> acceptedLosses;

  /** Thousands of members can share a policy, whose text is searched only once. */
  private final Map<FullPath, Optional<Restriction>> denialsByPath = new HashMap<>();

  RestrictionFinder(StoredRestrictions snapshot, Set<FullPath> acceptedLosses) {
    this.snapshot = snapshot;
    this.acceptedLosses = acceptedLosses;
  }

  boolean isLossAccepted(FullPath path) {
    return acceptedLosses.contains(path);
  }

  List<Restriction> on(NamespacedMount authMethod) throws IOException {
    return enforcementsFor(authMethod.namespace()).stream()
        .filter(enforcement -> enforcement.covers(authMethod))
        .<Restriction>map(Restriction.Mfa::new)
        .toList();
  }

  List<Restriction> on(Login login) throws IOException {
    List<Restriction> restrictions = new ArrayList<>(on(login.authMethod()));
    restrictions.addAll(denialsAmong(login.authMethod().namespace(), login.policies()));
    return restrictions;
  }

  List<Restriction> on(String namespace, Identity identity) throws IOException {
    List<Restriction> restrictions =
        new ArrayList<>(denialsAmong(namespace, PolicyName.setOf(identity.policies())));
    enforcementsListing(namespace, identity)
        .forEach(enforcement -> restrictions.add(new Restriction.Mfa(enforcement)));
    if (identity.isDisabled()) {
      restrictions.add(new Restriction.DisabledEntity());
    }
    return restrictions;
  }

  /** A deleted user counts too, because its tokens outlive it. */
  List<Restriction> onLoginsOf(Identity owner) throws IOException {
    List<Restriction> restrictions = new ArrayList<>();
    for (Alias alias : owner.aliases()) {
      Optional<NamespacedMount> authMethod = snapshot.findAuthMethodOf(alias);
      if (authMethod.isPresent()) {
        Optional<Login> login = snapshot.findLogin(authMethod.get(), owner.aliasKey(alias));
        restrictions.addAll(login.isPresent() ? on(login.get()) : on(authMethod.get()));
      }
    }
    return restrictions;
  }

  List<Enforcement> enforcementsListing(String namespace, Identity identity) throws IOException {
    return enforcementsFor(namespace).stream()
        .filter(enforcement -> enforcement.lists(identity))
        .toList();
  }

  private List<Enforcement> enforcementsFor(String namespace) throws IOException {
    return snapshot.enforcementsFor(namespace).stream()
        .filter(enforcement -> !isLossAccepted(enforcement.path()))
        .toList();
  }

  private List<Restriction> denialsAmong(String namespace, Set<PolicyName> policies)
      throws IOException {
    List<Restriction> denials = new ArrayList<>();
    for (PolicyName policy : policies) {
      FullPath path = policy.pathIn(namespace);
      if (!isLossAccepted(path) && !denialsByPath.containsKey(path)) {
        denialsByPath.put(path, readDenial(namespace, policy));
      }
      denialsByPath.getOrDefault(path, Optional.empty()).ifPresent(denials::add);
    }
    return denials;
  }

  private Optional<Restriction> readDenial(String namespace, PolicyName policy) throws IOException {
    return snapshot
        .findPolicy(namespace, policy)
        .filter(PolicyText::hasDeny)
        .map(text ->
            new Restriction.Denial(
                namespace,
                policy,
                PathPattern.allIn(namespace, text.deniedPaths()),
                !text.onlyDenies()));
  }
}
