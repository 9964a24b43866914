package vaultsnapshot.recovery.write.api;

import com.google.gson.JsonObject;
import com.google.gson.annotations.SerializedName;
import java.io.IOException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.apply.AccessGain;
import vaultsnapshot.recovery.apply.Phase;
import vaultsnapshot.recovery.apply.WriteProbe;
import vaultsnapshot.recovery.apply.WriteStep;
import vaultsnapshot.recovery.compare.Difference.State;
import vaultsnapshot.recovery.compare.DifferenceAndWrite;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.OmissionReason;
import vaultsnapshot.recovery.plan.PlannedChange;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.snapshot.items.FieldRules;
import vaultsnapshot.recovery.snapshot.items.UpgradeRules;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.snapshot.names.PolicyName;
import vaultsnapshot.recovery.snapshot.products.ProductDifferences;
import vaultsnapshot.recovery.snapshot.products.StoredFields;
import vaultsnapshot.recovery.snapshot.storage.StoredJson;
import vaultsnapshot.recovery.tasks.IoConsumer;

/** Compares and writes ACL policies. */
public record Policies(MountClient systemMount, ServerProducts products) {
  public static final String PREFIX_IN_SYS = "policies/acl/";
  private static final String EXPIRATION = "expiration";

  /** The fields that we recover, and those that the server computes. Others are unsupported. */
  private static final Set<String> KNOWN_FIELDS =
      Set.of(
          "Raw",
          "Templated",
          "Expiration",
          "CASRequired",
          "AllowSlashesInIdentityTemplates",
          "AllowWildcardsInIdentityTemplates",
          "Version",
          "DataVersion",
          "Type",
          "Modified");

  /** A policy's storage record. Only OpenBao has the fields after {@code Templated}. */
  record StoredPolicy(
      @SerializedName("Raw") String text,
      @SerializedName("Templated") Optional<Boolean> templated,
      @SerializedName("Expiration") Optional<String> expiration,
      @SerializedName("CASRequired") Optional<Boolean> casRequired,
      @SerializedName("AllowSlashesInIdentityTemplates") Optional<Boolean> allowsSlashes,
      @SerializedName("AllowWildcardsInIdentityTemplates") Optional<Boolean> allowsWildcards) {}

  public static FullPath pathOf(String namespace, String policy) {
    return new PolicyName(policy).pathIn(namespace);
  }

  public static boolean isPolicy(String namespace, FullPath path) {
    return pathOf(namespace, "").covers(path);
  }

  /** Vault ignores the case of policy names. */
  public static Set<String> lowerCaseNames(Collection<String> names) {
    Set<String> lowerCaseNames = new HashSet<>();
    names.forEach(name -> lowerCaseNames.add(new PolicyName(name).text()));
    return lowerCaseNames;
  }

  public static Set<String> lowerCaseNamesNotIn(List<String> names, List<String> others) {
    Set<String> remainingNames = lowerCaseNames(names);
    remainingNames.removeAll(lowerCaseNames(others));
    return remainingNames;
  }

  public static List<WriteStep> checkAndWriteSteps(
      String namespace, PlannedChange change, WriteProbe probe, OperatorAccess operator) {
    String name = change.path().text().substring(pathOf(namespace, "").text().length());
    // The new text may widen the policy, that is, grant more. If it is the operator's policy, it
    // may also lock them out, so the write is delayed, and steps that attach the policy must wait.
    return List.of(
        WriteStep.ofCheck(namespace, List.of(change), probe),
        WriteStep.of(Phase.POLICY_TEXTS, namespace, List.of(change), probe)
            .asSelfContained()
            .withAccessGain(AccessGain.NONE.plusWidening(Set.of(name)))
            .withLockoutRiskIf(
                operator.namespace().equals(namespace) && operator.policies().contains(name),
                /* gainsThatMustWait= */ AccessGain.ofAttaching(Set.of(name))));
  }

