package vaultsnapshot.cli.plan.suggest;

import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.cli.advice.CommandRenderer;
import vaultsnapshot.cli.advice.ShellText;
import vaultsnapshot.cli.plan.suggest.SuggestedCommand.Flag;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/**
 * Builds the advice in a plan. Each {@code ...Advice} method returns the end of a sentence, such as
 * the part after "To replace it, ". It has a {@link SuggestedCommand} if one is known to work, and
 * otherwise only names the options and the snapshot. Each {@code ...Command} method returns a whole
 * command, or nothing. A command starts with a line break and ends without a period.
 *
 * @param runningCommand the command that made the plan. It is empty when {@code show} prints the
 *     JSON record of a run, which doesn't store the command
 * @param differingPaths the sorted paths that differ between the FROM snapshot of {@code undo} and
 *     the running cluster. The suggested command for one conflicting path uses them to avoid
 *     reverting the paths below it
 * @param canSuggestInteractiveUndo whether {@code undo} without times can be suggested. It lets the
 *     user pick an interval, which needs a terminal and snapshots in the S3 bucket
 * @param isFromOtherCluster whether another cluster took the snapshot, so that no pause or undo can
 *     use it
 * @param sparedSecrets the KV secrets that the plan skips for their newer versions. A suggested
 *     {@code recover} excludes them, because its {@code --snapshot} accepts their older values
 */
