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
import vaultsnapshot.recovery.cluster.RateLimits;
import vaultsnapshot.recovery.gate.PauseTokenCheck;
import vaultsnapshot.recovery.merge.DenyPolicies;
import vaultsnapshot.recovery.merge.WantedWrite;
import vaultsnapshot.recovery.pause.ClusterWithSnapshot;
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.items.Identity;
import vaultsnapshot.recovery.snapshot.items.IdentityChange;
import vaultsnapshot.recovery.snapshot.items.IdentityStore;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;
import vaultsnapshot.recovery.snapshot.names.PolicyName;
import vaultsnapshot.recovery.snapshot.products.PolicyText;
import vaultsnapshot.recovery.snapshot.products.TokenAcl;
import vaultsnapshot.recovery.snapshot.storage.StoredJson;
import vaultsnapshot.recovery.write.api.OperatorAccess;
import vaultsnapshot.vault.LogicalApi;

/** Detects whether a plan could revoke the CLI's token, or permissions that the run needs. */
public final class OperatorTokenCheck {
  private final TokenStatus token;
  private final SnapshotMounts currentMounts;
  private final RateLimits rateLimits;
  private final boolean isOpenBao;
  private final List<IdentityChange> identityChanges;
  private final Predicate<NamespacedMount> losesTokens;

  /**
   * Looks up the CLI's own token in the running cluster.
   *
   * @param identityChanges all changes that the run makes to entities and groups
   * @param losesTokens tests whether the run moves or replaces an auth method of the running
   *     cluster, which invalidates the tokens that it issued
   */
  public OperatorTokenCheck(
      ClusterWithSnapshot cluster,
      List<IdentityChange> identityChanges,
      Predicate<NamespacedMount> losesTokens)
      throws IOException, InterruptedException {
    this.token =
        LogicalApi.of(cluster.session(), "")
            .read("auth/token/lookup-self")
            .map(TokenStatus::fromJson)
            .orElse(TokenStatus.UNKNOWN);
    this.currentMounts = cluster.mounts();
    this.rateLimits = cluster.rateLimits();
    this.isOpenBao = LogicalApi.of(cluster.session(), "").isOpenBao();
    this.identityChanges = identityChanges;
    this.losesTokens = losesTokens;
  }

  /** Returns the reasons why the token would stop working in the middle of the run. */
  List<Note> findRisksWithoutPause() throws IOException {
    return withTokenAdvice(revocationRisks());
  }

  /**
   * Returns the reasons why it is unsafe to begin a pause with this token. There are three stages,
   * and the first that finds a risk ends the check. The token must stay valid. It must keep its
   * entity and policies, and inherit no new policy that now has any deny rule. Finally, no gained
   * policy may keep it from ending the pause, judged by the texts after the pause.
   *
   * @param isReplaced tests whether the run overwrites an existing ACL policy
   * @param writtenPolicies the policies that the pause writes, including those that it recreates
   */
  List<Note> findPauseRisks(
      Predicate<PolicyName> isReplaced, Map<PolicyName, PolicyText> writtenPolicies)
      throws IOException {
    List<Note> risks = new ArrayList<>(revocationRisks());
    Set<PolicyName> policiesBefore = PolicyName.setOf(token.policies());
    if (token.isRoot() || !risks.isEmpty()) {
      return withTokenAdvice(risks);
    }
    Set<PolicyName> policiesAfter = PolicyName.setOf(token.policies());
    if (!token.entityId().isEmpty()) {
      String prefix =
          currentMounts.storagePrefixOf(currentMounts.findMountOf("identity/").orElseThrow());
      IdentityStore before = IdentityStore.read(currentMounts.snapshot(), prefix);
      IdentityStore after =
          before.withChanges(
              identityChanges.stream()
                  .filter(change -> change.storagePrefix().equals(prefix))
                  .toList());
      Optional<Identity> entity = before.get(token.entityId());
      if (entity.isPresent()) {
        // The entity still exists afterwards, or the first stage would have reported it.
        policiesBefore.addAll(before.policiesOf(entity.get()));
        policiesAfter.addAll(after.policiesOf(after.get(token.entityId()).orElseThrow()));
        risks.addAll(entityChangeRisks(entity.get(), before, after));
      }
    }
    policiesBefore.stream()
        .filter(isReplaced)
        .forEach(policy -> risks.add(ItemProblem.TOKEN_POLICY_CHANGES.note(policy.text())));
    if (risks.isEmpty()) {
      risks.addAll(findEndOfPauseRisks(policiesBefore, policiesAfter, writtenPolicies));
    }
    return withTokenAdvice(risks);
  }

