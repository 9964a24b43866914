package vaultsnapshot.recovery.write;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import vaultsnapshot.core.vault.login.TokenStatus;
import vaultsnapshot.recovery.cluster.ClientPause;
import vaultsnapshot.recovery.cluster.RateLimits;
import vaultsnapshot.recovery.merge.DenyingPolicies;
import vaultsnapshot.recovery.merge.WantedWrite;
import vaultsnapshot.recovery.pause.CurrentCluster;
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.items.Identity;
import vaultsnapshot.recovery.snapshot.items.IdentityChange;
import vaultsnapshot.recovery.snapshot.items.IdentityStore;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;
import vaultsnapshot.recovery.snapshot.names.PolicyName;
import vaultsnapshot.recovery.snapshot.products.PolicyText;
import vaultsnapshot.recovery.snapshot.products.TokenRules;
import vaultsnapshot.recovery.snapshot.storage.StoredJson;
import vaultsnapshot.recovery.write.api.OperatorAccess;
import vaultsnapshot.vault.DataApi;

/**
 * Detects whether a plan could revoke the Vault token that the CLI itself uses, or remove
 * permissions that the token needs to finish the run.
 */
public final class OperatorTokenCheck {

  private final TokenStatus token;
  private final SnapshotMounts current;
  private final RateLimits limits;
  private final boolean openBao;
  private final List<IdentityChange> changes;
  private final Predicate<NamespacedMount> losesTokens;

  /**
   * Looks up the CLI's own token in the running cluster.
   *
   * @param changes all changes that the run makes to entities and groups
   * @param losesTokens tests whether the run moves or replaces an auth method of the running
   *     cluster, which invalidates the tokens that it issued
   */
  public OperatorTokenCheck(
      CurrentCluster cluster, List<IdentityChange> changes, Predicate<NamespacedMount> losesTokens)
      throws IOException, InterruptedException {
    this.token =
        DataApi.of(cluster.session(), "")
            .read("auth/token/lookup-self")
            .map(TokenStatus::read)
            .orElse(TokenStatus.UNKNOWN);
    this.current = cluster.mounts();
    this.limits = cluster.rateLimits();
    this.openBao = DataApi.of(cluster.session(), "").isOpenBao();
    this.changes = changes;
    this.losesTokens = losesTokens;
  }

  /**
   * Returns the reasons why the token would stop working in the middle of the run, or an empty list
   * if it stays valid.
   */
  List<Note> findRevocation() throws IOException {
    return withOtherTokenAdvice(revocations());
  }

  /**
   * Returns the reasons why it is unsafe to begin a pause with this token, or an empty list if it
   * is safe. The token must stay valid and also keep its permissions.
   *
   * @param isReplaced tests whether the run overwrites the ACL policy with a given name
   * @param written the policies that the pause writes, including those that it recreates
   */
  List<Note> findPauseRisks(Predicate<PolicyName> isReplaced, Map<PolicyName, PolicyText> written)
      throws IOException {
    List<Note> dangers = new ArrayList<>(revocations());
    Set<PolicyName> policies = PolicyName.allOf(token.policies());
    if (token.isRoot() || !dangers.isEmpty()) {
      return withOtherTokenAdvice(dangers);
    }
    Set<PolicyName> later = PolicyName.allOf(token.policies());
    if (!token.entityId().isEmpty()) {
      String prefix = current.storagePrefixOf(current.findMountOf("identity/").orElseThrow());
      IdentityStore before = IdentityStore.read(current.snapshot(), prefix);
      IdentityStore after =
          before.with(
              changes.stream().filter(change -> change.storagePrefix().equals(prefix)).toList());
      Optional<Identity> entity = before.get(token.entityId());
      if (entity.isPresent()) {
        policies.addAll(before.policiesOf(entity.get()));
        later.addAll(after.policiesOf(after.get(token.entityId()).orElseThrow()));
        dangers.addAll(changesOfEntity(entity.get(), before, after));
      }
    }
    policies.stream()
        .filter(isReplaced)
        .forEach(policy -> dangers.add(ItemProblem.TOKEN_POLICY_CHANGES.note(policy.text())));
    return withOtherTokenAdvice(
        dangers.isEmpty() ? policiesBlockingEndOfPause(policies, later, written) : dangers);
  }

  /**
   * Returns the policies that the token gains, and that would keep it from ending the pause. A
   * token still names a deleted policy, so it gets the recreated one at once.
   *
   * @param held the token's policies now
   * @param later the token's policies after the pause's writes
   */
  private List<Note> policiesBlockingEndOfPause(
      Set<PolicyName> held, Set<PolicyName> later, Map<PolicyName, PolicyText> written)
      throws IOException {
    List<PolicyName> gained =
        later.stream().filter(name -> written.containsKey(name) || !held.contains(name)).toList();
    if (gained.isEmpty()) {
      return List.of();
    }
    Map<PolicyName, PolicyText> texts = currentTexts(later);
    texts.putAll(written);
    texts.keySet().retainAll(later);
    TokenRules before = new TokenRules(currentTexts(held).values(), openBao);
    TokenRules after = new TokenRules(texts.values(), openBao);
    return gained.stream()
        .filter(texts::containsKey)
        .filter(name -> blocksEndOfPause(Objects.requireNonNull(texts.get(name)), before, after))
        .map(name -> ItemProblem.TOKEN_GAINS_DENIAL.note(name.text()))
        .toList();
  }

