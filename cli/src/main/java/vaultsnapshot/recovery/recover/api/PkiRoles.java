package vaultsnapshot.recovery.recover.api;

import static vaultsnapshot.recovery.write.api.PkiComparer.ISSUER;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.Optional;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.tasks.IoRunnable;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.compare.Difference.State;
import vaultsnapshot.recovery.compare.LiveComparison;
import vaultsnapshot.recovery.snapshot.products.ProductOptions;
import vaultsnapshot.recovery.write.api.ApiItem;
import vaultsnapshot.recovery.write.api.LiveMount;
import vaultsnapshot.recovery.write.api.PkiComparer;
import vaultsnapshot.recovery.write.api.SourceAndTargetProducts;

/** The roles of a PKI engine. Each refers to its issuer by name, by ID, or as {@code default}. */
final class PkiRoles {

  private final LiveMount live;
  private final SourceAndTargetProducts products;
  private final CertificateAuthorities authorities;

  PkiRoles(LiveMount live, SourceAndTargetProducts products, CertificateAuthorities authorities) {
    this.live = live;
    this.products = products;
    this.authorities = authorities;
  }

  ApiItem item(String name, JsonObject stored) {
    JsonObject role = PkiComparer.roleOf(stored);
    String reference = Json.text(role, ISSUER).orElse("");
    return new ApiItem(
            "roles/" + name,
            target -> compare(target, role),
            () -> authorities.whenMissing(reference))
        .withOmissions(() -> products.lostOptions(ProductOptions.PKI_ROLE, stored))
        .withOmissions(() -> authorities.issuerWarningsFor(reference));
  }

  private LiveComparison compare(String target, JsonObject role)
      throws IOException, InterruptedException {
    String reference = Json.text(role, ISSUER).orElse("");
    Optional<String> liveReference = authorities.liveReference(reference);
    JsonObject wanted = role.deepCopy();
    if (wanted.has(ISSUER)) {
      wanted.addProperty(ISSUER, liveReference.orElse(reference + " (missing)"));
    }
    // Send all fields, because this endpoint resets any that the request leaves out.
    IoRunnable write =
        () -> {
          if (liveReference.isEmpty()) {
            throw new ExplainedException(CertificateAuthorities.CA_MISSING);
          }
          live.write(target, wanted);
        };
    Optional<JsonObject> current = live.read(target);
    if (current.isEmpty()) {
      return new LiveComparison(authorities.whenMissing(reference), write);
    }
    if (liveReference.isEmpty() && authorities.whenMissing(reference).state() == State.FINAL) {
      return LiveComparison.of(authorities.whenMissing(reference));
    }
    return new LiveComparison(PkiComparer.differenceOfRole(current.get(), wanted), write);
  }
}
