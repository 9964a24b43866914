package vaultsnapshot.recovery.snapshot.seal;

import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import vaultsnapshot.core.config.Environment;
import vaultsnapshot.core.config.Secret;
import vaultsnapshot.core.config.VaultSettings;
import vaultsnapshot.core.errors.InputProblems;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.vault.VaultClient;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.core.vault.http.VaultRequest;
import vaultsnapshot.core.vault.http.VaultResponse;
import vaultsnapshot.vault.CliOperations;
import vaultsnapshot.vault.VaultVariables;

/**
 * Decrypts and encrypts through the transit engine of the Vault server that auto-unseals a cluster.
 * Blobs of a transit seal have no AES key, because the engine encrypts their content directly.
 *
 * @param variables name the transit server and key, because a snapshot contains neither
 * @param onKeyUse receives the key's name and the server's address before each decryption
 */
record TransitSeal(Map<String, String> variables, Consumer<String> onKeyUse) implements SealCipher {
  static final String VARIABLE_PREFIX = "VAULT_TRANSIT_SEAL_";
  private static final String NAME_REGEX = "\\w[\\w.@-]*";
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private static final Pattern WRONG_KEY_ERROR =
      Pattern.compile("authentication failed|invalid ciphertext|too new");

  private record Settings(
      VaultSettings server, Secret token, String mountPath, List<String> keyNames) {}

  private record Decrypted(String keyName, String plaintextBase64) {
    @Override
    public String toString() {
      return "content that " + keyName + " decrypted";
    }
  }

  @Override
  public String wrongKeyAdvice() {
    return "This transit key doesn't decrypt the snapshot. Set %sKEY_NAME to the key_name in the cluster's seal stanza. If you have switched keys since the snapshot, list both names: OLD_KEY,NEW_KEY."
        .formatted(VARIABLE_PREFIX);
  }

  @Override
  public byte[] unwrap(String keyId, byte[] wrappedKey) {
    return new byte[0]; // A transit blob has no AES key.
  }

  @Override
  public Optional<byte[]> decrypt(SealedBlob blob, byte[] unusedAesKey) throws IOException {
    return decrypt(parseSettings(), blob)
        .map(decryption -> Base64.getDecoder().decode(decryption.plaintextBase64()));
  }

  @Override
  public SealedBlob encrypt(SealedBlob template, byte[] content, byte[] unusedAesKey)
      throws IOException {
    Settings settings = parseSettings();
    // Decrypt the existing blob only to learn which of the configured keys the seal uses.
    String keyName =
        decrypt(settings, template)
            .orElseThrow(() ->
                new UnavailableKeyException(
                    "The transit key no longer decrypts the snapshot. Check whether someone replaced the key on the transit server while this command was running."))
            .keyName();
    Secret plaintext = new Secret(Base64.getEncoder().encodeToString(content));
    VaultResponse response = send(settings, "encrypt/" + keyName, "plaintext", plaintext);
    return template.withCiphertext(
        requireDataField(response, "ciphertext").getBytes(StandardCharsets.UTF_8));
  }

  @Override
  public boolean provesDifferentKeys(SealedBlob blob, SealedBlob other) throws IOException {
    Settings settings = parseSettings();
    return !decrypt(settings, blob)
        .map(Decrypted::keyName)
        .equals(decrypt(settings, other).map(Decrypted::keyName));
  }

  Optional<String> findKeyNameIfSeveral(SealedBlob blob) throws IOException {
    Settings settings = parseSettings();
    return settings.keyNames().size() > 1
        ? decrypt(settings, blob).map(Decrypted::keyName)
        : Optional.empty();
  }

  /** Tries each configured key, because the snapshot and the target can use different ones. */
  private Optional<Decrypted> decrypt(Settings settings, SealedBlob blob) throws IOException {
    Secret ciphertext = new Secret(new String(blob.ciphertext(), StandardCharsets.UTF_8));
    if (!blob.isTransit()) {
      return Optional.empty();
    }
    for (String keyName : settings.keyNames()) {
      onKeyUse.accept(
          "transit key %s at %s".formatted(keyName, settings.server().addresses().getFirst()));
      VaultResponse response = send(settings, "decrypt/" + keyName, "ciphertext", ciphertext);
      boolean isWrongKey =
          response.status() == 400 && WRONG_KEY_ERROR.matcher(response.body()).find();
      if (!isWrongKey) {
        return Optional.of(new Decrypted(keyName, requireDataField(response, "plaintext")));
      }
    }
    return Optional.empty();
  }

