package vaultsnapshot.recovery.recover.api;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.tasks.IoSupplier;
import vaultsnapshot.core.text.TerminalText;
import vaultsnapshot.recovery.apply.Phase;
import vaultsnapshot.recovery.compare.Difference;
import vaultsnapshot.recovery.compare.DifferenceAndWrite;
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.recovery.plan.MergeSkipReason;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.OmissionReason;
import vaultsnapshot.recovery.plan.PlanNotice;
import vaultsnapshot.recovery.plan.Skip;
import vaultsnapshot.recovery.recover.model.PlanDraft;
import vaultsnapshot.recovery.recover.model.RecoveryRequest;
import vaultsnapshot.recovery.recover.model.RequestedPath;
import vaultsnapshot.recovery.recover.model.Selection;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.write.api.ApiItem;
import vaultsnapshot.recovery.write.api.LiveMounts;
import vaultsnapshot.recovery.write.api.MountClient;
import vaultsnapshot.recovery.write.api.MountSettings;
import vaultsnapshot.recovery.write.api.Policies;

/**
 * Compares the requested items of one mount with the running cluster. It adds the decisions to the
 * draft, and the writes to the steps. It reads the mount from the snapshot once, however many
 * requested paths lie in it. A requested path is <em>found</em> if it matches a usable item.
 */
final class MountItemPlanner {
  private final RecoveryRequest request;
  private final PlanDraft draft;
  private final ApiSteps steps;
  private final ComparedPathTracker comparedPaths;
  private final NamespacedMount oldMount;
  private final MountClient targetMount;
  private final ApiMountKind kind;
  private final Selection selection;
  private final MountContext context;
  private final EngineItems items;
  private final MountItemReader reader;

  /** The draft's keys of the items that this mount's step writes. Parallel comparisons add them. */
  private final Set<String> keysToWrite = ConcurrentHashMap.newKeySet();

  private final Set<String> identityPaths = new HashSet<>();

  /** {@code identityPaths} has the selected entities, groups and local aliases, uncompared. */
  record Result(
      Set<String> identityPaths,
      List<Skip> skipped,
      List<Note> noticesIfWritten,
      List<Note> mountChangeNotices) {}

  MountItemPlanner(
      RecoveryRequest request,
      SnapshotMounts oldMounts,
      PlanDraft draft,
      ApiSteps steps,
      ComparedPathTracker comparedPaths,
      NamespacedMount oldMount,
      MountClient targetMount,
      List<RequestedPath> paths)
      throws IOException, InterruptedException {
    this.request = request;
    this.draft = draft;
    this.steps = steps;
    this.comparedPaths = comparedPaths;
    this.oldMount = oldMount;
    this.targetMount = targetMount;
    this.kind = ApiMountKind.of(oldMount.tableEntry()).orElseThrow();
    this.selection = request.selection().withPaths(paths);
    this.context =
        new MountContext(
            request,
            oldMounts,
            oldMount,
            targetMount,
            selection,
            this::trySelectToRead,
            draft::isDropped);
    this.items = kind.itemsOf(context);
    this.reader = new MountItemReader(context, items);
  }

  Result plan(LiveMounts liveMounts) throws IOException, InterruptedException {
    // The items come first: reading them shows which are deleted, and which paths are found.
    reader.forEach(
        item -> draft.pathMatches().markFound(selection, oldMount.fullPathText() + item.name()),
        this::planItem);
    List<Skip> skips = new ArrayList<>();
    for (String name : items.deletedNames()) {
      skips.add(omissionAt(oldMount.path().append(name), MergeSkipReason.ALREADY_DELETED.note()));
    }
    DeletedIdentityItems deleted = refuseDeletedIdentityItems();
    List<ApiItem> settings = selectSettings();
    if (selection.paths().stream().noneMatch(draft.pathMatches()::isFound)) {
      return new Result(identityPaths, skips, List.of(), List.of());
    }

    for (ApiItem item : settings) {
      planItem(item);
    }
    List<Note> noticesIfWritten = new ArrayList<>();
    planTargetMount().ifPresent(noticesIfWritten::add);
    noticesIfWritten.addAll(goneEngineNotices(liveMounts));
    skips.addAll(findUncomparedItems(deleted.unlistedPrefixes()));
    skips.addAll(items.findBlockers(path -> draft.willWrite(path.text())));
    addStep(settings);
    return new Result(identityPaths, skips, noticesIfWritten, mountChangeNotices());
  }

