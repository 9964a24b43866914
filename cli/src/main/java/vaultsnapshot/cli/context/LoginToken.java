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
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.core.text.TextDecoder;

/**
 * Finds the Vault token that {@code vault login} or {@code bao login} has stored, and caches it.
 */
public final class LoginToken {
  private static final int MAX_BYTES = 64 * 1024;

  /**
   * Matches the {@code token_helper} setting in the config file of the Vault or OpenBao CLI. The
   * file is HCL or JSON, and can have no other setting.
   */
  private static final Pattern SETTING =
      Pattern.compile("(?m)^[ \\t{]*+\"?token_helper\"?\\s*+[=:]\\s*+\"([^\"\\n]++)\"");

  private static final Pattern BLOCK_COMMENT = Pattern.compile("(?ms)^[ \\t]*+/\\*.*?\\*/");

  private final Environment shell;
  private Optional<String> token = Optional.empty();

  LoginToken(Map<String, String> variables) {
    this.shell = new Environment(variables, new InputProblems());
  }

  /**
   * Returns the stored token, or an empty string if there is none. The result is cached, because a
   * token helper can prompt for a password.
   */
  synchronized String find() throws InvalidInputException {
    if (token.isEmpty()) {
      token = Optional.of(search());
    }
    return token.get();
  }

  /**
   * Gets the token from a token helper, or else from the token file. Prefers OpenBao's config file
   * only if BAO_ADDR is set without VAULT_ADDR, because {@code bao} reads both variables, but
   * {@code vault} doesn't read BAO_ADDR.
   */
  private String search() throws InvalidInputException {
    boolean usesBao = shell.text("VAULT_ADDR").isEmpty() && shell.text("BAO_ADDR").isPresent();
    Path vaultConfig = path(shell.text("VAULT_CONFIG_PATH").orElse("~/.vault"));
    Path baoConfig = path(baoVariable("CONFIG_PATH").orElse("~/.bao"));

    // If a helper is configured, use its result even if that is empty. ~/.vault-token could only
    // have an old token from before the helper was set up.
    Optional<String> own = askHelper(usesBao ? baoConfig : vaultConfig);
    if (own.isPresent()) {
      return own.get();
    }
    Optional<String> ofBao = usesBao ? Optional.empty() : askHelper(baoConfig);
    if (ofBao.isPresent() && !ofBao.get().isEmpty()) {
      return ofBao.get();
    }
    return read(path(baoVariable("TOKEN_PATH").orElse("~/.vault-token"))).strip();
  }

  private Optional<String> baoVariable(String name) {
    return shell.text("BAO_" + name).or(() -> shell.text("VAULT_" + name));
  }

  private Path path(String name) {
    return HomeDirectory.configFile(name, shell.variables());
  }

  /**
   * Runs the token helper that a config file names, and returns its output. Returns nothing if the
   * file names no helper, for example because {@code ~/.vault} is an Ansible file.
   */
  private Optional<String> askHelper(Path config) throws InvalidInputException {
    Matcher setting = SETTING.matcher(BLOCK_COMMENT.matcher(read(config)).replaceAll(""));
    if (!setting.find()) {
      return Optional.empty();
    }
    // Use an absolute path, because neither Vault's CLI nor OpenBao's searches the PATH for the
    // token helper.
    String program = Path.of(setting.group(1)).toAbsolutePath().toString();
    String problem;
    try {
      Process helper = start(program);
      String printed = new String(helper.getInputStream().readNBytes(MAX_BYTES), UTF_8);
      helper.getInputStream().close();
      int exitCode = helper.onExit().join().exitValue();
      if (exitCode == 0) {
        return Optional.of(printed.strip());
      }
      problem = "failed with exit code " + exitCode;
    } catch (IOException missing) {
      problem = "can't be started";
    }
    throw new InvalidInputException(
        "Configuration error",
        "The token helper %s %s. Correct token_helper in %s, or set VAULT_TOKEN."
            .formatted(Printable.escapeLine(program), problem, config));
  }

  /**
   * Starts the token helper, and passes it only the first address in VAULT_ADDR. This CLI accepts a
   * list there, but helpers store a token per address.
   */
  private Process start(String program) throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder(program, "get")
            .redirectInput(new File("/dev/null"))
            .redirectError(ProcessBuilder.Redirect.INHERIT);
    builder.environment().clear();
    builder.environment().putAll(shell.variables());
    String addresses = shell.text("VAULT_ADDR").or(() -> shell.text("BAO_ADDR")).orElse("");
    String first = addresses.replaceFirst("\\s*,.*", "");
    builder.environment().putAll(Map.of("VAULT_ADDR", first, "BAO_ADDR", first));
    return builder.start();
  }

  private static String read(Path file) {
    try (InputStream in = Files.newInputStream(file)) {
      return TextDecoder.decode(in.readNBytes(MAX_BYTES));
    } catch (IOException none) {
      return "";
    }
  }
}
