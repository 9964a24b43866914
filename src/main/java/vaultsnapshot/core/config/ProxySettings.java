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
 * The proxy from {@code HTTPS_PROXY}, and the hosts from {@code NO_PROXY} that are reached without
 * it. The variables are interpreted as in Go programs such as {@code vault} and {@code bao}.
 *
 * @param proxy the proxy's address, without user name and password
 * @param credentials the user name and password for the proxy, separated by a colon
 */
public record ProxySettings(
    Optional<URI> proxy, Optional<Secret> credentials, List<String> excluded) {
  public static final ProxySettings NONE =
      new ProxySettings(Optional.empty(), Optional.empty(), List.of());

  /** Reads the settings. Use the result only if {@code environment.problems()} is empty. */
  public static ProxySettings read(Environment environment) {
    return read(environment, "HTTPS_PROXY");
  }

  public static ProxySettings read(Environment environment, String variable) {
    Optional<String> value = text(environment, variable);
    if (value.isEmpty()) {
      return NONE;
    }
    String url = value.get().contains("://") ? value.get() : "http://" + value.get();
    List<String> excluded =
        Arrays.stream(text(environment, "NO_PROXY").orElse("").toLowerCase(Locale.ROOT).split(","))
            .map(String::strip)
            .filter(entry -> !entry.isEmpty())
            .toList();
    try {
      URI uri = new URI(url);
      if ("http".equalsIgnoreCase(uri.getScheme()) && uri.getHost() != null) {
        int port = uri.getPort() < 0 ? 80 : uri.getPort();
        return new ProxySettings(
            Optional.of(URI.create("http://" + uri.getHost() + ":" + port)),
            Optional.ofNullable(uri.getUserInfo()).map(Secret::new),
            excluded);
      }
    } catch (URISyntaxException unreadable) {
      // Continue to the error message below. It doesn't quote the URL, which can contain a
      // password.
    }
    environment
        .problems()
        .add(variable, "isn't an HTTP proxy. Use an address such as http://proxy.example.com:3128");
    return NONE;
  }

  private static Optional<String> text(Environment environment, String name) {
    return environment.text(name).or(() -> environment.text(name.toLowerCase(Locale.ROOT)));
  }

  /** Returns the proxy for {@code address}, or empty if the connection must be direct. */
  public Optional<URI> proxyFor(URI address) {
    boolean direct =
        VaultAddressParser.isLoopback(address)
            || excluded.stream().anyMatch(entry -> excludes(entry, address));
    return direct ? Optional.empty() : proxy;
  }

  private static boolean excludes(String entry, URI address) {
    String host = VaultAddressParser.host(address).toLowerCase(Locale.ROOT);
    if (entry.contains("/")) {
      return isInNetwork(host, entry);
    }
    String port = port(address);
    String name = entry.endsWith(port) ? entry.substring(0, entry.length() - port.length()) : entry;
    return name.equals("*")
        || name.equals(host)
        || host.equals("[" + name + "]")
        || host.endsWith(name.replaceFirst("^\\*?\\.?", "."));
  }

  /**
   * Returns the address's port with a leading colon, such as {@code :443}. {@link URI#getPort}
   * isn't used, because it finds no port if the host name contains an underscore.
   */
  private static String port(URI address) {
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
      byte[] first = InetAddress.ofLiteral(parts[0]).getAddress();
      byte[] address = InetAddress.ofLiteral(host.replaceAll("[\\[\\]]", "")).getAddress();
      int bits = Integer.parseInt(parts[1]);
      int differentBits = new BigInteger(1, first).xor(new BigInteger(1, address)).bitLength();
      return first.length == address.length && first.length * Byte.SIZE - differentBits >= bits;
    } catch (IllegalArgumentException notAnAddress) {
      return false;
    }
  }
}
