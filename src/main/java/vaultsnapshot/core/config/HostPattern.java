package vaultsnapshot.core.config;

import java.net.URI;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import vaultsnapshot.core.errors.InputProblems;

/**
 * A pattern for hosts that may receive the Vault token, such as {@code *.vault.example.com:8200}.
 * As in certificates, {@code *} stands for exactly one DNS label.
 *
 * @param host the host name in lower case, without {@code *.}
 * @param hasWildcard whether the pattern begins with {@code *.}
 * @param port the only allowed port; empty allows every port
 */
public record HostPattern(String host, boolean hasWildcard, Optional<Integer> port) {
  private static final Pattern SYNTAX =
      Pattern.compile(
          "(\\*\\.)?([a-z0-9](?:[a-z0-9._-]*[a-z0-9])?|\\[[0-9a-f:.]+])(?::(\\d{1,5}))?");

  /** If {@code text} isn't a valid pattern, adds a problem and returns empty. */
  public static Optional<HostPattern> parse(
      String settingName, String text, InputProblems problems) {
    Matcher matcher = SYNTAX.matcher(text.toLowerCase(Locale.ROOT));
    if (matcher.matches()) {
      Optional<Integer> port = Optional.ofNullable(matcher.group(3)).map(Integer::valueOf);
      HostPattern pattern = new HostPattern(matcher.group(2), matcher.group(1) != null, port);
      // A wildcard must not match a whole top-level domain.
      if (!pattern.hasWildcard || pattern.host.contains(".")) {
        return Optional.of(pattern);
      }
    }
    problems.add(
        settingName,
        "must be a list of hosts, such as vault-1.example.com,*.vault.example.com,10.0.0.7:8200");
    return Optional.empty();
  }

  public boolean matches(URI address) {
    return (port.isEmpty() || address.getRawAuthority().endsWith(":" + port.get()))
        && matchesHost(VaultAddressParser.host(address));
  }

  private boolean matchesHost(String name) {
    if (!hasWildcard) {
      return name.equals(host);
    }
    int dot = name.indexOf('.');
    return dot > 0 && name.substring(dot + 1).equals(host);
  }
}