  /** Identities and the pause's items are marked as found, but left to other planners. */
  private boolean trySelectToRead(String path) {
    if (!draft.pathMatches().trySelect(selection, path)) {
      return false;
    }
    if (kind == ApiMountKind.IDENTITY) {
      identityPaths.add(path);
    }
    boolean hasOtherPlanner = kind == ApiMountKind.IDENTITY || draft.isAssignedToPause(path);
    if (hasOtherPlanner) {
      draft.pathMatches().markFound(selection, path);
    }
    return !hasOtherPlanner;
  }

  private boolean trySelectForApi(String path) {
    return draft.pathMatches().trySelect(selection, path) && !draft.isAssignedToPause(path);
  }

  /**
   * Returns the mount's settings to write, and marks their paths as found. These are the selected
   * settings, or all of them if the mount must be enabled again, even for a single secret.
   */
  private List<ApiItem> selectSettings() throws IOException, InterruptedException {
    List<ApiItem> settings = new ArrayList<>();
    // The name "" is the mount itself. With --to, it can go under a prefix of another mount, whose
    // settings must not change.
    boolean isWholeMount = isWholeMountRequested() && context.targetOf("").isEmpty();
    boolean needsSettings =
        oldMount.tableEntry().isUserMountedOrToken()
            && (isWholeMount || !targetMount.existedAtPlan());
    if (needsSettings && !selection.excludes(oldMount.fullPathText())) {
      settings.add(MountSettings.itemAtMountPath(oldMount.tableEntry(), targetMount));
    }

    for (ApiItem item : items.settings()) {
      String path = oldMount.fullPathText() + item.name();
      boolean isSelected = trySelectForApi(path);
      if (isSelected) {
        // Settings don't mark a request for the whole mount as found, so that a mount with
        // nothing but settings counts as empty.
        selection.pathsSelecting(path).stream()
            .filter(requested -> !nameOf(requested).isEmpty())
            .forEach(draft.pathMatches()::markFound);
      }

      boolean keepsName = context.targetOf(item.name()).equals(item.name());
      boolean isNeededByNewMount = !targetMount.existedAtPlan() && !selection.excludes(path);
      if (keepsName && (isSelected || isNeededByNewMount)) {
        settings.add(item);
      } else if (targetMount.existedAtPlan()
          && !draft.isAssignedToPause(path)
          && item.sharedPathSuffix().isEmpty()) {
        // A saved plan may list these settings, and its check then compares them.
        comparedPaths.addLazyComparison(
            targetMount.fullPath() + item.name(), () -> item.comparer().compare(item.name()));
      }
    }
    return settings;
  }

  private void planItem(ApiItem item) throws IOException, InterruptedException {
    String key = reader.draftKeyOf(item);
    boolean hasExactPath = context.hasExactPath(item.name()) && item.sharedPathSuffix().isEmpty();
    if (targetMount.existedAtPlan()) {
      draft.compareAndAdd(key, reader.comparisonOf(item), hasExactPath);
    } else if (!hasDefaultValues(item)) {
      draft.compareAndAdd(
          key,
          () -> DifferenceAndWrite.withNoOpWrite(item.differenceIfNoMount().read()),
          hasExactPath);
    }

    if (!draft.willWrite(key)) {
      return;
    }
    FullPath pathInSnapshot = oldMount.path().append(item.name());
    if (!pathInSnapshot.equals(PlanDraft.pathOf(key))) {
      draft.setPathInSnapshot(key, pathInSnapshot);
    }
    if (kind == ApiMountKind.SYSTEM && Policies.isPolicy(oldMount.namespace(), new FullPath(key))) {
      steps.addPolicy(oldMount.namespace(), key, reader.comparisonOf(item));
    } else {
      keysToWrite.add(key);
    }
  }

