package vaultsnapshot.recovery.pause;

import com.google.gson.JsonObject;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.text.TerminalText;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.vault.LogicalApi;

/**
 * Checks in the service accounts that a recovery has left checked out in an LDAP library. The
 * check-in rotates their passwords, so that they work again.
 */
public final class LdapCheckIn {
  private LdapCheckIn() {}

  /** Only a recovery leaves accounts checked out without a borrower. */
  private static List<String> readPendingAccounts(LogicalApi api, String mountPath, String library)
      throws VaultException, InterruptedException {
    JsonObject status = api.read(mountPath + "library/" + library + "/status").orElse(Json.of());
    JsonObject statusWithoutBorrower = Json.of("available", false);
    return status.keySet().stream()
        .filter(account -> statusWithoutBorrower.equals(status.get(account)))
        .toList();
  }

  /** Returns an error message with the command to run manually, if the check-in fails. */
  public static Optional<String> run(LogicalApi api, String mountPath, String library)
      throws InterruptedException {
    String path = mountPath + "library/manage/" + library + "/check-in";
    List<String> accounts = List.of("ACCOUNTS"); // The advice's placeholder, if the read fails.
    try {
      accounts = readPendingAccounts(api, mountPath, library);
      if (!accounts.isEmpty()) {
        api.write(path, Json.of("service_account_names", accounts));
      }
      return Optional.empty();
    } catch (VaultException failure) {
      return Optional.of(
          "The LDAP library %slibrary/%s was recovered, but rotating its passwords failed: %s. Its accounts can't be checked out until you fix that error and check them in: vault write %s service_account_names=%s"
              .formatted(
                  mountPath,
                  library,
                  failure.getMessage(),
                  api.vaultCliArguments(path),
                  TerminalText.shellQuote(String.join(",", accounts))));
    }
  }
}
