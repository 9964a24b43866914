package vaultsnapshot.recovery.recover.api;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.errors.Failures;
import vaultsnapshot.core.tasks.IoSupplier;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.text.TerminalText;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.recovery.apply.FollowUpFailed;
import vaultsnapshot.recovery.compare.Difference;
import vaultsnapshot.recovery.compare.DifferenceAndWrite;
import vaultsnapshot.recovery.pause.MountRepair;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.snapshot.items.ExpiryRule;
import vaultsnapshot.recovery.write.api.ApiItem;
import vaultsnapshot.recovery.write.api.MountClient;

/**
 * The revocations that return with the CAs of a PKI engine, as a single item. An imported CA starts
 * with an empty CRL, so clients would accept its revoked certificates again.
 */
final class PkiRevocations {
  /** The item is named after the endpoint that lists revoked certificates. */
  static final String NAME = "certs/revoked";

  private static final String RECORD_PREFIX = "revoked/";
  private static final String CERTIFICATE_FIELD = "certificate_bytes";

  /** Vault refuses to revoke a certificate that expires within two seconds. */
  private static final Duration EXPIRY_MARGIN = Duration.ofSeconds(5);

  private final MountClient targetMount;
  private final List<Revocation> revocations = new ArrayList<>();

  /** With {@code auto_rebuild}, a revocation doesn't reach the CRL until its next rebuild. */
  private final boolean needsCrlRebuild;

  /** The certificate is base64-encoded DER. It has no expiry if Java can't parse it. */
  private record Revocation(String serial, String certificate, Optional<Instant> expiry) {
    boolean isExpired() {
      return expiry.filter(Instant.now().plus(EXPIRY_MARGIN)::isAfter).isPresent();
    }
  }

  private PkiRevocations(MountClient targetMount, boolean needsCrlRebuild) {
    this.targetMount = targetMount;
    this.needsCrlRebuild = needsCrlRebuild;
  }

  /** Returns the unexpired revocations of the CAs that this run recovers, if there are any. */
  static Optional<PkiRevocations> find(
      MountContext context, PkiIssuers issuers, JsonObject crlConfig) throws IOException {
    // Another engine may have the CAs without their revocations, as after an interrupted run.
    boolean isOriginalEngine =
        context.targetMount.existedAtPlan()
            && context.targetMount.uuid().equals(context.oldMount.uuid());
    Set<String> issuerIds = issuers.recoveredIds(/* onlyMissing= */ isOriginalEngine);
    if (issuerIds.isEmpty()) {
      return Optional.empty();
    }

    PkiRevocations found =
        new PkiRevocations(context.targetMount, Json.bool(crlConfig, "auto_rebuild").orElse(false));
    Map<String, JsonObject> records =
        context
            .oldNamespace()
            .readJsonRecords(context.oldMount.tableEntry(), Pattern.compile(RECORD_PREFIX + ".+"));
    PkiItems.recordsUnder(records, RECORD_PREFIX)
        .forEach((serial, record) -> {
          Revocation revocation =
              new Revocation(
                  serial.replace('-', ':'),
                  Json.text(record, CERTIFICATE_FIELD).orElse(""),
                  ExpiryRule.fromCertificate(CERTIFICATE_FIELD).expiryTimeOf(record));
          // An issuer's own revocation is written with the issuer, through another endpoint.
          if (issuerIds.contains(Json.text(record, "issuer_id").orElse(""))
              && !revocation.isExpired()
              && !issuers.hasCertificate(revocation.certificate())) {
            found.revocations.add(revocation);
          }
        });
    return found.revocations.isEmpty() ? Optional.empty() : Optional.of(found);
  }

  ApiItem item() {
    // The count is fixed, because a difference that changes before its write counts as an edit.
    Difference missing =
        Difference.of(
            Difference.State.MISSING,
            List.of(SideEffect.REVOKES_CERTIFICATES.note(revocations.size())));
    return new ApiItem(
        NAME,
        _ -> new DifferenceAndWrite(isAnyValid() ? missing : Difference.SAME, this::revokeAll),
        () -> missing);
  }

  /** Returns the rules that the token lacks. A token that can't ask may still have them. */
  List<String> findMissingRules() throws IOException, InterruptedException {
    Map<String, String> capabilitiesByName = new TreeMap<>(Map.of("revoke", "update"));
    if (needsCrlRebuild) {
      capabilitiesByName.put("crl/rotate", "read");
    }
    List<String> rules = new ArrayList<>();
    for (Map.Entry<String, String> needed : capabilitiesByName.entrySet()) {
      String path = targetMount.path() + needed.getKey();
      boolean isDenied =
          IoSupplier.emptyOnPermanentFailure(
                  () -> targetMount.api().write("sys/capabilities-self", Json.of("path", path)))
              .map(response -> Json.textList(response, "capabilities"))
              .filter(granted -> !granted.contains("root") && !granted.contains(needed.getValue()))
              .isPresent();
      if (isDenied) {
        rules.add("path \"%s\" { capabilities = [\"%s\"] }".formatted(path, needed.getValue()));
      }
    }
    return rules;
  }

  private boolean isAnyValid() throws IOException, InterruptedException {
    for (Revocation revocation : revocations) {
      if (isValid(revocation)) {
        return true;
      }
    }
    return false;
  }

  private boolean isValid(Revocation revocation) throws IOException, InterruptedException {
    return !revocation.isExpired()
        && targetMount
                .read("cert/" + revocation.serial())
                .flatMap(certificate -> Json.wholeNumber(certificate, "revocation_time"))
                .orElse(0L)
            == 0;
  }

  /** If Vault rejects one revocation, the remaining certificates are still revoked. */
  private void revokeAll() throws IOException, InterruptedException {
    List<String> refusedSerials = new ArrayList<>();
    String lastError = "";
    for (Revocation revocation : revocations) {
      try {
        if (isValid(revocation)) {
          // A new engine has no record of the certificate, so its serial number isn't enough.
          targetMount.write("revoke", Json.of("certificate", toPem(revocation.certificate())));
        }
      } catch (VaultException failure) {
        if (failure.canRetry()) {
          // Fail now if Vault is down. Otherwise, each further request would time out.
          targetMount.api().requireReachable();
        }
        refusedSerials.add(revocation.serial());
        lastError = Failures.message(failure);
      }
    }

    Optional<String> crlError =
        needsCrlRebuild
            ? MountRepair.rebuildCrls(targetMount.api(), targetMount.path())
            : Optional.empty();
    if (!refusedSerials.isEmpty()) {
      throw new ExplainedException(
          "These revoked certificates are valid again, because Vault didn't revoke them: %s. The last error was: %s"
              .formatted(TerminalText.escapeLine(String.join(", ", refusedSerials)), lastError));
    }
    if (crlError.isPresent()) {
      throw new FollowUpFailed(crlError.get());
    }
  }

  private static String toPem(String base64) {
    return "-----BEGIN CERTIFICATE-----\n" + base64 + "\n-----END CERTIFICATE-----";
  }
}
