package vaultsnapshot.core.config;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import vaultsnapshot.core.errors.InputProblems;

/**
 * Reads addresses of nodes, load balancers and gateways. Every result has a lower-case host, an
 * explicit port and no slash at its end, so that different spellings of an address are equal.
 */
public final class VaultAddressParser {
  private static final String VAULT_ADDR = "VAULT_ADDR";
  private static final String EXAMPLE = "an address such as https://vault.example.com:8200";

  /** Replaces {@link URI#getHost}, which doesn't support host names with an underscore. */
  private static final Pattern HOST_AND_PORT =
      Pattern.compile("(\\[[0-9A-Fa-f:.]+]|[A-Za-z0-9._-]+)(?::(\\d{0,5}))?");

  /** Host names aren't resolved, because a DNS server must not decide which host is local. */
  private static final Pattern LOOPBACK =
      Pattern.compile("localhost|127\\.\\d{1,3}\\.\\d{1,3}\\.\\d{1,3}|\\[::1]|\\[0:0:0:0:0:0:0:1]");

  /**
   * Matches a valid path in an address, with the same characters that template.yaml allows. The
   * segments "." and ".." don't match, because a server would resolve them to another path.
   */
  private static final Pattern VALID_PATH = Pattern.compile("(?:/(?!\\.\\.?(?:/|$))[\\w.~-]++)*+");

  /** Users copy these paths into an address by mistake, from a browser or a curl command. */
  private static final Pattern VAULT_UI_OR_API_PATH = Pattern.compile("/v1|/(ui|v1/sys)(/.*)?");

  private VaultAddressParser() {}

  /** Reads the addresses in {@code VAULT_ADDR}, which are separated by commas. */
  public static List<URI> read(Environment environment) {
    String value = environment.textOrAddProblem(VAULT_ADDR, EXAMPLE);
    // Test the whole value, because the parts of a split secret can look harmless.
    boolean isSafeToShow = !value.contains("@") && !SecretLookalikes.mayBeSecret(value);
    return Stream.of(value.split("[,\\s]+"))
        .filter(text -> !text.isEmpty())
        .flatMap(text -> read(text, isSafeToShow, environment.problems()).stream())
        .distinct()
        .toList();
  }

  private static Optional<URI> read(String text, boolean isSafeToShow, InputProblems problems) {
    try {
      return Optional.of(parse(text));
    } catch (UnusableAddressException unusable) {
      String shown = isSafeToShow ? "'" + text + "'" : "an address";
      problems.add(
          VAULT_ADDR, "is %s, which %s. Use %s".formatted(shown, unusable.getMessage(), EXAMPLE));
      return Optional.empty();
    }
  }

  /**
   * Parses and normalizes one address.
   *
   * @throws UnusableAddressException if the address isn't valid. The message continues the sentence
   *     "The address ..." and doesn't contain the address
   */
  public static URI parse(String text) throws UnusableAddressException {
    rejectIf(text.contains("@"), "contains a user name or password");
    rejectIf(!text.contains("://"), "doesn't start with https://");
    URI uri = parseUri(text);
    rejectIf(uri.getRawQuery() != null || uri.getRawFragment() != null, "has a query or fragment");
    Matcher authority =
        HOST_AND_PORT.matcher(Optional.ofNullable(uri.getRawAuthority()).orElse(""));
    rejectIf(!authority.matches(), "has no valid host and port");
    String path = uri.getRawPath().replaceFirst("/+$", "");
    rejectIf(
        !VALID_PATH.matcher(path).matches(),
        "has an invalid path. Path segments may contain only letters, digits and . _ ~ -");
    rejectIf(VAULT_UI_OR_API_PATH.matcher(path).matches(), "ends with a Vault UI or API path");
    String scheme = uri.getScheme().toLowerCase(Locale.ROOT);
    boolean isHttp = scheme.equals("http");
    rejectIf(!isHttp && !scheme.equals("https"), "is not https");
    rejectIf(isHttp && !isLoopback(uri), "uses http (unencrypted)");
    String portDigits = Optional.ofNullable(authority.group(2)).orElse("");
    int defaultPort = isHttp ? 80 : 443;
    int port = portDigits.isEmpty() ? defaultPort : Integer.parseInt(portDigits);
    rejectIf(port == 0 || port > 65_535, "has a port out of range");
    return URI.create(
        scheme + "://" + authority.group(1).toLowerCase(Locale.ROOT) + ":" + port + path);
  }

  /** Returns the host of an address, even if it contains an underscore. */
  public static String host(URI address) {
    return address.getRawAuthority().replaceFirst(":\\d*$", "");
  }

  public static boolean isLoopback(URI address) {
    return LOOPBACK.matcher(host(address).toLowerCase(Locale.ROOT)).matches();
  }

  private static URI parseUri(String text) throws UnusableAddressException {
    try {
      return new URI(text);
    } catch (URISyntaxException unreadable) {
      throw new UnusableAddressException("is not a URL (" + unreadable.getReason() + ")");
    }
  }

  private static void rejectIf(boolean condition, String reason) throws UnusableAddressException {
    if (condition) {
      throw new UnusableAddressException(reason);
    }
  }

  public static final class UnusableAddressException extends Exception {
    UnusableAddressException(String reason) {
      super(reason);
    }
  }
}