  /** Converts the stored policies, keyed by name, except those that the server manages. */
  public void forEachItem(Map<String, JsonObject> policies, IoConsumer<ApiItem> receiver)
      throws IOException, InterruptedException {
    for (Map.Entry<String, JsonObject> policy : policies.entrySet()) {
      if (!UpgradeRules.isServerManagedPolicy(policy.getKey(), products.isSourceOpenBao())) {
        String name = PREFIX_IN_SYS + policy.getKey();
        JsonObject stored = policy.getValue();
        receiver.accept(
            new ApiItem(name, targetPath -> compareStored(targetPath, stored))
                .plusOmissions(() ->
                    OmissionReason.UNSUPPORTED_FIELDS.noteIfAny(
                        StoredFields.findUnknownFields(KNOWN_FIELDS, stored)))
                .plusOmissions(() -> products.lostFieldNotes(ProductDifferences.POLICY, stored)));
      }
    }
  }

  DifferenceAndWrite compareStored(String targetPath, JsonObject stored)
      throws IOException, InterruptedException {
    StoredPolicy policy = StoredJson.read("sys/" + targetPath, stored, StoredPolicy.class);
    return compare(targetPath, toRequestBody(policy));
  }

  private JsonObject toRequestBody(StoredPolicy policy) throws ExplainedException {
    Optional<Instant> expiration = policy.expiration().flatMap(Policies::parseTime);
    if (expiration.filter(Instant.now()::isAfter).isPresent()) {
      throw new ExplainedException(
          "This policy expired at %s, so it can't be recovered. To read it, run 'vault-snapshot open'."
              .formatted(expiration.get()));
    }
    if (!products.isTargetOpenBao()) {
      return Json.of("policy", policy.text());
    }
    // Vault always allows slashes in template values, so a templated policy from Vault needs this
    // option in OpenBao.
    boolean allowsSlashes =
        products.isSourceOpenBao()
            ? policy.allowsSlashes().orElse(false)
            : policy.templated().orElse(false);
    return Json.of(
        "policy",
        policy.text(),
        EXPIRATION,
        expiration.map(Instant::toString),
        "cas_required",
        policy.casRequired().orElse(false),
        "allow_slashes_in_identity_templates",
        allowsSlashes,
        "allow_wildcards_in_identity_templates",
        policy.allowsWildcards().orElse(false));
  }

  /** Returns empty for Go's zero time (in the year 1), which means unset. */
  private static Optional<Instant> parseTime(String text) {
    return Optional.of(text)
        .filter(time -> !time.startsWith("0001"))
        .map(time -> OffsetDateTime.parse(time).toInstant());
  }

  private DifferenceAndWrite compare(String targetPath, JsonObject wanted)
      throws IOException, InterruptedException {
    Optional<JsonObject> live = systemMount.read(targetPath);
    if (live.isPresent()) {
      // Compare the expiration in UTC, because the server shows it in its own time zone.
      Optional<Instant> expiration = Json.text(live.get(), EXPIRATION).flatMap(Policies::parseTime);
      live.get().addProperty(EXPIRATION, expiration.map(Instant::toString).orElse(""));
    }
    JsonObject body = wanted.deepCopy();
    if (products.isTargetOpenBao()) {
      // Use check-and-set, so that OpenBao refuses the write if the policy has changed since this
      // read. The value -1 requires that the policy doesn't exist.
      Optional<Long> version =
          live.isEmpty() ? Optional.of(-1L) : Json.wholeNumber(live.get(), "version");
      version.ifPresent(number -> body.addProperty("cas", number));
    }
    // Send the complete policy, because a write replaces all fields.
    FieldRules rules =
        FieldRules.forApiJson().markPolicyText("policy").ignoreFields("name version modified");
    DifferenceAndWrite comparison =
        new JsonComparer(wanted, rules)
            .compare(live, State.WOULD_OVERWRITE, _ -> systemMount.write(targetPath, body));
    Optional<String> expiration = Json.text(wanted, EXPIRATION);
    if (live.isPresent() || expiration.isEmpty()) {
      return comparison;
    }
    List<Note> notes = List.of(SideEffect.EXPIRES_AT.note(expiration.get()));
    return comparison.withDifference(comparison.difference().plusRemarks(State.MISSING, notes));
  }
}