  /**
   * Returns the gained policies that would keep the token from ending the pause. Unlike the second
   * stage, this sees the texts that the pause writes, and restrictions other than deny rules. A
   * token still names a deleted policy, so it gains the recreated one at once.
   */
  private List<Note> findEndOfPauseRisks(
      Set<PolicyName> policiesBefore,
      Set<PolicyName> policiesAfter,
      Map<PolicyName, PolicyText> writtenPolicies)
      throws IOException {
    List<PolicyName> gained =
        policiesAfter.stream()
            .filter(name -> writtenPolicies.containsKey(name) || !policiesBefore.contains(name))
            .toList();
    if (gained.isEmpty()) {
      return List.of();
    }
    Map<PolicyName, PolicyText> texts = currentPolicyTexts(policiesAfter);
    texts.putAll(writtenPolicies);
    texts.keySet().retainAll(policiesAfter);
    TokenAcl aclBefore = new TokenAcl(currentPolicyTexts(policiesBefore).values(), isOpenBao);
    TokenAcl aclAfter = new TokenAcl(texts.values(), isOpenBao);
    return gained.stream()
        .filter(texts::containsKey)
        .filter(
            name -> blocksEndOfPause(Objects.requireNonNull(texts.get(name)), aclBefore, aclAfter))
        .map(name -> ItemProblem.TOKEN_GAINS_DENIAL.note(name.text()))
        .toList();
  }

  private Map<PolicyName, PolicyText> currentPolicyTexts(Set<PolicyName> names) throws IOException {
    Map<PolicyName, PolicyText> texts = new HashMap<>();
    currentMounts
        .namespace("")
        .orElseThrow()
        .readPolicies(names)
        .forEach((name, stored) -> texts.put(new PolicyName(name), PolicyText.of(stored)));
    return texts;
  }

  private boolean blocksEndOfPause(PolicyText gained, TokenAcl aclBefore, TokenAcl aclAfter) {
    for (Map.Entry<String, List<String>> requirement :
        PauseTokenCheck.capabilitiesToEnd(rateLimits).entrySet()) {
      String path = requirement.getKey();
      for (String capability : requirement.getValue()) {
        Set<String> sentParameters =
            capability.equals("update") ? PauseTokenCheck.endParameterNames(rateLimits) : Set.of();
        // A deny rule always counts. Other restrictions count only if the token may make the
        // request now, because a pause that it can't begin doesn't need to be ended.
        if (aclAfter.isDeniedBy(gained, capability, path)
            || (aclBefore.allows(capability, path)
                && aclAfter.isRestrictedBy(gained, capability, path, sentParameters))) {
          return true;
        }
      }
    }
    return false;
  }

  private List<Note> revocationRisks() throws IOException {
    List<Note> risks = new ArrayList<>(entityLossRisks(token.entityId(), identityChanges));
    if (currentMounts.all().stream()
        .filter(mount -> mount.tableEntry().isAuthMethod())
        .anyMatch(losesTokens)) {
      for (String loginPath : loginPathsOfTokenChain()) {
        currentMounts
            .findMountOf(loginPath)
            .filter(losesTokens)
            .ifPresent(method -> risks.add(ItemProblem.TOKEN_LOSES_MOUNT.noteAbout(method.path())));
      }
    }
    return risks;
  }

