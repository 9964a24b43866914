package vaultsnapshot.recovery.pause;

import com.google.gson.JsonObject;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.vault.DataApi;

/**
 * Checks in the service accounts that a recovery has left checked out in an LDAP library. The
 * check-in rotates their passwords, so that they work again.
 */
public final class LibraryCheckIn {
  private LibraryCheckIn() {}

  /** Only a recovery leaves accounts checked out without a borrower. */
  private static List<String> readAccountsAwaitingCheckIn(
      DataApi api, String engine, String library) throws VaultException, InterruptedException {
    JsonObject status = api.read(engine + "library/" + library + "/status").orElse(Json.of());
    JsonObject statusWithoutBorrower = Json.of("available", false);
    return status.keySet().stream()
        .filter(account -> statusWithoutBorrower.equals(status.get(account)))
        .toList();
  }

  /** Returns an error message with the command to run manually, if the check-in fails. */
  public static Optional<String> run(DataApi api, String engine, String library)
      throws InterruptedException {
    String path = engine + "library/manage/" + library + "/check-in";
    List<String> accounts = List.of("ACCOUNTS"); // The advice's placeholder, if the read fails.
    try {
      accounts = readAccountsAwaitingCheckIn(api, engine, library);
      if (!accounts.isEmpty()) {
        api.write(path, Json.of("service_account_names", accounts));
      }
      return Optional.empty();
    } catch (VaultException failure) {
      return Optional.of(
          "The LDAP library %slibrary/%s was recovered, but rotating its passwords failed: %s. Its accounts can't be checked out until you fix that error and check them in: vault write %s service_account_names=%s"
              .formatted(
                  engine,
                  library,
                  failure.getMessage(),
                  api.vaultCliArguments(path),
                  Printable.shellWord(String.join(",", accounts))));
    }
  }
}
