package vaultsnapshot.cli.plan.notes;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import vaultsnapshot.cli.advice.ShellText;
import vaultsnapshot.cli.terminal.ListLimit;
import vaultsnapshot.cli.terminal.OutputMode;
import vaultsnapshot.cli.terminal.TextKind;
import vaultsnapshot.core.text.Amounts;
import vaultsnapshot.core.text.TerminalText;
import vaultsnapshot.recovery.access.AccessChange;
import vaultsnapshot.recovery.access.SecretId;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/** Describes whom an access change, such as a reverted policy or role, affects. */
public final class AccessTexts {
  private static final int MAX_LISTED_SECRET_IDS = 3;

  private AccessTexts() {}

  /** Says who has a changed policy, and which AppRole secret IDs become valid again. */
  public static List<String> describe(
      FullPath path, AccessChange change, boolean listsAll, OutputMode outputMode) {
    List<String> lines = new ArrayList<>();
    change.holderCounts().ifPresent(each -> lines.add(describeHolders(each, outputMode)));
    List<String> secretIds =
        change.secretIds().stream().map(secretId -> describeSecretId(secretId, path)).toList();
    lines.addAll(listsAll ? secretIds : new ListLimit(MAX_LISTED_SECRET_IDS).shorten(secretIds));
    return lines;
  }

  private static String describeHolders(
      AccessChange.HolderCounts holderCounts, OutputMode outputMode) {
    String counts =
        holderCounts.counts().entrySet().stream()
            .map(count ->
                Amounts.pluralize(count.getValue(), TerminalText.escapeLine(count.getKey())))
            .collect(Collectors.joining(", "));
    if (holderCounts.gap().isEmpty()) { // "gap" is the reason why the counts are incomplete.
      return "currently attached to "
          + (counts.isEmpty() ? "no role, user, entity or group" : counts);
    }
    String lowerBound =
        counts.isEmpty() ? "attachments unknown" : "currently attached to at least " + counts;
    boolean explains = outputMode.shows(TextKind.EXPLANATION);
    return switch (holderCounts.gap().get()) {
      case DEFAULT_POLICY -> "attached to nearly every token";
      case PERMISSION_DENIED ->
          lowerBound
              + (explains ? " (your token can't read all roles, users, entities and groups)" : "");
      case NEEDS_SNAPSHOT ->
          lowerBound
              + (explains ? " (there may be more; add --exact --dry-run to count them all)" : "");
    };
  }

  private static String describeSecretId(SecretId secretId, FullPath itemPath) {
    return "secret ID%s becomes valid again: accessor %s, created at %s%s"
        .formatted(
            secretId.role().equals(itemPath.text())
                ? ""
                : " of " + ShellText.quote(secretId.role()),
            ShellText.quote(secretId.accessor()),
            TerminalText.escapeLine(secretId.createdAt()),
            secretId.metadata().isEmpty()
                ? ""
                : ", metadata " + ShellText.quote(secretId.metadata()));
  }

  public static Optional<String> destroySecretIdsAdvice(
      Collection<AccessChange> changes, String namespace) {
    List<String> roles =
        changes.stream()
            .flatMap(change -> change.secretIds().stream())
            .map(SecretId::role)
            .toList();
    if (roles.isEmpty()) {
      return Optional.empty();
    }
    String role =
        Set.copyOf(roles).size() == 1
            ? new FullPath(roles.getFirst()).relativeTo(namespace)
            : "ROLE_PATH";
    return Optional.of(
        "%s became valid again. To destroy an unwanted secret ID, take its accessor from the plan and run:\n  vault write %s secret_id_accessor=ACCESSOR"
            .formatted(
                Amounts.pluralize(roles.size(), "secret ID"),
                ShellText.quote(role + "/secret-id-accessor/destroy")));
  }
}
