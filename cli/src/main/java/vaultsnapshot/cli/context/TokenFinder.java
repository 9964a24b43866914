package vaultsnapshot.cli.context;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import vaultsnapshot.account.HomeDirectory;
import vaultsnapshot.core.config.Environment;
import vaultsnapshot.core.errors.InputProblems;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.core.text.TerminalText;
import vaultsnapshot.files.TextFile;

/** Finds and caches the token that {@code vault login} or {@code bao login} has stored. */
public final class TokenFinder {
  private static final int MAX_BYTES = 64 * 1024;

  /**
   * Matches the {@code token_helper} setting in the config file of the Vault or OpenBao CLI. The
   * file is HCL or JSON, and can have no other setting.
   */
  private static final Pattern TOKEN_HELPER_SETTING =
      Pattern.compile("(?m)^[ \\t{]*+\"?token_helper\"?\\s*+[=:]\\s*+\"([^\"\\n]++)\"");

  private static final Pattern BLOCK_COMMENT = Pattern.compile("(?ms)^[ \\t]*+/\\*.*?\\*/");

  private final Environment environment;
  private Optional<String> cachedToken = Optional.empty();

  TokenFinder(Map<String, String> variables) {
    this.environment = new Environment(variables, new InputProblems());
  }

  /** Returns the stored token or "". It is cached, because a helper can prompt for a password. */
  synchronized String find() throws InvalidInputException {
    if (cachedToken.isEmpty()) {
      cachedToken = Optional.of(readStoredToken());
    }
    return cachedToken.get();
  }

  /**
   * Gets the token from a token helper, or else from the token file. Prefers OpenBao's config file
   * only if BAO_ADDR is set without VAULT_ADDR, because {@code bao} reads both variables, but
   * {@code vault} doesn't read BAO_ADDR.
   */
  private String readStoredToken() throws InvalidInputException {
    boolean usesBao =
        environment.text("VAULT_ADDR").isEmpty() && environment.text("BAO_ADDR").isPresent();
    Path vaultConfig = expandTilde(environment.text("VAULT_CONFIG_PATH").orElse("~/.vault"));
    Path baoConfig = expandTilde(baoOrVaultVariable("CONFIG_PATH").orElse("~/.bao"));

    // Use the preferred helper's result even if that is empty. ~/.vault-token could only have an
    // old token from before the helper was set up.
    Optional<String> helperToken = runHelperIfConfigured(usesBao ? baoConfig : vaultConfig);
    if (helperToken.isPresent()) {
      return helperToken.get();
    }
    // bao also reads VAULT_ADDR, so its helper may have the token. If not, the file still may.
    Optional<String> baoHelperToken = usesBao ? Optional.empty() : runHelperIfConfigured(baoConfig);
    if (baoHelperToken.isPresent() && !baoHelperToken.get().isEmpty()) {
      return baoHelperToken.get();
    }
    return readOrEmpty(expandTilde(baoOrVaultVariable("TOKEN_PATH").orElse("~/.vault-token")))
        .strip();
  }

  private Optional<String> baoOrVaultVariable(String name) {
    return environment.text("BAO_" + name).or(() -> environment.text("VAULT_" + name));
  }

  private Path expandTilde(String name) {
    return HomeDirectory.expandTilde(name, environment.variables());
  }

  /**
   * Runs the token helper that a config file names, and returns its output. Returns nothing if the
   * file names no helper, for example because {@code ~/.vault} is an Ansible file.
   */
  private Optional<String> runHelperIfConfigured(Path config) throws InvalidInputException {
    Matcher setting =
        TOKEN_HELPER_SETTING.matcher(BLOCK_COMMENT.matcher(readOrEmpty(config)).replaceAll(""));
    if (!setting.find()) {
      return Optional.empty();
    }
    // Neither Vault's CLI nor OpenBao's searches the PATH for the token helper.
    String program = Path.of(setting.group(1)).toAbsolutePath().toString();
    String problem;
    try {
      Process helper = startHelper(program);
      String output = new String(helper.getInputStream().readNBytes(MAX_BYTES), UTF_8);
      helper.getInputStream().close();
      int exitCode = helper.onExit().join().exitValue();
      if (exitCode == 0) {
        return Optional.of(output.strip());
      }
      problem = "failed with exit code " + exitCode;
    } catch (IOException startFailure) {
      problem = "can't be started";
    }
    throw new InvalidInputException(
        "Configuration error",
        "The token helper %s %s. Correct token_helper in %s, or set VAULT_TOKEN."
            .formatted(TerminalText.escapeLine(program), problem, config));
  }

  /**
   * Starts the token helper, and passes it only the first address in VAULT_ADDR. This CLI accepts a
   * list there, but helpers store a token per address.
   */
  private Process startHelper(String program) throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder(program, "get")
            .redirectInput(new File("/dev/null"))
            .redirectError(ProcessBuilder.Redirect.INHERIT);
    builder.environment().clear();
    builder.environment().putAll(environment.variables());
    String addresses =
        environment.text("VAULT_ADDR").or(() -> environment.text("BAO_ADDR")).orElse("");
    String firstAddress = addresses.replaceFirst("\\s*,.*", "");
    builder.environment().putAll(Map.of("VAULT_ADDR", firstAddress, "BAO_ADDR", firstAddress));
    return builder.start();
  }

  private static String readOrEmpty(Path file) throws InvalidInputException {
    try (InputStream in = Files.newInputStream(file)) {
      return TextFile.decode(in.readNBytes(MAX_BYTES));
    } catch (TextFile.EncodingException wrongEncoding) {
      throw new InvalidInputException(
          "Configuration error", file + " " + wrongEncoding.getMessage());
    } catch (IOException unreadableFile) {
      return "";
    }
  }
}
