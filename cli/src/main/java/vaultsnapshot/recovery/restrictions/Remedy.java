package vaultsnapshot.recovery.restrictions;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/**
 * What the command that recovers an item's missing restrictions needs.
 *
 * @param grantingPolicies those of the {@code paths} that give access back too
 * @param needsExact whether only a pause recovers a restriction, or the ID that it refers to
 * @param needsOverwrite whether the command changes an item that exists
 */
record Remedy(
    List<FullPath> paths,
    List<FullPath> grantingPolicies,
    boolean needsExact,
    boolean needsOverwrite) {

  static Remedy of(List<Loss> losses) {
    Set<Loss.Kind> kinds = losses.stream().map(Loss::kind).collect(Collectors.toSet());
    return new Remedy(
        pathsOf(losses.stream()),
        pathsOf(losses.stream().filter(Remedy::isGrantingPolicy)),
        kinds.contains(Loss.Kind.DELETED_MFA_PART) || kinds.contains(Loss.Kind.REPLACED),
        kinds.contains(Loss.Kind.UNLINKED) || kinds.contains(Loss.Kind.REPLACED));
  }

  /** For an item that lacks only the ID that these enforcements list. */
  static Remedy ofOriginalId(List<FullPath> enforcements) {
    return new Remedy(
        enforcements.stream().sorted().toList(),
        /* grantingPolicies= */ List.of(),
        /* needsExact= */ true,
        /* needsOverwrite= */ false);
  }

  private static List<FullPath> pathsOf(Stream<Loss> losses) {
    return losses.map(Loss::path).distinct().sorted().toList();
  }

  private static boolean isGrantingPolicy(Loss loss) {
    return loss.restriction() instanceof Restriction.Denial denial
        && denial.alsoGrants()
        && denial.path().equals(loss.path());
  }

  Remedy withExactIf(boolean condition) {
    return new Remedy(paths, grantingPolicies, needsExact || condition, needsOverwrite);
  }

  Remedy withOverwriteIf(boolean condition) {
    return new Remedy(paths, grantingPolicies, needsExact, needsOverwrite || condition);
  }

  Note toNote(ItemProblem code) {
    List<String> values = new ArrayList<>();
    if (needsExact) {
      values.add(ItemProblem.WITH_EXACT);
    }
    if (needsOverwrite) {
      values.add(ItemProblem.WITH_OVERWRITE);
    }
    grantingPolicies.forEach(policy -> values.add(policy.text()));
    return new Note(code, paths, List.copyOf(values));
  }
}