  /** A missing mount's default settings are skipped, or the plan would count them as unchanged. */
  private static boolean hasDefaultValues(ApiItem item) throws IOException, InterruptedException {
    return IoSupplier.emptyOnPermanentFailure(() -> item.differenceIfNoMount().read())
        .equals(Optional.of(Difference.SAME));
  }

  /** Records an existing mount as compared, or plans to enable it and returns a notice of that. */
  private Optional<Note> planTargetMount() {
    if (targetMount.existedAtPlan()) {
      if (oldMount.tableEntry().isUserMountedOrToken()) {
        comparedPaths.addComparedMount(targetMount);
      }
      return Optional.empty();
    }
    MissingEngine engine =
        new MissingEngine(
            targetMount, oldMount.tableEntry(), request.relativePath(targetMount.fullPath()));
    steps.addMissingEngine(engine);
    return Optional.of(PlanNotice.ENABLES_ENGINE.noteAbout(livePath(), engine.equivalentCommand()));
  }

  /** Says what the API can't recover if the snapshot's engine is gone: disabled or replaced. */
  private List<Note> goneEngineNotices(LiveMounts liveMounts)
      throws IOException, InterruptedException {
    List<Note> notices = new ArrayList<>();
    if (isReplacedByOtherEngine()) {
      notices.add(PlanNotice.DIFFERENT_ENGINE.noteAbout(livePath()));
    }
    if (isEngineGone()) {
      boolean canRecoverWhole =
          liveMounts.isOriginalNamespace(context.oldMounts, oldMount.namespace());
      Optional<PlanNotice> loss = items.noticeIfEngineIsGone();
      if (loss.isPresent() && canRecoverWhole) {
        notices.add(loss.get().noteAbout(livePath()));
      } else if (loss.isPresent()) {
        notices.add(loss.get().noteAbout(livePath(), PlanNotice.IN_OTHER_NAMESPACE));
      }
    }
    return notices;
  }

  private List<Note> mountChangeNotices() {
    List<Note> notices = new ArrayList<>();
    // If the user asked for the whole mount, the plan has an entry for the move instead.
    boolean isMoved = isOriginalEngine() && !targetMount.fullPath().equals(oldMount.fullPathText());
    if (isMoved && !isWholeMountRequested() && !context.hasOtherTarget()) {
      notices.add(PlanNotice.FOLLOWS_MOVED_MOUNT.noteAbout(livePath()));
    }
    notices.addAll(items.mountChangeNotices());
    return notices;
  }

  /** Returns a skip for each item under a requested prefix that the API can't compare. */
  private List<Skip> findUncomparedItems(Set<String> unlistedPrefixes)
      throws IOException, InterruptedException {
    if (kind == ApiMountKind.KV || selection.paths().stream().noneMatch(RequestedPath::isPrefix)) {
      return List.of();
    }
    // Search even if the engine is gone, so that an exclusion of such an item counts as used.
    Set<String> paths =
        UncomparedItems.findPaths(context.oldMounts, oldMount, kind, this::trySelectForApi);
    if (isEngineGone()) {
      return List.of();
    }
    List<Skip> skips = new ArrayList<>();
    for (String path : paths) {
      List<Note> reasons = new ArrayList<>(List.of(OmissionReason.UNCOMPARED.note()));
      if (unlistedPrefixes.contains(path)) {
        reasons.addFirst(OmissionReason.UNLISTED.note());
      }
      skips.add(new Skip(new FullPath(path), Skip.Category.OMITTED, reasons));
    }
    return skips;
  }

