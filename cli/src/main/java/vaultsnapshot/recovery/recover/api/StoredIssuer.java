package vaultsnapshot.recovery.recover.api;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.annotations.SerializedName;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.OmissionReason;
import vaultsnapshot.recovery.snapshot.items.FieldRules;
import vaultsnapshot.recovery.snapshot.products.StoredFields;
import vaultsnapshot.recovery.write.api.JsonComparer;

/**
 * An issuer, which is a CA certificate with its settings, as a PKI engine stores it.
 *
 * @param manualChain the IDs of the issuers in its manually configured CA chain
 * @param usage the issuer's usage flags, as a bit mask
 * @param notAfterBehaviorCode says what happens if a certificate would outlive the CA
 */
record StoredIssuer(
    String id,
    Optional<String> name,
    String certificate,
    @SerializedName("key_id") Optional<String> keyId,
    @SerializedName("manual_chain") List<String> manualChain,
    Optional<Long> usage,
    @SerializedName("not_after_behavior") Optional<Long> notAfterBehaviorCode,
    @SerializedName("revocation_signature_algorithm") Optional<Long> crlAlgorithmCode,
    Optional<Boolean> revoked) {
  /** The recovered fields, and the computed ones. Any other is reported as unsupported. */
  private static final Set<String> KNOWN_FIELDS =
      Set.of(
          "name",
          "certificate",
          "key_id",
          "manual_chain",
          "usage",
          "not_after_behavior",
          "revocation_signature_algorithm",
          "revoked",
          "aia_uris",
          // The server computes the rest.
          "id",
          "ca_chain",
          "serial_number",
          "revocation_time",
          "revocation_time_utc",
          "last_modified",
          "version");

  private static final List<String> URL_FIELDS =
      List.of(
          "issuing_certificates",
          "crl_distribution_points",
          "delta_crl_distribution_points",
          "ocsp_servers");
  private static final Map<Integer, String> USAGE_NAMES =
      Map.of(1, "read-only", 2, "issuing-certificates", 4, "crl-signing", 8, "ocsp-signing");
  private static final Map<Long, String> NOT_AFTER_BEHAVIORS =
      Map.of(0L, "err", 1L, "truncate", 2L, "permit", 3L, "always_enforce_err");

  /** Omits 0, which lets the server choose, and Ed25519, whose keys have only one algorithm. */
  private static final Map<Long, String> SIGNATURE_ALGORITHMS =
      Map.of(
          4L, "SHA256WithRSA",
          5L, "SHA384WithRSA",
          6L, "SHA512WithRSA",
          10L, "ECDSAWithSHA256",
          11L, "ECDSAWithSHA384",
          12L, "ECDSAWithSHA512",
          13L, "SHA256WithRSAPSS",
          14L, "SHA384WithRSAPSS",
          15L, "SHA512WithRSAPSS");

  private static final long ED25519 = 16;

  StoredIssuer {
    name = name.filter(text -> !text.isEmpty());
    certificate = certificate.strip();
  }

  /** Converts the issuer's storage record to a request body, without {@code manual_chain}. */
  JsonObject settings(JsonObject record, boolean forOpenBao) {
    JsonObject urls = Json.objectOrEmpty(record, "aia_uris");
    JsonObject settings =
        Json.of(
            "issuer_name", name,
            "usage", usage.map(StoredIssuer::describeUsage),
            "leaf_not_after_behavior", notAfterBehavior(forOpenBao),
            "revocation_signature_algorithm", crlAlgorithmCode.map(SIGNATURE_ALGORITHMS::get),
            "enable_aia_url_templating", Json.bool(urls, "enable_templating"));
    URL_FIELDS.stream()
        .filter(urlField -> urls.get(urlField) instanceof JsonArray)
        .forEach(urlField -> settings.add(urlField, urls.get(urlField)));
    return settings;
  }

  JsonComparer settingsComparer(JsonObject record, boolean forOpenBao) {
    JsonObject settings = settings(record, forOpenBao);
    FieldRules rules =
        FieldRules.forApiJson()
            .ignoreFields("issuer_id key_id certificate ca_chain manual_chain")
            .ignoreFields("revoked revocation_time revocation_time_rfc3339");
    // The server chooses the settings that the request omits as unset or unsupported.
    Stream.of("usage", "leaf_not_after_behavior", "revocation_signature_algorithm")
        .filter(name -> !settings.has(name))
        .forEach(rules::ignoreFields);
    return new JsonComparer(settings, rules)
        .addFieldsAbsentWhenUnset(List.of("enable_aia_url_templating"));
  }

  /** Lists the stored fields and values that are lost, because {@link #settings} omits them. */
  List<Note> omissionNotes(JsonObject record, boolean forOpenBao) {
    List<String> lostFields = new ArrayList<>(StoredFields.findUnknownFields(KNOWN_FIELDS, record));
    Set<String> knownUrlFields = new HashSet<>(URL_FIELDS);
    knownUrlFields.add("enable_templating");
    lostFields.addAll(
        StoredFields.findUnknownFields(knownUrlFields, Json.objectOrEmpty(record, "aia_uris")));

    long algorithm = crlAlgorithmCode.orElse(0L);
    if (algorithm != 0 && algorithm != ED25519 && !SIGNATURE_ALGORITHMS.containsKey(algorithm)) {
      lostFields.add("revocation_signature_algorithm");
    }
    long firstUnknownUsageBit = 2L * Collections.max(USAGE_NAMES.keySet());
    if (usage.orElse(0L) >= firstUnknownUsageBit) {
      lostFields.add("usage");
    }
    List<Note> notes = new ArrayList<>(OmissionReason.UNSUPPORTED_FIELDS.noteIfAny(lostFields));
    if (notAfterBehaviorCode.isPresent() && notAfterBehavior(forOpenBao).isEmpty()) {
      notes.add(OmissionReason.UNSUPPORTED_RESTRICTION.note("leaf_not_after_behavior"));
    }
    return notes;
  }

  private Optional<String> notAfterBehavior(boolean forOpenBao) {
    return notAfterBehaviorCode
        .map(NOT_AFTER_BEHAVIORS::get)
        .filter(behavior -> !forOpenBao || !behavior.equals("always_enforce_err"));
  }

  /** Names a bit mask's usages as Vault does: sorted, and always with {@code read-only}. */
  private static String describeUsage(long usage) {
    return USAGE_NAMES.entrySet().stream()
        .filter(usageFlag -> ((usage | 1) & usageFlag.getKey()) != 0)
        .map(Map.Entry::getValue)
        .sorted()
        .collect(Collectors.joining(","));
  }
}
