package vaultsnapshot.recovery.recover.api;

import static vaultsnapshot.recovery.recover.api.CertificateAuthorities.CA_MISSING;
import static vaultsnapshot.recovery.recover.api.CertificateAuthorities.ISSUERS_CONFIG_PATH;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.Optional;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.errors.Failures;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.recovery.write.api.LiveMount;

/**
 * Reads and writes which issuer is a PKI mount's default. Importing an issuer can change that as a
 * side effect, so this class also says what must be corrected after an import.
 */
final class DefaultIssuer {
  private final LiveMount live;
  private final LiveIssuers liveIssuers;

  /** The mount's {@code config/issuers} in the snapshot. */
  private final JsonObject oldConfig;

  private final boolean wasUnsetDuringPlanning;

  DefaultIssuer(LiveMount live, LiveIssuers liveIssuers, JsonObject oldConfig)
      throws IOException, InterruptedException {
    this.live = live;
    this.liveIssuers = liveIssuers;
    this.oldConfig = oldConfig;
    this.wasUnsetDuringPlanning = !live.exists() || idIn(readConfig()).isEmpty();
  }

  /** Returns the default issuer's ID in a {@code config/issuers}, if it has one. */
  static Optional<String> idIn(JsonObject config) {
    return Json.text(config, "default").filter(id -> !id.isEmpty());
  }

  Optional<String> oldId() {
    return idIn(oldConfig);
  }

  JsonObject readConfig() throws IOException, InterruptedException {
    return live.read(ISSUERS_CONFIG_PATH).orElse(Json.of());
  }

  Optional<String> readId() throws IOException, InterruptedException {
    return idIn(readConfig());
  }

  /**
   * Returns the snapshot's {@code config/issuers}, with this issuer's current ID as the default.
   */
  JsonObject configFor(StoredIssuer issuer) throws ExplainedException {
    String id =
        liveIssuers.liveIdOf(issuer.id()).orElseThrow(() -> new ExplainedException(CA_MISSING));
    JsonObject config = oldConfig.deepCopy();
    config.addProperty("default", id);
    return config;
  }

  void setTo(StoredIssuer issuer) throws IOException, InterruptedException {
    live.write(ISSUERS_CONFIG_PATH, configFor(issuer));
  }

  /**
   * Returns whether an imported issuer should become the default: it was the snapshot's, the mount
   * had none during planning, and nobody else has set one since.
   */
  boolean shouldBe(StoredIssuer imported) throws IOException, InterruptedException {
    if (!wasUnsetDuringPlanning || !wasDefaultInSnapshot(imported)) {
      return false;
    }
    // Vault itself makes the first imported issuer the default, so that isn't anybody's choice.
    Optional<String> current = readId();
    return current.isEmpty() || liveIssuers.isInSnapshot(current.get());
  }

  /**
   * Returns whether importing an issuer has unintentionally made it the default. With {@code
   * default_follows_latest_issuer}, Vault makes each imported issuer the default.
   */
  boolean wasDisplacedBy(StoredIssuer imported, Optional<String> idBeforeImport)
      throws IOException, InterruptedException {
    if (idBeforeImport.isEmpty() || wasDefaultInSnapshot(imported)) {
      return false;
    }
    Optional<String> current = readId();
    return current.isPresent()
        && !current.equals(idBeforeImport)
        && current.equals(liveIssuers.liveIdOf(imported.id()));
  }

  void revertTo(String before) throws IOException, InterruptedException {
    try {
      live.write(ISSUERS_CONFIG_PATH, Json.of("default", before));
    } catch (VaultException failure) {
      throw new ExplainedException(
          "Vault made the imported CA the default issuer, and that couldn't be reverted: %s To revert it, run: vault write %s default=%s"
              .formatted(
                  Failures.messageAsSentence(failure),
                  live.api().vaultCliArguments(live.path() + ISSUERS_CONFIG_PATH),
                  Printable.shellWord(before)),
          failure);
    }
  }

  private boolean wasDefaultInSnapshot(StoredIssuer issuer) {
    return oldId().equals(Optional.of(issuer.id()));
  }
}
