package vaultsnapshot.recovery.recover.online;

import com.google.gson.JsonObject;
import com.google.gson.annotations.SerializedName;
import java.io.IOException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.tasks.Receiver;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.vault.DataApi;
import vaultsnapshot.recovery.products.ProductOptions;
import vaultsnapshot.recovery.products.StoredFields;
import vaultsnapshot.recovery.snapshot.Content;
import vaultsnapshot.recovery.snapshot.storage.StoredJson;

/**
 * Policies.
 *
 * @param policies by their names
 */
record Policies(DataApi api, Products products, Map<String, JsonObject> policies)
    implements ApiItems {
  static final String PATH = "sys/policies/acl/";
  private static final Pattern PATHS = Pattern.compile("sys/polic(?:y|ies/acl)(?:/(.*))?");

  /** Vault writes these itself, and refuses changes. */
  private static final Set<String> BUILT_IN = Set.of("root", "response-wrapping", "control-group");

  /** The fields of {@link Stored}, and those that the server computes. */
  private static final Set<String> KNOWN =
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

  /** Only OpenBao has the fields after the second. */
  record Stored(
      @SerializedName("Raw") String text,
      @SerializedName("Templated") Optional<Boolean> templated,
      @SerializedName("Expiration") Optional<String> expiration,
      @SerializedName("CASRequired") Optional<Boolean> casRequired,
      @SerializedName("AllowSlashesInIdentityTemplates") Optional<Boolean> allowsSlashes,
      @SerializedName("AllowWildcardsInIdentityTemplates") Optional<Boolean> allowsWildcards) {}

  /** Returns the API's path if this is one of a policy. Vault stores their names in lower case. */
  static String apiPath(String path) {
    Matcher policy = PATHS.matcher(path);
    return policy.matches()
        ? PATH + (policy.group(1) == null ? "" : policy.group(1).toLowerCase(Locale.ROOT))
        : path;
  }

  @Override
  public void read(Receiver<Item> receiver) throws IOException, InterruptedException {
    for (Map.Entry<String, JsonObject> policy : policies.entrySet()) {
      if (!BUILT_IN.contains(policy.getKey())) {
        String path = PATH + policy.getKey();
        JsonObject stored = policy.getValue();
        Content<JsonObject> wanted = () -> body(StoredJson.read(path, stored, Stored.class));
        receiver.accept(
            new Item(
                    path,
                    target -> compare(target, wanted.read()),
                    target -> write(target, wanted.read()))
                .losing(() -> StoredFields.otherThan(KNOWN, stored))
                .losing(() -> products.lostOptions(ProductOptions.POLICY, stored)));
      }
    }
  }

  private JsonObject body(Stored policy) throws ExplainedException {
    Optional<Instant> end = policy.expiration().flatMap(Policies::time);
    if (end.filter(Instant.now()::isAfter).isPresent()) {
      throw new ExplainedException(
          "It expired at %s. To read it, run 'vault-snapshot open'.".formatted(end.get()));
    }
    if (!products.toOpenBao()) {
      return Json.of("policy", policy.text());
    }
    // Vault always fills a template with a value that has a slash.
    boolean slashes =
        products.fromOpenBao()
            ? policy.allowsSlashes().orElse(false)
            : policy.templated().orElse(false);
    return Json.of(
        "policy", policy.text(),
        "expiration", end.map(Instant::toString),
        "cas_required", policy.casRequired().orElse(false),
        "allow_slashes_in_identity_templates", slashes,
        "allow_wildcards_in_identity_templates", policy.allowsWildcards().orElse(false));
  }

  /** Go stores the year 1 if there is no time. */
  private static Optional<Instant> time(String text) {
    return Optional.of(text)
        .filter(time -> !time.startsWith("0001"))
        .map(time -> OffsetDateTime.parse(time).toInstant());
  }

  private Difference compare(String target, JsonObject wanted)
      throws IOException, InterruptedException {
    Optional<JsonObject> live = api.read(target);
    Optional<String> end = Json.text(wanted, "expiration");
    if (live.isEmpty()) {
      return new Difference(
          Difference.State.MISSING, 0, end.map("it expires at "::concat).stream().toList());
    }
    JsonObject others = wanted.deepCopy();
    others.remove("expiration");
    Difference difference = Difference.ofSettings(others, live.get());
    List<String> changes = new ArrayList<>(difference.remarks());
    changes.replaceAll(change -> change.replace("change policy", "change the text"));
    if (!end.flatMap(Policies::time)
        .equals(Json.text(live.get(), "expiration").flatMap(Policies::time))) {
      changes.add("change expiration");
    }
    return changes.isEmpty()
        ? difference
        : new Difference(
            Difference.State.LOSES_VALUE, live.get().hashCode(), changes, difference.lost());
  }

  private void write(String target, JsonObject wanted) throws IOException, InterruptedException {
    if (products.toOpenBao()) {
      // A policy can demand the number of its present version. -1 means that there is none.
      Optional<JsonObject> live = api.read(target);
      (live.isEmpty() ? Optional.of(-1L) : Json.wholeNumber(live.get(), "version"))
          .ifPresent(version -> wanted.addProperty("cas", version));
    }
    api.write(target, wanted);
  }

  /** Leaves out the cluster's data. */
  @Override
  public String toString() {
    return PATH;
  }
}
