package vaultsnapshot.recovery.recover.api;

import static vaultsnapshot.recovery.write.api.PkiComparer.ISSUER_FIELD;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.Optional;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.tasks.IoRunnable;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.compare.Difference;
import vaultsnapshot.recovery.compare.Difference.State;
import vaultsnapshot.recovery.compare.LiveComparison;
import vaultsnapshot.recovery.snapshot.products.ProductOptions;
import vaultsnapshot.recovery.write.api.ApiItem;
import vaultsnapshot.recovery.write.api.LiveMount;
import vaultsnapshot.recovery.write.api.PkiComparer;
import vaultsnapshot.recovery.write.api.SourceAndTargetProducts;

/** The roles of a PKI engine. Each refers to its issuer by name, by ID, or as {@code default}. */
record PkiRoles(
    LiveMount liveMount, SourceAndTargetProducts products, CertificateAuthorities authorities) {

  ApiItem item(String name, JsonObject storedRole) {
    JsonObject role = PkiComparer.toApiRole(storedRole);
    String issuerRef = Json.text(role, ISSUER_FIELD).orElse("");
    return new ApiItem(
            "roles/" + name,
            target -> compare(target, role),
            () -> authorities.differenceIfMissing(issuerRef))
        .withOmissions(() -> products.lostOptionNotes(ProductOptions.PKI_ROLE, storedRole))
        .withOmissions(() -> authorities.issuerWarningsFor(issuerRef));
  }

  private LiveComparison compare(String target, JsonObject role)
      throws IOException, InterruptedException {
    String issuerRef = Json.text(role, ISSUER_FIELD).orElse("");
    Optional<String> liveIssuerRef = authorities.toLiveIssuerRef(issuerRef);
    JsonObject wantedRole = role.deepCopy();
    // A missing issuer's ID is only shown in the plan. The write looks it up again, after imports.
    if (wantedRole.has(ISSUER_FIELD)) {
      wantedRole.addProperty(ISSUER_FIELD, liveIssuerRef.orElse(issuerRef + " (missing)"));
    }
    // Send all fields, because this endpoint resets any that the request leaves out.
    IoRunnable write =
        () -> {
          if (liveIssuerRef.isEmpty()) {
            throw new ExplainedException(CertificateAuthorities.CA_MISSING_MESSAGE);
          }
          liveMount.write(target, wantedRole);
        };
    Optional<JsonObject> currentRole = liveMount.read(target);
    Difference ifMissing = authorities.differenceIfMissing(issuerRef);
    if (currentRole.isEmpty()) {
      return new LiveComparison(ifMissing, write);
    }
    // An existing role is refused too if its issuer will still be missing after this run.
    if (liveIssuerRef.isEmpty() && ifMissing.state() == State.WONT_WRITE) {
      return LiveComparison.withoutWrite(ifMissing);
    }
    return new LiveComparison(PkiComparer.differenceOfRole(currentRole.get(), wantedRole), write);
  }
}
