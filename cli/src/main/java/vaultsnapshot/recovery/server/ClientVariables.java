package vaultsnapshot.recovery.server;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** The environment variables that make {@code vault} and {@code bao} use a temporary server. */
public final class ClientVariables {
  /** Matches all variables of {@code vault} and {@code bao}, except those that format output. */
  private static final Pattern CONNECTION_VARIABLE =
      Pattern.compile("(VAULT|BAO)_(?!(FORMAT|DETAILED|CLI_NO_COLOR)$).*");

  private final Map<String, String> variables;

  public ClientVariables(TemporaryServer server) {
    String address = server.address().toString();
    String token = server.rootToken().value();
    variables =
        Map.of(
            "VAULT_ADDR", address, "VAULT_TOKEN", token, "BAO_ADDR", address, "BAO_TOKEN", token);
  }

  /** Returns a copy in which the temporary server's variables replace the user's. */
  public Map<String, String> applyTo(Map<String, String> userEnvironment) {
    Map<String, String> environment = new HashMap<>(userEnvironment);
    environment.keySet().removeIf(name -> CONNECTION_VARIABLE.matcher(name).matches());
    environment.putAll(variables);
    // Exempt 127.0.0.1 from proxies, which curl would use even for it, unlike vault and bao.
    String noProxyHosts =
        userEnvironment.getOrDefault("no_proxy", userEnvironment.getOrDefault("NO_PROXY", ""));
    for (String name : Set.of("NO_PROXY", "no_proxy")) {
      environment.put(name, noProxyHosts + ",127.0.0.1");
    }
    return environment;
  }

  /** Returns commands for another shell. They always unset the namespace, which it may have set. */
  public String exportCommands(Map<String, String> userEnvironment) {
    Set<String> namesToUnset = new TreeSet<>(Set.of("VAULT_NAMESPACE", "BAO_NAMESPACE"));
    userEnvironment.keySet().stream()
        .filter(name -> CONNECTION_VARIABLE.matcher(name).matches())
        .forEach(namesToUnset::add);
    namesToUnset.removeAll(variables.keySet());
    return """
      export VAULT_ADDR=%s VAULT_TOKEN=%s
      export BAO_ADDR=$VAULT_ADDR BAO_TOKEN=$VAULT_TOKEN
      unset %s\
    """
        .formatted(
            variables.get("VAULT_ADDR"),
            variables.get("VAULT_TOKEN"),
            String.join(" ", namesToUnset));
  }
}