  private static VaultResponse send(Settings settings, String path, String field, Secret value)
      throws IOException {
    VaultRequest request =
        VaultRequest.of(CliOperations.TRANSIT_SEAL, "/v1/" + settings.mountPath() + "/" + path)
            .withToken(settings.token())
            .withBody(Json.of(field, value.value()), value);
    try (VaultClient server = new VaultClient(settings.server(), Instant.now().plus(TIMEOUT))) {
      return server.sender().send(server.addresses().getFirst(), request);
    } catch (VaultException unreachable) {
      throw new UnavailableKeyException(
          withTransitVariableNames(unreachable.getMessage()) + ".", unreachable);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new ClosedByInterruptException();
    }
  }

  private static String requireDataField(VaultResponse response, String name)
      throws UnavailableKeyException {
    return response
        .json()
        .flatMap(json -> Json.object(json, "data"))
        .flatMap(data -> Json.escapedText(data, name))
        .filter(text -> text.matches("(vault:v\\d+:)?[A-Za-z0-9+/]+={0,2}"))
        .orElseThrow(() ->
            new UnavailableKeyException(
                response.toException(failureAdvice(response)).getMessage()));
  }

  private static String failureAdvice(VaultResponse response) {
    return response.body().contains("too old")
        ? "Decryption requires an older version of the transit key, which is disabled. On the transit server,"
            + " lower the key's min_decryption_version."
        : ("Check that the transit server is unsealed and has the key, and that %sTOKEN has"
                + " the 'update' capability on %s.")
            .formatted(VARIABLE_PREFIX, response.request().path().substring("/v1/".length()));
  }

  /** Never falls back to {@code VAULT_ADDR} or {@code VAULT_TOKEN}, which are another server's. */
  private Settings parseSettings() throws UnavailableKeyException {
    // Rename the variables to VAULT_*, so that the usual parser reads them.
    Map<String, String> transitVariables = new HashMap<>(variables);
    transitVariables.keySet().removeIf(name -> name.startsWith("VAULT_"));
    variables.forEach((name, value) -> {
      if (name.startsWith(VARIABLE_PREFIX)) {
        transitVariables.put("VAULT_" + name.substring(VARIABLE_PREFIX.length()), value);
      }
    });
    Environment environment = new Environment(transitVariables, new InputProblems());
    environment.textOrAddProblem("VAULT_ADDR", "the address of the server with the transit key");
    String token =
        environment.textOrAddProblem(
            "VAULT_TOKEN", "a token with permission to use the transit key");
    String keyNames =
        environment.textOrAddProblem("VAULT_KEY_NAME", "the seal's key_name").replace(" ", "");
    String mount = environment.text("VAULT_MOUNT_PATH").orElse("transit").replaceAll("^/|/$", "");
    if (!keyNames.isEmpty() && !keyNames.matches("%s(,%s)*".formatted(NAME_REGEX, NAME_REGEX))) {
      environment
          .problems()
          .add("VAULT_KEY_NAME", "is invalid. Set it to one key name, or two separated by a comma");
    }
    if (!mount.matches("%s(/%s)*".formatted(NAME_REGEX, NAME_REGEX))) {
      environment
          .problems()
          .add("VAULT_MOUNT_PATH", "is invalid. Set it to a path such as transit or team/transit");
    }
    try {
      environment.problems().throwIfAny("Configuration error");
      VaultSettings server = VaultVariables.readSettings(environment);
      environment.problems().throwIfAny("Configuration error");
      return new Settings(server, new Secret(token), mount, List.of(keyNames.split(",", -1)));
    } catch (InvalidInputException invalid) {
      throw new UnavailableKeyException(
          "To decrypt, the CLI needs access to the Vault server that provides transit auto-unseal. "
              + withTransitVariableNames(String.join(". ", invalid.problems()))
              + ".",
          invalid);
    }
  }

  /** Omits the environment variables, which contain tokens. */
  @Override
  public String toString() {
    return "transit seal";
  }

  private static String withTransitVariableNames(String message) {
    return message.replaceAll("\\bVAULT_", VARIABLE_PREFIX);
  }
}
