package vaultsnapshot.recovery.recover.api;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.errors.Failures;
import vaultsnapshot.core.tasks.IoSupplier;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.text.TerminalText;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.recovery.apply.FollowUpFailed;
import vaultsnapshot.recovery.apply.StageProgress;
import vaultsnapshot.recovery.compare.Difference;
import vaultsnapshot.recovery.compare.DifferenceAndWrite;
import vaultsnapshot.recovery.pause.MountRepair;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.snapshot.items.ExpiryRule;
import vaultsnapshot.recovery.tasks.ParallelCalls;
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

  private final CrlSettings crlSettings;

  /**
   * Whether the run may change {@code config/crl} for a while. No client relies on a new engine's
   * CRL yet, and if the settings are selected, a second run repairs them after a crash.
   */
  private final boolean mayChangeSettings;

  /**
   * The certificate is base64-encoded DER. It has no expiry if Java can't parse it. The reason is a
   * code of RFC 5280, which Vault stores from 2.1.1 on, and otherwise 0 for "unspecified".
   */
  private record Revocation(
      String serial, String certificate, Optional<Instant> expiry, long reason) {
    boolean isExpired() {
      return expiry.filter(Instant.now().plus(EXPIRY_MARGIN)::isAfter).isPresent();
    }
  }

  private PkiRevocations(MountContext context, CrlSettings crlSettings) {
    this.targetMount = context.targetMount;
    this.crlSettings = crlSettings;
    this.mayChangeSettings = !targetMount.existedAtPlan() && context.isSelected(CrlSettings.PATH);
  }

  /** Returns the unexpired revocations of the CAs that this run recovers, if there are any. */
  static Optional<PkiRevocations> find(
      MountContext context, PkiIssuers issuers, CrlSettings crlSettings) throws IOException {
    // Another engine may have the CAs without their revocations, as after an interrupted run.
    boolean isOriginalEngine =
        context.targetMount.existedAtPlan()
            && context.targetMount.uuid().equals(context.oldMount.uuid());
    Set<String> issuerIds = issuers.recoveredIds(/* onlyMissing= */ isOriginalEngine);
    if (issuerIds.isEmpty()) {
      return Optional.empty();
    }

    PkiRevocations found = new PkiRevocations(context, crlSettings);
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
                  ExpiryRule.fromCertificate(CERTIFICATE_FIELD).expiryTimeOf(record),
                  Json.wholeNumber(record, "reason_code").orElse(0L));
          // An issuer's own revocation is written with the issuer, through another endpoint.
          if (issuerIds.contains(Json.text(record, "issuer_id").orElse(""))
              && !revocation.isExpired()
              && !issuers.hasCertificate(revocation.certificate())) {
            found.revocations.add(revocation);
          }
        });
    return found.revocations.isEmpty() ? Optional.empty() : Optional.of(found);
  }

  ApiItem item(StageProgress progress) {
    // The count is fixed, because a difference that changes before its write counts as an edit.
    Difference missing =
        Difference.of(
            Difference.State.MISSING,
            List.of(SideEffect.REVOKES_CERTIFICATES.note(revocations.size())));
    return new ApiItem(
        NAME,
        _ ->
            new DifferenceAndWrite(
                isAnyValid() ? missing : Difference.SAME, () -> revokeAll(progress)),
        () -> missing);
  }

  /** Returns the rules that the token lacks. A token that can't ask may still have them. */
  List<String> findMissingRules() throws IOException, InterruptedException {
    Map<String, String> capabilitiesByName = new TreeMap<>(Map.of("revoke", "update"));
    if (crlSettings.wantsAutoRebuild()) {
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
    // An unfinished run rarely reaches the last one, so that usually saves reading the others.
    return isValid(revocations.getLast())
        || !ParallelCalls.filter(targetMount.api().parallelism(), revocations, this::isValid)
            .isEmpty();
  }

  private boolean isValid(Revocation revocation) throws IOException, InterruptedException {
    return !revocation.isExpired()
        && targetMount
                .read("cert/" + revocation.serial())
                .flatMap(certificate -> Json.wholeNumber(certificate, "revocation_time"))
                .orElse(0L)
            == 0;
  }

  private void revokeAll(StageProgress progress) throws IOException, InterruptedException {
    Batch batch = new Batch(progress);
    boolean needsRebuild = crlSettings.mayDeferRebuilds();
    if (mayChangeSettings && !needsRebuild && crlSettings.tryToDeferRebuilds()) {
      try {
        batch.revokeInParallel();
      } catch (IOException | InterruptedException | RuntimeException failure) {
        writeSettingsDespite(failure);
        throw failure;
      }
      crlSettings.writeWanted();
    } else {
      batch.revokeInTurn();
    }

    Optional<String> crlError =
        needsRebuild
            ? MountRepair.rebuildCrls(targetMount.api(), targetMount.path())
            : Optional.empty();
    batch.requireNoneRefused();
    if (crlError.isPresent()) {
      throw new FollowUpFailed(crlError.get());
    }
  }

  /** Puts the revocations so far on the CRL. If that fails too, a second run does it. */
  private void writeSettingsDespite(Exception failure) throws InterruptedException {
    try {
      crlSettings.writeWanted();
    } catch (IOException secondFailure) {
      failure.addSuppressed(secondFailure);
    }
  }

  /** One pass over the revocations. If Vault rejects one, the others are still sent. */
  private final class Batch {
    private final StageProgress progress;
    private final AtomicInteger doneCount = new AtomicInteger();
    private final NavigableMap<String, String> errorsBySerial = new ConcurrentSkipListMap<>();

    Batch(StageProgress progress) {
      this.progress = progress;
    }

    void revokeInTurn() throws IOException, InterruptedException {
      for (Revocation revocation : revocations) {
        revoke(revocation);
      }
    }

    void revokeInParallel() throws IOException, InterruptedException {
      ParallelCalls.run(
          targetMount.api().parallelism(),
          calls -> {
            for (Revocation revocation : revocations) {
              calls.add(() -> revoke(revocation));
            }
          });
    }

    private void revoke(Revocation revocation) throws IOException, InterruptedException {
      try {
        // Revoking a certificate twice does no harm, and a new engine has revoked none.
        if (targetMount.existedAtPlan() ? isValid(revocation) : !revocation.isExpired()) {
          targetMount.write("revoke", toRequest(revocation));
        }
      } catch (VaultException failure) {
        if (failure.canRetry()) {
          // Fail now if Vault is down. Otherwise, each further request would time out.
          targetMount.api().requireReachable();
        }
        errorsBySerial.put(revocation.serial(), Failures.message(failure));
      }
      progress.show("Revoking certificates", doneCount.incrementAndGet(), revocations.size());
    }

    void requireNoneRefused() throws ExplainedException {
      if (!errorsBySerial.isEmpty()) {
        throw new ExplainedException(
            "These revoked certificates are valid again, because Vault didn't revoke them: %s. The last error was: %s"
                .formatted(
                    TerminalText.escapeLine(String.join(", ", errorsBySerial.keySet())),
                    errorsBySerial.lastEntry().getValue()));
      }
    }
  }

  private static JsonObject toRequest(Revocation revocation) {
    // A new engine has no record of the certificate, so its serial number isn't enough.
    JsonObject body = Json.of("certificate", toPem(revocation.certificate()));
    if (revocation.reason() != 0) {
      body.addProperty("revocation_reason", revocation.reason());
    }
    return body;
  }

  private static String toPem(String base64) {
    return "-----BEGIN CERTIFICATE-----\n" + base64 + "\n-----END CERTIFICATE-----";
  }
}
