package vaultsnapshot.support.operator;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import vaultsnapshot.recovery.cluster.RequiredCapabilities;

/** The additional rules that the manual gives for an OpenBao namespace. */
public final class NamespaceRules {
  /** Must match each path of {@link RequiredCapabilities} that only the root namespace has. */
  private static final Pattern ROOT_ONLY_PATH =
      Pattern.compile("sys/(storage|ha-status|config|plugins|quotas|in-flight-req|audit)");

  private NamespaceRules() {}

  /** The paths of the namespace and the mounts have a trailing slash. */
  public static Map<String, Set<String>> of(
      RequiredCapabilities task, String namespace, List<String> mountPaths) {
    Map<String, Set<String>> rules = new LinkedHashMap<>();
    task.rules(mountPaths)
        .forEach((path, capabilities) -> {
          if (!ROOT_ONLY_PATH.matcher(path).lookingAt()) {
            rules.put(namespace + path, capabilities);
          }
        });
    return rules;
  }
}
