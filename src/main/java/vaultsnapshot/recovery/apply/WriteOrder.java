package vaultsnapshot.recovery.apply;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;

/**
 * Sorts steps by phase, and keeps the planner's order within each. A step that could lock out the
 * command's own token is delayed until just before the first grant that depends on it.
 */
final class WriteOrder {
  private static final Comparator<WriteStep> ORDER =
      Comparator.comparing(WriteStep::phase).thenComparing(step -> step.lockout().isPresent());

  private WriteOrder() {}

  static List<WriteStep> of(List<WriteStep> steps) {
    List<WriteStep> sorted = new ArrayList<>(steps);
    sorted.sort(ORDER);
    // Backwards, because a dependent grant can itself be delayed.
    for (int i = sorted.size() - 1; i >= 0; i--) {
      if (sorted.get(i).lockout().isPresent()) {
        sorted.set(i, delay(sorted.get(i), sorted));
      }
    }
    sorted.sort(ORDER);
    return List.copyOf(sorted);
  }

  private static WriteStep delay(WriteStep own, List<WriteStep> all) {
    return own.in(
        all.stream()
            .filter(other ->
                other.phase().compareTo(own.phase()) > 0
                    && other.namespace().equals(own.namespace())
                    && other.grants().includeAnyOf(own.lockout().orElseThrow()))
            .map(WriteStep::phase)
            .min(Comparator.naturalOrder())
            .map(new TreeSet<>(List.of(Phase.values()))::lower)
            .orElse(Phase.OWN_ACCESS));
  }
}
