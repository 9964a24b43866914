package vaultsnapshot.recovery.cluster;

import com.google.gson.JsonPrimitive;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * What a token needs for each task, beyond the {@code default} policy. Error messages and the
 * manual both get their policies from this table.
 */
public enum RequiredCapabilities {
  DIFF("sys/storage/raft/snapshot: read"),

  /** Pausing clients and writing storage records, as in {@code recover} of a role or user. */
  PAUSE(
      RequiredCapabilities.SNAPSHOT_RULES
          + """
          sys/in-flight-req: read
          sys/locked-users: read
          sys/locked-users/*: update
          sys/mounts/*: read update
          sys/policies/acl/*: create read update list
          identity/*: create read update delete list
          """),

  UNDO(
      PAUSE.rulesText
          + """
          sys/mounts: read
          sys/auth: read
          sys/auth/*: read update sudo
          sys/remount: update sudo
          sys/remount/status/*: read
          sys/policies/password/*: create read update
          sys/workflows/manage/*: create read update
          sys/storage/raft/autopilot/configuration: read update
          auth/*: create read update list
          """),

  RESTORE(
      RequiredCapabilities.SNAPSHOT_RULES
          + """
          sys/plugins/catalog/*: read sudo
          sys/audit: read sudo
          sys/mounts: read
          sys/auth: read
          sys/namespaces/*: read list
          sys/policy: read
          sys/policies/acl/*: read list
          """);

  /**
   * The rules for restoring a snapshot, which a pause does too. {@code sys/quotas/rate-limit} has a
   * row without a wildcard, because a user's rule for {@code sys/*} would otherwise win for a list.
   */
  private static final String SNAPSHOT_RULES =
      """
      sys/storage/raft/snapshot: read update
      sys/storage/raft/configuration: read
      sys/storage/raft/autopilot/state: read
      sys/ha-status: read
      sys/config/state/sanitized: read
      sys/plugins/catalog: read
      sys/quotas/config: read update
      sys/quotas/rate-limit: list
      sys/quotas/rate-limit/*: create read update delete list
      """;

  private final String rulesText;

  RequiredCapabilities(String rulesText) {
    this.rulesText = rulesText;
  }

  /** Returns capabilities by path, given the mounts to write to, each with a trailing slash. */
  public Map<String, Set<String>> rules(Collection<String> mountPaths) {
    Map<String, Set<String>> rules = new LinkedHashMap<>();
    rulesText
        .lines()
        .map(row -> row.split(": ", 2))
        .forEach(row -> rules.put(row[0], new LinkedHashSet<>(List.of(row[1].split(" ", -1)))));
    mountPaths.forEach(mount -> rules.putIfAbsent(mount + "*", mountCapabilities()));
    return rules;
  }

  public static Set<String> mountCapabilities() {
    return new LinkedHashSet<>(List.of("create", "read", "update", "list"));
  }

  public static String formatPolicy(Map<String, Set<String>> rules) {
    return rules.entrySet().stream()
        .map(rule ->
            "path %s { capabilities = [\"%s\"] }\n"
                .formatted(
                    new JsonPrimitive(rule.getKey()), String.join("\", \"", rule.getValue())))
        .collect(Collectors.joining());
  }
}
