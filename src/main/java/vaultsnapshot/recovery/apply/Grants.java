package vaultsnapshot.recovery.apply;

import java.util.Collection;
import java.util.Collections;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The ways in which a write can extend access.
 *
 * @param attached the policies that can get more holders
 * @param widened the policies and group IDs whose holders can get more rights
 */
public record Grants(Set<String> attached, Set<String> widened) {
  private static final String ANY = "*";
  public static final Grants NONE = new Grants(Set.of(), Set.of());

  /** For a write that lets somebody in whose policies aren't known. */
  public static final Grants ANY_POLICY = attaching(Set.of(ANY));

  public static Grants attaching(Set<String> policies) {
    return new Grants(policies, Set.of());
  }

  public Grants widening(Collection<String> more) {
    return new Grants(
        attached, Stream.concat(widened.stream(), more.stream()).collect(Collectors.toSet()));
  }

  boolean includeAnyOf(Grants other) {
    return (attached.contains(ANY) && !other.attached.isEmpty())
        || !Collections.disjoint(attached, other.attached)
        || !Collections.disjoint(widened, other.widened);
  }
}
