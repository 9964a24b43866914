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
import vaultsnapshot.recovery.compare.DifferenceAndWrite;
import vaultsnapshot.recovery.snapshot.products.ProductDifferences;
import vaultsnapshot.recovery.write.api.ApiItem;
import vaultsnapshot.recovery.write.api.MountClient;
import vaultsnapshot.recovery.write.api.PkiComparer;
import vaultsnapshot.recovery.write.api.ServerProducts;

/** The roles of a PKI engine. Each refers to its issuer by name, by ID, or as {@code default}. */
record PkiRoles(MountClient targetMount, ServerProducts products, PkiIssuers issuers) {

  ApiItem item(String name, JsonObject storedRole) {
    JsonObject role = PkiComparer.toApiRole(storedRole);
    String issuerRef = Json.text(role, ISSUER_FIELD).orElse("");
    return new ApiItem(
            "roles/" + name,
            path -> compare(path, role),
            /* differenceIfNoMount= */ () -> issuers.differenceOfMissingItem(issuerRef))
        .plusOmissions(() -> products.lostFieldNotes(ProductDifferences.PKI_ROLE, storedRole))
        .plusOmissions(() -> issuers.issuerNotesFor(issuerRef));
  }

  private DifferenceAndWrite compare(String path, JsonObject role)
      throws IOException, InterruptedException {
    String issuerRef = Json.text(role, ISSUER_FIELD).orElse("");
    Optional<String> liveIssuerRef = issuers.toLiveIssuerRef(issuerRef);
    JsonObject roleToWrite = role.deepCopy();
    // "(missing)" is never written: the role is compared again after the issuers are imported.
    if (roleToWrite.has(ISSUER_FIELD)) {
      roleToWrite.addProperty(ISSUER_FIELD, liveIssuerRef.orElse(issuerRef + " (missing)"));
    }
    // Send all fields, because this endpoint resets any that the request leaves out.
    IoRunnable write =
        () -> {
          if (liveIssuerRef.isEmpty()) {
            throw new ExplainedException(PkiIssuers.CA_MISSING_MESSAGE);
          }
          targetMount.write(path, roleToWrite);
        };
    Optional<JsonObject> currentRole = targetMount.read(path);
    Difference missingOrRefused = issuers.differenceOfMissingItem(issuerRef);
    if (currentRole.isEmpty()) {
      return new DifferenceAndWrite(missingOrRefused, write);
    }
    // An existing role is refused too if its issuer will still be missing after this run.
    if (liveIssuerRef.isEmpty() && missingOrRefused.state() == State.WONT_WRITE) {
      return DifferenceAndWrite.withNoOpWrite(missingOrRefused);
    }
    return new DifferenceAndWrite(
        PkiComparer.differenceOfRole(currentRole.get(), roleToWrite), write);
  }
}
