package vaultsnapshot.recovery.snapshot.names;

import java.util.Collection;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The name of an ACL policy, as the server looks it up: in lower case, and without surrounding
 * whitespace. Roles and entities can store another spelling, which a recovery must keep.
 */
public record PolicyName(String text) implements Comparable<PolicyName> {
  /** The API prefix of a namespace's ACL policies. */
  public static final String SYS_ACL_PREFIX = "sys/policies/acl/";

  public PolicyName {
    text = text.strip().toLowerCase(Locale.ROOT);
  }

  /** Returns a new, sorted set. */
  public static Set<PolicyName> setOf(Collection<String> spellings) {
    return spellings.stream().map(PolicyName::new).collect(Collectors.toCollection(TreeSet::new));
  }

  /** The namespace must have no trailing slash. */
  public FullPath pathIn(String namespace) {
    return FullPath.of(namespace, SYS_ACL_PREFIX + text);
  }

  /**
   * Returns a policy's API path with its name normalized, or nothing for any other path.
   *
   * @param namespaces the cluster's namespaces, each with a trailing slash
   */
  public static Optional<FullPath> normalizePolicyPath(FullPath path, Set<String> namespaces) {
    String prefix = PathPrefixes.longestIn(namespaces, path.text()) + SYS_ACL_PREFIX;
    return Optional.of(path.text())
        .filter(text -> text.startsWith(prefix))
        .map(text -> new FullPath(prefix + new PolicyName(text.substring(prefix.length())).text()));
  }

  @Override
  public int compareTo(PolicyName other) {
    return text.compareTo(other.text);
  }
}
