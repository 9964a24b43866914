package vaultsnapshot.vault;

import com.google.gson.JsonObject;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.core.vault.http.VaultOperation;
import vaultsnapshot.core.vault.http.VaultRequest;
import vaultsnapshot.core.vault.http.VaultResponse;

/** Reads the active node's state, such as its mounts, in-flight requests and clock. */
public record StatusApi(VaultSession session) {
  /** Returns the response's {@code data}, or empty if refused, as for an unknown path or a 403. */
  public Optional<JsonObject> readUnlessRefused(VaultOperation operation)
      throws VaultException, InterruptedException {
    VaultResponse response = session.send(operation);
    return isRefused(response) ? Optional.empty() : Optional.of(response.requireData());
  }

  /**
   * Returns the node's in-flight requests, as a map from request ID to a text such as "PUT
   * secret/app". Returns empty before Vault 1.10, or if the token may not see them.
   */
  public Optional<Map<String, String>> listInFlightRequests()
      throws VaultException, InterruptedException {
    VaultResponse response = session.send(CliOperations.RUNNING_REQUESTS);
    if (isRefused(response)) {
      return Optional.empty();
    }
    JsonObject json =
        response
            .requireSuccess()
            .json()
            .orElseThrow(() -> response.missingContentError("JSON object"));
    Map<String, String> requests = new HashMap<>();
    for (String id : json.keySet()) {
      JsonObject request = Json.objectOrEmpty(json, id);
      String method = Json.text(request, "request_method").orElse("");
      String path = Json.text(request, "request_path").orElse("").replaceFirst("^/v1/", "");
      requests.put(id, method + " " + path);
    }
    return Optional.of(requests);
  }

  /** Returns the time of the node's clock, in whole seconds. */
  public Optional<Instant> readServerTime() throws VaultException, InterruptedException {
    VaultRequest request = VaultRequest.of(VaultOperation.HEALTH);
    VaultResponse response = session.client().sender().send(session.node().address(), request);
    return response
        .json()
        .flatMap(health -> Json.wholeNumber(health, "server_time_utc"))
        .map(Instant::ofEpochSecond);
  }

  private static boolean isRefused(VaultResponse response) {
    return response.hasVaultErrors() && response.status() / 100 == 4 && response.status() != 429;
  }
}
