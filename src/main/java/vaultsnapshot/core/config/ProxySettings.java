package vaultsnapshot.core.config;

import java.math.BigInteger;
import java.net.InetAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * A proxy, and the hosts that are reached without it. The variables are interpreted as in {@code
 * vault} and {@code bao}.
 *
 * @param proxyUrl the proxy's address, without user name and password. Its scheme is http or socks5
 * @param userInfo the user name and password for the proxy, separated by a colon
 * @param forcedByVariable the Vault variable that names the proxy, if any. Such a proxy is used for
 *     all hosts, even for loopback
 */
public record ProxySettings(
    Optional<URI> proxyUrl,
    Optional<Secret> userInfo,
    List<String> noProxyEntries,
    Optional<String> forcedByVariable) {
  public static final ProxySettings NONE =
      new ProxySettings(Optional.empty(), Optional.empty(), List.of(), Optional.empty());

  private static final String SOCKS_SCHEME = "socks5";

  /** Vault's own proxy variables, in their order of precedence. */
  private static final List<String> VAULT_PROXY_VARIABLES =
      List.of("VAULT_PROXY_ADDR", "VAULT_HTTP_PROXY");

  /** Use the result only if {@code environment.problems()} is empty. */
  public static ProxySettings read(Environment environment, String variable) {
    return read(environment, variable, /* allowsSocks= */ false);
  }

  /** Reads the HTTP or SOCKS proxy for the CLI's requests to Vault at these addresses. */
  public static ProxySettings readForCli(Environment environment, List<URI> addresses) {
    String variable =
        VAULT_PROXY_VARIABLES.stream()
            .filter(name -> environment.text(name).isPresent())
            .findFirst()
            .orElse("HTTPS_PROXY");
    ProxySettings settings = read(environment, variable, /* allowsSocks= */ true);
    if (addresses.stream().anyMatch(settings::sendsPlaintextOffHost)) {
      environment
          .problems()
          .add(
              variable,
              "is a proxy on another machine, so requests to an http:// address would cross the network unencrypted. Use https://, or unset the variable");
    }
    return settings;
  }

  private static ProxySettings read(Environment environment, String variable, boolean allowsSocks) {
    Optional<String> value = textInEitherCase(environment, variable);
    if (value.isEmpty()) {
      return NONE;
    }
    String url = value.get().contains("://") ? value.get() : "http://" + value.get();
    List<String> noProxyEntries =
        Arrays.stream(
                textInEitherCase(environment, "NO_PROXY")
                    .orElse("")
                    .toLowerCase(Locale.ROOT)
                    .split(","))
            .map(String::strip)
            .filter(entry -> !entry.isEmpty())
            .toList();
    try {
      URI uri = new URI(url);
      boolean isSocks = allowsSocks && isSocksUrl(url);
      // A token can be a valid host name, and would then appear in errors and DNS queries.
      if ((isSocks || "http".equalsIgnoreCase(uri.getScheme()))
          && uri.getHost() != null
          && !SecretLookalikes.isTokenNotHostName(uri.getHost())
          && uri.getPort() <= 65_535) {
        int defaultPort = isSocks ? 1080 : 80;
        int port = uri.getPort() >= 0 ? uri.getPort() : defaultPort;
        return new ProxySettings(
            Optional.of(
                URI.create((isSocks ? SOCKS_SCHEME : "http") + "://" + uri.getHost() + ":" + port)),
            Optional.ofNullable(uri.getUserInfo()).map(Secret::new),
            noProxyEntries,
            Optional.of(variable)
                .filter(VAULT_PROXY_VARIABLES::contains)
                .map(environment.problems()::displayNameOf));
      }
    } catch (URISyntaxException unreadable) {
      // The error message below doesn't quote the URL, which can contain a password.
    }
    environment
        .problems()
        .add(
            variable,
            allowsSocks
                ? "isn't an HTTP or SOCKS5 proxy. Use an address such as http://proxy.example.com:3128 or socks5://127.0.0.1:1080"
                : "isn't an HTTP proxy. Use an address such as http://proxy.example.com:3128");
    return NONE;
  }

  /** Accepts socks5 and socks5h, because Go treats both schemes alike. */
  public static boolean isSocksUrl(String url) {
    return url.matches("(?i)socks5h?://.*");
  }

  private static Optional<String> textInEitherCase(Environment environment, String name) {
    return environment.text(name).or(() -> environment.text(name.toLowerCase(Locale.ROOT)));
  }

  /** Returns the proxy for {@code address}, or empty if the connection must be direct. */
  public Optional<URI> proxyFor(URI address) {
    boolean isDirect =
        VaultAddressParser.isLoopback(address)
            || noProxyEntries.stream().anyMatch(entry -> matchesNoProxyEntry(entry, address));
    return isDirect && forcedByVariable.isEmpty() ? Optional.empty() : proxyUrl;
  }

  public boolean isSocks() {
    return proxyUrl.filter(address -> address.getScheme().equals(SOCKS_SCHEME)).isPresent();
  }

  /** Returns whether requests to an address would leave this machine without TLS. */
  public boolean sendsPlaintextOffHost(URI address) {
    return address.getScheme().equals("http")
        && proxyFor(address).filter(via -> !VaultAddressParser.isLoopback(via)).isPresent();
  }

  private static boolean matchesNoProxyEntry(String entry, URI address) {
    String host = VaultAddressParser.host(address).toLowerCase(Locale.ROOT);
    if (entry.contains("/")) {
      return isInNetwork(host, entry);
    }
    String port = portSuffix(address);
    String name = entry.endsWith(port) ? entry.substring(0, entry.length() - port.length()) : entry;
    return name.equals("*")
        || name.equals(host)
        || host.equals("[" + name + "]")
        // Each of example.com, .example.com and *.example.com matches the subdomains.
        || host.endsWith(name.replaceFirst("^\\*?\\.?", "."));
  }

  /**
   * Returns the address's port with a leading colon, such as {@code :443}. {@link URI#getPort}
   * isn't used, because it finds no port if the host name contains an underscore.
   */
  private static String portSuffix(URI address) {
    String authority = address.getRawAuthority();
    if (authority.matches(".*:[0-9]+")) {
      return authority.substring(authority.lastIndexOf(':'));
    }
    return address.getScheme().equals("https") ? ":443" : ":80";
  }

  /** Returns whether {@code host} is an IP address in {@code network}, such as 10.0.0.0/8. */
  private static boolean isInNetwork(String host, String network) {
    try {
      String[] parts = network.split("/", 2);
      byte[] networkAddress = InetAddress.ofLiteral(parts[0]).getAddress();
      byte[] address = InetAddress.ofLiteral(host.replaceAll("[\\[\\]]", "")).getAddress();
      int prefixLength = Integer.parseInt(parts[1]);
      int differentBits =
          new BigInteger(1, networkAddress).xor(new BigInteger(1, address)).bitLength();
      return networkAddress.length == address.length
          && networkAddress.length * Byte.SIZE - differentBits >= prefixLength;
    } catch (IllegalArgumentException notAnAddress) {
      return false;
    }
  }
}
