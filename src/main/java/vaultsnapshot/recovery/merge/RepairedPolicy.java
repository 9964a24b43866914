package vaultsnapshot.recovery.merge;

import com.google.gson.JsonObject;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.items.Fields;
import vaultsnapshot.recovery.snapshot.products.PolicyFormatter;

/** Recognizes an ACL policy that its owner has repaired by hand, and perhaps extended. */
final class RepairedPolicy {
  private static final String TEXT = "Raw";

  private RepairedPolicy() {}

  /**
   * Returns whether each path that the incident changed has its old rules again. This compares by
   * path, because a bad rule that was edited again is no longer the incident's text, but still bad.
   */
  static boolean isComplete(Fields rules, JsonObject from, JsonObject to, JsonObject now) {
    if (!rules.document().equals(Optional.of(TEXT))) {
      return false;
    }
    List<String> otherFields = new ArrayList<>(rules.differing(from, to));
    otherFields.remove(TEXT);
    Optional<Map<String, List<String>>> before = rulesByPath(from);
    Optional<Map<String, List<String>>> after = rulesByPath(to);
    Optional<Map<String, List<String>>> current = rulesByPath(now);
    if (!otherFields.isEmpty() || before.isEmpty() || after.isEmpty() || current.isEmpty()) {
      return false;
    }

    Set<String> damaged = differingPaths(before.get(), after.get());
    Set<String> stillDifferent = differingPaths(before.get(), current.get());
    stillDifferent.retainAll(damaged);
    return !damaged.isEmpty() && stillDifferent.isEmpty();
  }

  private static Set<String> differingPaths(
      Map<String, List<String>> one, Map<String, List<String>> other) {
    Set<String> paths = new HashSet<>(one.keySet());
    paths.addAll(other.keySet());
    paths.removeIf(path -> Objects.equals(one.get(path), other.get(path)));
    return paths;
  }

  /** Returns nothing if the policy can't be split into rules. */
  private static Optional<Map<String, List<String>>> rulesByPath(JsonObject policy) {
    Optional<List<PolicyFormatter.Rule>> rules =
        Json.text(policy, TEXT).flatMap(PolicyFormatter::of);
    if (rules.isEmpty()) {
      return Optional.empty();
    }
    Map<String, List<String>> byPath = new HashMap<>();
    for (PolicyFormatter.Rule rule : rules.get()) {
      if (!rule.isComment()) {
        String path = PolicyFormatter.pathOf(rule.line()).orElse("");
        byPath.computeIfAbsent(path, _ -> new ArrayList<>()).add(rule.line());
      }
    }
    return Optional.of(byPath);
  }
}
