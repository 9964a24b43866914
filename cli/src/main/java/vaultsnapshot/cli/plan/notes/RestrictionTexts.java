package vaultsnapshot.cli.plan.notes;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import vaultsnapshot.cli.plan.suggest.SuggestedCommand.Flag;
import vaultsnapshot.cli.plan.suggest.Suggester;
import vaultsnapshot.core.errors.InputProblems;
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.snapshot.names.IdentityPath;

/** The wording for an item that would be recovered without what restricted it. */
final class RestrictionTexts {
  private RestrictionTexts() {}

  static String missingRestriction(NoteRenderer renderer) {
    // No command is printed, because it could needlessly revive the access of an ended project.
    if (renderer.note().values().contains(ItemProblem.UNLISTED_POLICIES)) {
      return "This item could give more access than in the snapshot without %s. To let the CLI check whether it does, retry with a token that has 'list' and 'read' on sys/policies/acl/*.\nTo accept the loss instead, add: %s"
          .formatted(
              renderer.firstTenPaths(),
              renderer.suggester().optionPerPath("--exclude", acceptablePaths(renderer)));
    }
    return "This item could give more access than in the snapshot without %s. %s%s"
        .formatted(
            renderer.firstTenPaths(),
            grantWarning(renderer),
            remedy(renderer, "To recover them together", renderer.note().paths()));
  }

  /** The policy may have been deleted on purpose, to end that access. */
  private static String grantWarning(NoteRenderer renderer) {
    List<String> policies =
        renderer.note().paths().stream()
            .filter(path -> renderer.note().values().contains(path.text()))
            .map(renderer.suggester()::quotedPath)
            .toList();
    return policies.isEmpty()
        ? ""
        : "Recovering %s also gives back the access that %s. "
            .formatted(
                InputProblems.joinFirstTen(policies, ", "),
                policies.size() == 1 ? "it grants" : "they grant");
  }

  static String missingEnforcement(NoteRenderer renderer) {
    return "This MFA enforcement no longer exists, so the logins that it covered need no MFA. "
        + remedy(renderer, "To recover it, which needs downtime", renderer.note().paths());
  }

  static String newId(NoteRenderer renderer) {
    return "With a new ID, this item escapes the MFA enforcement %s. %s"
        .formatted(
            renderer.quotedPaths(),
            remedy(renderer, "To keep its ID, which needs downtime", List.of()));
  }

  static String unreadableRestriction(NoteRenderer renderer) {
    return "Your token can't read %s, which restricted logins in the snapshot and may be gone. Retry with a token that can. To go on without this check, add: %s"
        .formatted(
            renderer.firstTenPaths(),
            renderer.suggester().optionPerPath("--exclude", acceptablePaths(renderer)));
  }

  /** The exclusion opens access, so it gets a command only if nothing else can work. */
  private static String remedy(NoteRenderer renderer, String purpose, List<FullPath> missing) {
    Suggester suggester = renderer.suggester();
    List<FullPath> acceptable = acceptablePaths(renderer);
    String exclusions = suggester.optionPerPath("--exclude", acceptable);
    List<String> options = renderer.note().values();
    if (suggester.isFromOtherCluster() && options.contains(ItemProblem.WITH_EXACT)) {
      return "That takes a pause to recover, which only works in the cluster that took the snapshot. Set up the restriction by hand, or to accept its loss, "
          + suggester
              .adjustedCommand(command -> command.excluding(acceptable))
              .map("run:"::concat)
              .orElse("add: " + exclusions);
    }
    List<FullPath> paths =
        Stream.concat(renderer.groupedItems().stream(), missing.stream()).distinct().toList();
    List<Flag> flags = new ArrayList<>();
    // Unlike undo, recover gives entities and groups new IDs by default.
    boolean keepsIds =
        renderer.isUndo()
            && paths.stream().anyMatch(path -> IdentityPath.parse(path.text()).isPresent());
    if (keepsIds || options.contains(ItemProblem.WITH_EXACT)) {
      flags.add(Flag.EXACT);
    }
    if (options.contains(ItemProblem.WITH_OVERWRITE)) {
      flags.add(Flag.OVERWRITE);
    }
    return "%s, %s\nTo accept the loss instead, add: %s"
        .formatted(
            purpose,
            suggester.recoverTogetherAdvice(paths, flags.toArray(Flag[]::new)),
            exclusions);
  }

  /** An MFA method is only needed for its enforcement, so excluding that is enough. */
  private static List<FullPath> acceptablePaths(NoteRenderer renderer) {
    return renderer.note().paths().stream()
        .filter(path -> !path.text().matches("(.+/)?identity/mfa/method/[^/]+"))
        .toList();
  }
}