public record Suggester(
    CommandRenderer commandRenderer,
    String snapshotArgument,
    Optional<SuggestedCommand> runningCommand,
    List<FullPath> differingPaths,
    boolean canSuggestInteractiveUndo,
    boolean isFromOtherCluster,
    List<FullPath> sparedSecrets) {
  private static final String NEEDS_SOURCE_CLUSTER_ADVICE =
      "VAULT_ADDR must point to the cluster that took the snapshot.";

  public static Suggester of(
      CommandRenderer commandRenderer,
      SuggestedCommand command,
      List<FullPath> differingPaths,
      boolean canSuggestInteractiveUndo) {
    return new Suggester(
        commandRenderer,
        command.snapshotArgument(),
        Optional.of(command),
        differingPaths,
        canSuggestInteractiveUndo,
        /* isFromOtherCluster= */ false,
        /* sparedSecrets= */ List.of());
  }

  public Suggester withOtherSourceCluster() {
    return new Suggester(
        commandRenderer,
        snapshotArgument,
        runningCommand,
        differingPaths,
        /* canSuggestInteractiveUndo= */ false,
        /* isFromOtherCluster= */ true,
        sparedSecrets);
  }

  public Suggester withSparedSecrets(List<FullPath> secrets) {
    return new Suggester(
        commandRenderer,
        snapshotArgument,
        runningCommand,
        differingPaths,
        canSuggestInteractiveUndo,
        isFromOtherCluster,
        secrets);
  }

  /** These flags need a pause, which only works in the cluster that took the snapshot. */
  private boolean needsSourceCluster(Flag... flags) {
    return isFromOtherCluster
        && Stream.of(flags)
            .anyMatch(List.of(Flag.WHOLE, Flag.EXACT, Flag.OLD_CREDENTIALS)::contains);
  }

  public String quotedPath(FullPath path) {
    return commandRenderer.quotedPath(path);
  }

  /** Returns the option repeated for each path, as in "--exclude a --exclude b". */
  public String optionPerPath(String option, Collection<FullPath> paths) {
    return paths.stream()
        .map(path -> option + " " + quotedPath(path))
        .collect(Collectors.joining(" "));
  }

  public Optional<String> adjustedCommand(
      Function<SuggestedCommand, Optional<SuggestedCommand>> adjustment) {
    return runningCommand
        .flatMap(adjustment)
        .map(this::excludingSparedSecrets)
        .flatMap(commandRenderer::render);
  }

  private SuggestedCommand excludingSparedSecrets(SuggestedCommand command) {
    return command instanceof SuggestedRecover recover && asRecover().isPresent()
        ? recover.excludingItemsOf(asRecover().orElseThrow(), sparedSecrets)
        : command;
  }

  /** Returns what a user must add to repeat the whole run with the same snapshot. */
  private String optionsToRepeatRun() {
    return (snapshotOption() + " " + optionPerPath("--exclude", sparedSecrets)).strip();
  }

  private Optional<SuggestedUndo> asUndo() {
    return runningCommand.filter(SuggestedUndo.class::isInstance).map(SuggestedUndo.class::cast);
  }

  private Optional<SuggestedRecover> asRecover() {
    return runningCommand
        .filter(SuggestedRecover.class::isInstance)
        .map(SuggestedRecover.class::cast);
  }

  public boolean commandHasFieldsOrLiveVersion() {
    return asRecover().filter(command -> command.kvChoice().hasFieldsOrLiveVersion()).isPresent();
  }

  /** Returns whether the command has {@code --to}, or chooses fields or any version. */
  public boolean commandHasSinglePathOptions() {
    return asRecover().filter(SuggestedRecover::hasSinglePathOptions).isPresent();
  }

  public boolean commandHasOtherTarget() {
    return asRecover().filter(SuggestedRecover::hasOtherTarget).isPresent();
  }

  /** Each flag is followed by a space. */
  private static String formatFlags(Flag... flags) {
    return Stream.of(flags).map(flag -> flag.option() + " ").collect(Collectors.joining());
  }

  public String snapshotOption() {
    return "--snapshot " + ShellText.quote(snapshotArgument);
  }

  /** Names the snapshot, because after a search or a new backup, a retry would select another. */
  public String retryAdvice() {
    return adjustedCommand(SuggestedCommand::tryRepeat)
        .map("run:"::concat)
        // The command's other paths may have been recovered from a newer snapshot.
        .orElseGet(() ->
            "run 'recover' for only this plan's paths, with the same options and "
                + optionsToRepeatRun());
  }

  /** Returns "add --FLAG" and the full command. If none works, a recover also gets --snapshot. */
  public String addOptionAdvice(Flag flag) {
    return "add "
        + flag.option()
        + adjustedCommand(command -> command.tryRepeat(flag))
            .map(":"::concat)
            .orElse(asRecover().isPresent() ? " " + optionsToRepeatRun() : ".");
  }

  /** Suggests the adjusted {@code recover}, or else names the {@code flags} that it needs. */
  public String recoverAdvice(
      Function<SuggestedCommand, Optional<SuggestedCommand>> adjustment, Flag... flags) {
    if (needsSourceCluster(flags)) {
      return NEEDS_SOURCE_CLUSTER_ADVICE;
    }
    // Of these flags, only --overwrite is suggested together with --to.
    if (commandHasOtherTarget() && !Stream.of(flags).allMatch(Flag.OVERWRITE::equals)) {
      return "you need %sinstead of --to, which writes to the original path."
          .formatted(formatFlags(flags));
    }
    return adjustedCommand(adjustment)
        .map("run:"::concat)
        .orElseGet(() ->
            "run 'recover' for only that path, with %s%s%s"
                .formatted(
                    commandHasOtherTarget() ? "--to and " : "",
                    formatFlags(flags),
                    snapshotOption()));
  }

  public String recoverMountElsewhereAdvice(FullPath mount, FullPath target) {
    return asRecover()
        .filter(command -> command.exclusions().equals(Exclusions.NONE))
        .flatMap(
            _ -> commandRenderer.render(SuggestedRecover.ofTarget(snapshotArgument, mount, target)))
        .map("run:"::concat)
        .orElse("run 'recover' for the mount with --to NEW_PATH " + snapshotOption());
  }

  /** Omits all options, because some would keep the prompt from offering the choice of fields. */
  public Optional<String> recoverCommandWithoutOptions(FullPath secret) {
    return adjustedCommand(command ->
        command
            .asRecoverOfPlanPaths(List.of(secret))
            .map(SuggestedRecover.class::cast) // asRecoverOf... always returns a recover.
            .map(SuggestedRecover::withoutOptions));
  }

  public String recoverItemsAdvice(List<FullPath> items, Flag... flags) {
    return recoverAdvice(command -> command.asRecoverOfPlanPaths(items, flags), flags);
  }

  /**
   * Suggests one {@code recover} for paths of the snapshot, which the run may not have selected.
   */
  public String recoverTogetherAdvice(List<FullPath> paths, Flag... flags) {
    return adjustedCommand(command -> command.asRecoverOfSnapshotPaths(paths, flags))
        .map("run:"::concat)
        .orElseGet(() ->
            "run 'recover' for %s, with %s%s"
                .formatted(
                    paths.stream().map(this::quotedPath).collect(Collectors.joining(" ")),
                    formatFlags(flags),
                    snapshotOption()));
  }

  /** Repeats the whole command if it can, because an item may need the others in its plan. */
  public String savePlanAdvice(List<FullPath> items) {
    return adjustedCommand(
            command -> command.tryRepeat().or(() -> command.asRecoverOfPlanPaths(items)))
        .map(command -> "run:" + command + " --out plan.json")
        .orElse("add --out plan.json " + optionsToRepeatRun());
  }

  /** Spares nothing, because the plan from the other snapshot skipped none of these items. */
  public String recoverFromSnapshotAdvice(String otherSnapshot, List<FullPath> items) {
    return new Suggester(
            commandRenderer,
            otherSnapshot,
            asRecover().map(command -> command.withSnapshot(otherSnapshot)),
            differingPaths,
            canSuggestInteractiveUndo,
            isFromOtherCluster,
            /* sparedSecrets= */ List.of())
        .recoverItemsAdvice(items);
  }

  public String oldCredentialsAdvice(List<FullPath> paths) {
    return asUndo().isPresent()
        ? undoAdvice(paths, command -> command.withAddedOldCredentials(paths))
        : recoverItemsAdvice(paths, Flag.OVERWRITE, Flag.OLD_CREDENTIALS);
  }

  /**
   * Returns the running {@code undo} with {@code --old-credentials} for these paths, so that one
   * pause reverts everything. Empty for {@code recover}, which needs a separate run for them.
   */
  public Optional<String> oldCredentialsUndoCommand(List<FullPath> paths) {
    return asUndo()
        .flatMap(command -> command.withAddedOldCredentials(paths).tryRepeat())
        .flatMap(commandRenderer::render);
  }

  /** Suggests the running {@code undo} for only these paths, after the {@code adjustment}. */
  public String undoAdvice(List<FullPath> paths, UnaryOperator<SuggestedUndo> adjustment) {
    Optional<SuggestedUndo> undo = asUndo().map(adjustment);
    Optional<String> command = undo.flatMap(all -> renderLimitedTo(paths, all));
    if (command.isPresent()) {
      return "run:" + command.get();
    }

    String from = undo.map(SuggestedUndo::snapshotArgument).orElse(snapshotArgument);
    boolean revertsCredentials =
        undo.isPresent() && !Collections.disjoint(undo.get().oldCredentialPaths(), paths);
    return "run 'undo' from %s, with a --paths file that lists only that path%s."
        .formatted(ShellText.quote(from), revertsCredentials ? ", and --old-credentials" : "");
  }

  /** Returns the running {@code undo} with another FROM. */
  public Optional<String> undoFromCommand(String from) {
    return asUndo()
        .flatMap(command -> command.withPeriod(from, command.toArgument()).tryRepeat())
        .flatMap(commandRenderer::render);
  }

  private Optional<String> renderLimitedTo(List<FullPath> paths, SuggestedUndo undo) {
    return undo.limitedTo(paths, this::hasChangesBelow).flatMap(commandRenderer::render);
  }

  public String undoUpToNowAdvice(List<FullPath> paths) {
    return undoAdvice(paths, Suggester::upToNow);
  }

  public Optional<String> undoUpToNowCommand(List<FullPath> paths) {
    return asUndo().flatMap(undo -> renderLimitedTo(paths, upToNow(undo)));
  }

  private static SuggestedUndo upToNow(SuggestedUndo undo) {
    return undo.withPeriod(undo.snapshotArgument(), Optional.empty());
  }

  /** Empty beside a spared secret, because the picked interval may include its rotation. */
  public Optional<String> interactiveUndoCommand() {
    return asRecover()
        .filter(_ -> canSuggestInteractiveUndo && sparedSecrets.isEmpty())
        .flatMap(SuggestedRecover::interactiveUndo)
        .flatMap(commandRenderer::render);
  }

  /** Says how to undo a change under a prefix, for which the user must pick or supply the time. */
  public String interactiveUndoAdvice(FullPath prefix) {
    if (isFromOtherCluster) {
      return NEEDS_SOURCE_CLUSTER_ADVICE;
    }
    return commandRenderer
        .render(SuggestedUndo.interactive(List.of(prefix)))
        .filter(_ -> canSuggestInteractiveUndo)
        .map("run:"::concat)
        .orElse(
            "run 'undo' with --path %s and a time before that change."
                .formatted(quotedPath(prefix)));
  }

  public boolean hasChangesBelow(FullPath path) {
    FullPath prefix = path.asPrefix();
    // Find the first differing path below this one. No path contains a NUL character, so the binary
    // search always misses, and its insertion point is the index to check.
    int nextIndex = -Collections.binarySearch(differingPaths, prefix.append("\0")) - 1;
    return nextIndex < differingPaths.size() && prefix.covers(differingPaths.get(nextIndex));
  }
}
