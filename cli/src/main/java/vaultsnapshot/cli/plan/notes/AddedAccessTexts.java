package vaultsnapshot.cli.plan.notes;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import vaultsnapshot.cli.advice.VaultCommands;
import vaultsnapshot.cli.plan.PlanReport;
import vaultsnapshot.recovery.plan.MergeSkipReason;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/**
 * The advice for the auth methods, roles, users, mappings and identities that an incident added.
 */
public final class AddedAccessTexts {

  /** The group is the namespace. Vault reserves both names, so no namespace has one of them. */
  private static final Pattern NAMESPACE_AND_REST =
      Pattern.compile("(?s)(?:(.*?)/)??(?:auth|identity)/.*");

  private AddedAccessTexts() {}

  /** Returns one advice for all these items, with the commands that are safe to paste. */
  public static String advice(PlanReport report, List<Note> reasons) {
    VaultCommands vault = new VaultCommands(report.cluster().address());
    String commands =
        reasons.stream()
            .filter(reason -> reason.is(MergeSkipReason.ADDED_ACCESS))
            .flatMap(reason -> reason.paths().stream())
            .flatMap(path -> removalLine(vault, path).stream())
            .collect(Collectors.joining());
    boolean lacksCommand =
        reasons.stream()
            .anyMatch(
                reason -> reason.is(MergeSkipReason.ADDED_ACCESS) && reason.paths().isEmpty());
    return "'undo' deletes nothing that was added. To accept an item, exclude its path. Tokens that were already issued survive the deletion of their role, user or mapping."
        + (lacksCommand
            ? " Some of these items have no removal command. If their path has a conflict or is about to move, apply this plan, resolve the conflict, and run the same 'undo' again to get one."
            : "")
        + (report.isWiderThanWindow()
            ? " Vault doesn't date these items, so they may be a colleague's work from outside your times."
            : "")
        + (commands.isEmpty()
            ? ""
            : " To remove what isn't intended, run this after the undo:" + commands);
  }

  private static Optional<String> removalLine(VaultCommands vault, FullPath path) {
    Matcher matcher = NAMESPACE_AND_REST.matcher(path.text());
    if (!matcher.matches()) {
      return Optional.empty(); // Only an edited plan file has such a path.
    }
    String namespace = Objects.requireNonNullElse(matcher.group(1), "");
    return path.endsWithSlash()
        ? vault.disableAuthLine(namespace, path)
        : vault.deleteLine(namespace, path);
  }
}