  private static List<Note> entityLossRisks(String entityId, List<IdentityChange> identityChanges) {
    return identityChanges.stream()
        .filter(change ->
            change.id().equals(entityId)
                && change.after().filter(entity -> !entity.isDisabled()).isEmpty())
        .map(change ->
            ItemProblem.TOKEN_LOSES_ENTITY.note(change.before().map(Identity::name).orElse("")))
        .toList();
  }

  /** API writes never delete an entity, so their only risk is to disable the token's entity. */
  static List<Note> findDisabledEntityRisks(
      OperatorAccess operator, List<WantedWrite.EntityOrGroup> writes) {
    return withTokenAdvice(
        entityLossRisks(
            operator.entityId(),
            writes.stream()
                .filter(write -> write.wanted().isPresent())
                .map(write -> write.toIdentityChange(/* shownPath= */ ""))
                .toList()));
  }

  /**
   * Returns the auth paths, such as {@code auth/userpass/login/alice}, that issued the token and
   * its ancestors. The ancestors matter because revoking a token also revokes its children.
   */
  private Set<String> loginPathsOfTokenChain() throws IOException {
    Set<String> loginPaths = new TreeSet<>(List.of(token.creationPath()));
    if (token.isOrphan()) {
      return loginPaths;
    }
    Map<String, StoredToken> tokensById = new HashMap<>();
    UnsealedSnapshot snapshot = currentMounts.snapshot();
    snapshot.scan(
        List.of("sys/token/id/"),
        (key, content) -> {
          StoredToken stored =
              StoredJson.read("sys/token/id/...", content.read(), StoredToken.class);
          tokensById.put(stored.id(), stored);
        });
    Optional<StoredToken> ancestor =
        tokensById.values().stream()
            .filter(stored -> token.accessor().equals(stored.accessor()))
            .findFirst();
    while (ancestor.isPresent()) {
      ancestor.get().path().ifPresent(loginPaths::add);
      // Removing each visited token ends the loop even if the parents form a cycle.
      ancestor = ancestor.get().parent().map(tokensById::remove);
    }
    return loginPaths;
  }

  private record StoredToken(
      String id, Optional<String> accessor, Optional<String> parent, Optional<String> path) {
    /** Omits all fields, because a stored token's ID is the secret token itself. */
    @Override
    public String toString() {
      return "token";
    }
  }

  private static List<Note> withTokenAdvice(List<Note> risks) {
    return risks.isEmpty()
        ? List.of()
        : Stream.concat(risks.stream(), Stream.of(ItemProblem.NEEDS_OTHER_TOKEN.note())).toList();
  }

  private List<Note> entityChangeRisks(Identity entity, IdentityStore before, IdentityStore after)
      throws IOException {
    Identity changedEntity = after.get(entity.id()).orElseThrow();
    // Policy templates can refer to any field of the entity, so only credentials may change.
    if (!changedEntity.changesNeededIn(entity).nonCredentialChanges().isEmpty()) {
      return List.of(ItemProblem.TOKEN_ENTITY_CHANGES.note(entity.name()));
    }
    Set<PolicyName> inheritedBefore = before.policiesOf(entity);
    Set<PolicyName> inheritedAfter = after.policiesOf(changedEntity);
    List<Note> risks = new ArrayList<>();
    for (PolicyName policy : inheritedBefore) {
      if (!inheritedAfter.contains(policy)) {
        risks.add(ItemProblem.TOKEN_LOSES_POLICY.note(policy.text()));
      }
    }
    for (PolicyName policy :
        DenyPolicies.readWithDenyRule(inheritedAfter, currentMounts.namespace("").orElseThrow())) {
      if (!inheritedBefore.contains(policy)) {
        risks.add(ItemProblem.TOKEN_GAINS_DENIAL.note(policy.text()));
      }
    }
    return risks;
  }
}