  private Map<PolicyName, PolicyText> currentTexts(Set<PolicyName> names) throws IOException {
    Map<PolicyName, PolicyText> texts = new HashMap<>();
    current
        .namespace("")
        .orElseThrow()
        .readPolicies(names)
        .forEach((name, stored) -> texts.put(new PolicyName(name), PolicyText.of(stored)));
    return texts;
  }

  private boolean blocksEndOfPause(PolicyText gained, TokenRules before, TokenRules after) {
    for (Map.Entry<String, List<String>> needed :
        ClientPause.capabilitiesToEnd(limits).entrySet()) {
      String path = needed.getKey();
      for (String capability : needed.getValue()) {
        Set<String> sent =
            capability.equals("update") ? ClientPause.parametersToEnd(limits) : Set.of();
        // A pause does without the optional quotas that the token can't write anyway.
        if (after.isDeniedBy(gained, capability, path)
            || (before.allows(capability, path)
                && after.isRestrictedBy(gained, capability, path, sent))) {
          return true;
        }
      }
    }
    return false;
  }

  private List<Note> revocations() throws IOException {
    List<Note> dangers = new ArrayList<>(lossOf(token.entityId(), changes));
    if (current.all().stream()
        .filter(mount -> mount.entry().isAuthMethod())
        .anyMatch(losesTokens)) {
      for (String login : loginsOfAncestors()) {
        current
            .findMountOf(login)
            .filter(losesTokens)
            .ifPresent(
                method -> dangers.add(ItemProblem.TOKEN_LOSES_MOUNT.noteAbout(method.path())));
      }
    }
    return dangers;
  }

  private static List<Note> lossOf(String entityId, List<IdentityChange> changes) {
    return changes.stream()
        .filter(change ->
            change.id().equals(entityId)
                && change.after().filter(entity -> !entity.isDisabled()).isEmpty())
        .map(change ->
            ItemProblem.TOKEN_LOSES_ENTITY.note(change.before().map(Identity::name).orElse("")))
        .toList();
  }

  /**
   * Returns the reasons why the token would stop working if these writes were made through the API.
   * Such writes never delete an entity, so the only reason is that they disable the token's entity.
   */
  static List<Note> findDisabling(OperatorAccess operator, List<WantedWrite.EntityOrGroup> writes) {
    return withOtherTokenAdvice(
        lossOf(
            operator.entityId(),
            writes.stream()
                .filter(write -> write.wanted().isPresent())
                .map(write -> write.asChange(""))
                .toList()));
  }

  /**
   * Returns the auth paths, such as {@code auth/userpass/login/alice}, that issued the token and
   * its ancestors. The ancestors matter because revoking a token also revokes its children.
   */
  private Set<String> loginsOfAncestors() throws IOException {
    Set<String> logins = new TreeSet<>(List.of(token.path()));
    if (token.isOrphan()) {
      return logins;
    }
    Map<String, StoredToken> byId = new HashMap<>();
    current
        .snapshot()
        .scan(
            List.of("sys/token/id/"),
            (key, content) -> {
              StoredToken stored =
                  StoredJson.read("sys/token/id/...", content.read(), StoredToken.class);
              byId.put(stored.id(), stored);
            });
    Optional<StoredToken> ancestor =
        byId.values().stream()
            .filter(stored -> token.accessor().equals(stored.accessor()))
            .findFirst();
    while (ancestor.isPresent()) {
      ancestor.get().path().ifPresent(logins::add);
      ancestor = ancestor.get().parent().map(byId::remove);
    }
    return logins;
  }

  private record StoredToken(
      String id, Optional<String> accessor, Optional<String> parent, Optional<String> path) {
    /** Omits all fields, because a stored token's ID is the secret token itself. */
    @Override
    public String toString() {
      return "token";
    }
  }

  private static List<Note> withOtherTokenAdvice(List<Note> dangers) {
    return dangers.isEmpty()
        ? List.of()
        : Stream.concat(dangers.stream(), Stream.of(ItemProblem.NEEDS_OTHER_TOKEN.note())).toList();
  }

  private List<Note> changesOfEntity(Identity entity, IdentityStore before, IdentityStore after)
      throws IOException {
    Identity changed = after.get(entity.id()).orElseThrow();
    // Treat any change to the entity as a danger, because policy templates can refer to each of its
    // fields.
    if (!changed.compareWithLater(entity).nonCredentialChanges().isEmpty()) {
      return List.of(ItemProblem.TOKEN_ENTITY_CHANGES.note(entity.name()));
    }
    Set<PolicyName> policiesNow = before.policiesOf(entity);
    Set<PolicyName> policiesLater = after.policiesOf(changed);
    List<Note> dangers = new ArrayList<>();
    for (PolicyName policy : policiesNow) {
      if (!policiesLater.contains(policy)) {
        dangers.add(ItemProblem.TOKEN_LOSES_POLICY.note(policy.text()));
      }
    }
    for (PolicyName policy :
        DenyingPolicies.among(policiesLater, current.namespace("").orElseThrow())) {
      if (!policiesNow.contains(policy)) {
        dangers.add(ItemProblem.TOKEN_GAINS_DENIAL.note(policy.text()));
      }
    }
    return dangers;
  }
}