  /** The run would otherwise count as complete, although selected items are still gone. */
  private DeletedIdentityItems refuseDeletedIdentityItems()
      throws IOException, InterruptedException {
    if (kind != ApiMountKind.IDENTITY || !selection.selects(oldMount.fullPathText())) {
      return DeletedIdentityItems.NONE;
    }
    DeletedIdentityItems deleted =
        DeletedIdentityItems.find(
            context,
            path -> trySelectForApi(path) && !draft.decisions().containsKey(path),
            enforcement ->
                selection.exclusions().contains(enforcement) || draft.isDropped(enforcement));
    for (String path : deleted.paths()) {
      draft.pathMatches().markFound(selection, path);
      draft.refuse(path, ItemProblem.MISSING_NEEDS_PAUSE.note());
    }
    return deleted;
  }

  private void addStep(List<ApiItem> settings) {
    List<String> settingKeys = settings.stream().map(reader::draftKeyOf).toList();
    Predicate<String> isSecret = key -> kind == ApiMountKind.KV && !settingKeys.contains(key);
    String issuerPrefix = targetMount.fullPath() + "issuer/";
    Predicate<String> isIssuer = key -> kind == ApiMountKind.PKI && key.startsWith(issuerPrefix);
    List<String> issuerDraftKeys = keysToWrite.stream().filter(isIssuer).toList();
    steps.add(
        new ApiSteps.ItemGroup(
            kind == ApiMountKind.SYSTEM ? Phase.SYS_SETTINGS : Phase.DATA,
            targetMount.api().namespace(),
            keysToWrite,
            isSecret,
            new OrderedItemFeed(
                reader, draft, settings, issuerDraftKeys, new KvSaltGuard(targetMount))));
  }

  /** Call after {@link #plan}. Returns the paths that it didn't find, each with the reasons. */
  Map<RequestedPath, List<Note>> explainAbsentPaths() throws IOException {
    List<RequestedPath> absent =
        selection.paths().stream().filter(path -> !draft.pathMatches().isFound(path)).toList();
    Map<String, Note> reasons = items.explainAbsence(absent.stream().map(this::nameOf).toList());
    Map<RequestedPath, List<Note>> result = new LinkedHashMap<>();
    for (RequestedPath path : absent) {
      Note reason = reasons.get(nameOf(path));
      if (reason == null && draft.pathMatches().lacksTrailingSlash(path)) {
        throw missingSlashError(path);
      }
      result.put(path, List.of(reason != null ? reason : ItemProblem.NOT_IN_SNAPSHOT.note()));
    }
    return result;
  }

  private ExplainedException missingSlashError(RequestedPath path) {
    // Users may type sys/mounts/PATH or sys/auth/PATH to mean a mount, but the only item under
    // those paths is the mount's tune settings. Point them to the mount's own path.
    if (kind == ApiMountKind.SYSTEM && nameOf(path).matches("(mounts|auth)/.+")) {
      String mountPath =
          oldMount.namespacePrefix() + nameOf(path).replaceFirst("^mounts/", "") + "/";
      return new ExplainedException(
          "A mount can't be recovered by its sys/ path. To recover this mount, use its own path: "
              + TerminalText.shellQuote(request.relativePath(mountPath)));
    }
    return new ExplainedException(
        "This path is not an item, but has items under it. To recover all of them, use "
            + TerminalText.shellQuote(request.relativePath(path.path()) + "/"));
  }

  private boolean isWholeMountRequested() {
    return context.requestedNames().contains("");
  }

  private boolean isOriginalEngine() {
    return targetMount.existedAtPlan() && targetMount.uuid().equals(oldMount.uuid());
  }

  private boolean isReplacedByOtherEngine() {
    return targetMount.existedAtPlan()
        && !isOriginalEngine()
        && targetMount.fullPath().equals(oldMount.fullPathText());
  }

  private boolean isEngineGone() {
    return !targetMount.existedAtPlan() || isReplacedByOtherEngine();
  }

  private FullPath livePath() {
    return new FullPath(targetMount.fullPath());
  }

  private String nameOf(RequestedPath path) {
    return path.path().substring(oldMount.fullPathText().length());
  }

  private static Skip omissionAt(FullPath path, Note reason) {
    return new Skip(path, Skip.Category.OMITTED, reason);
  }
}
