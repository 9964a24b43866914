package vaultsnapshot.recovery.apply;

import java.util.Collection;
import java.util.Collections;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The ways in which a write can extend access.
 *
 * @param attached the policies and group IDs that can get more holders
 * @param widened the policies and group IDs whose holders can get more rights
 */
public record AccessGain(Set<String> attached, Set<String> widened) {
  private static final String ANY = "*";
  public static final AccessGain NONE = new AccessGain(Set.of(), Set.of());

  /** For a write that enables a login whose policies aren't known. */
  public static final AccessGain ANY_POLICY = attaching(Set.of(ANY));

  public static AccessGain attaching(Set<String> policies) {
    return new AccessGain(policies, Set.of());
  }

  public AccessGain widening(Collection<String> more) {
    return new AccessGain(
        attached, Stream.concat(widened.stream(), more.stream()).collect(Collectors.toSet()));
  }

  boolean includeAnyOf(AccessGain other) {
    return (attached.contains(ANY) && !other.attached.isEmpty())
        || !Collections.disjoint(attached, other.attached)
        || !Collections.disjoint(widened, other.widened);
  }
}
