package vaultsnapshot.recovery.recover.api;

import static vaultsnapshot.recovery.recover.api.PkiIssuers.CA_MISSING_MESSAGE;
import static vaultsnapshot.recovery.recover.api.PkiIssuers.ISSUERS_CONFIG_PATH;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.Optional;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.errors.Failures;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.text.TerminalText;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.recovery.write.api.MountClient;

/**
 * Reads and writes which issuer is a PKI mount's default. Importing an issuer can change that as a
 * side effect, so this class also says what must be corrected after an import.
 */
final class DefaultIssuer {
  private final MountClient targetMount;
  private final LiveIssuers liveIssuers;
  private final JsonObject snapshotConfig;
  private final boolean wasUnsetDuringPlanning;

  /** Reads the live default, so it must be called during planning, before any import. */
  DefaultIssuer(MountClient targetMount, LiveIssuers liveIssuers, JsonObject snapshotConfig)
      throws IOException, InterruptedException {
    this.targetMount = targetMount;
    this.liveIssuers = liveIssuers;
    this.snapshotConfig = snapshotConfig;
    this.wasUnsetDuringPlanning = !targetMount.existedAtPlan() || idIn(readConfig()).isEmpty();
  }

  static Optional<String> idIn(JsonObject config) {
    return Json.text(config, "default").filter(id -> !id.isEmpty());
  }

  Optional<String> idInSnapshot() {
    return idIn(snapshotConfig);
  }

  JsonObject readConfig() throws IOException, InterruptedException {
    return targetMount.read(ISSUERS_CONFIG_PATH).orElse(Json.of());
  }

  Optional<String> readId() throws IOException, InterruptedException {
    return idIn(readConfig());
  }

  /** Returns the snapshot's configuration, with this issuer's live ID as the default. */
  JsonObject configFor(StoredIssuer issuer) throws ExplainedException {
    String id =
        liveIssuers
            .liveIdOf(issuer.id())
            .orElseThrow(() -> new ExplainedException(CA_MISSING_MESSAGE));
    JsonObject config = snapshotConfig.deepCopy();
    config.addProperty("default", id);
    return config;
  }

  void setTo(StoredIssuer issuer) throws IOException, InterruptedException {
    targetMount.write(ISSUERS_CONFIG_PATH, configFor(issuer));
  }

  /** The snapshot's default is set only if the mount had none, and nobody has chosen one since. */
  boolean shouldBecomeDefault(StoredIssuer imported) throws IOException, InterruptedException {
    if (!wasUnsetDuringPlanning || !wasDefaultInSnapshot(imported)) {
      return false;
    }
    // Vault itself makes the first imported issuer the default, so that isn't anybody's choice.
    Optional<String> currentId = readId();
    return currentId.isEmpty() || liveIssuers.isInSnapshot(currentId.get());
  }

  /** With {@code default_follows_latest_issuer}, Vault makes each imported issuer the default. */
  boolean wasChangedByImport(StoredIssuer imported, Optional<String> idBeforeImport)
      throws IOException, InterruptedException {
    if (idBeforeImport.isEmpty() || wasDefaultInSnapshot(imported)) {
      return false;
    }
    Optional<String> currentId = readId();
    return currentId.isPresent()
        && !currentId.equals(idBeforeImport)
        && currentId.equals(liveIssuers.liveIdOf(imported.id()));
  }

  void revertTo(String previousId) throws IOException, InterruptedException {
    try {
      targetMount.write(ISSUERS_CONFIG_PATH, Json.of("default", previousId));
    } catch (VaultException failure) {
      throw new ExplainedException(
          "Vault made the imported CA the default issuer, and that couldn't be reverted: %s To revert it, run: vault write %s default=%s"
              .formatted(
                  Failures.messageAsSentence(failure),
                  targetMount.api().vaultCliArguments(targetMount.path() + ISSUERS_CONFIG_PATH),
                  TerminalText.shellQuote(previousId)),
          failure);
    }
  }

  private boolean wasDefaultInSnapshot(StoredIssuer issuer) {
    return idInSnapshot().equals(Optional.of(issuer.id()));
  }
}
