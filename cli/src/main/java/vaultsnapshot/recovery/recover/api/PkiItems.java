package vaultsnapshot.recovery.recover.api;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.apply.StageProgress;
import vaultsnapshot.recovery.compare.DifferenceAndWrite;
import vaultsnapshot.recovery.compare.IrreversibleSettings;
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.PlanNotice;
import vaultsnapshot.recovery.plan.Skip;
import vaultsnapshot.recovery.snapshot.items.FieldRules;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.tasks.IoConsumer;
import vaultsnapshot.recovery.write.api.ApiItem;
import vaultsnapshot.recovery.write.api.JsonComparer;
import vaultsnapshot.recovery.write.api.MountClient;
import vaultsnapshot.recovery.write.api.PkiComparer;
import vaultsnapshot.recovery.write.api.ServerProducts;

/**
 * A snapshot's PKI items, in the order of writing: issuers, keys without a certificate,
 * revocations, roles.
 */
public final class PkiItems implements EngineItems {
  private static final Pattern RECORD_KEY_PATTERN =
      Pattern.compile("config/(issuer/.+|key/.+|issuers|ca_bundle|cluster|crl)|urls|role/.+");

  private final Map<String, JsonObject> records;
  private final MountClient targetMount;
  private final Predicate<String> trySelectToRead;
  private final PkiIssuers issuers;
  private final PkiRoles roles;
  private final RevocationFinder revocationFinder;

  /** Found when the items are first read, because the imports change which issuers are missing. */
  private Optional<PkiRevocations> revocations = Optional.empty();

  private boolean hasReadItems;
  private StageProgress progress = StageProgress.NONE;

  @FunctionalInterface
  interface RevocationFinder {
    Optional<PkiRevocations> find(PkiIssuers issuers) throws IOException;
  }

  /** {@code isSelected} is true for any item that this run recovers, even in a pause. */
  PkiItems(
      Map<String, JsonObject> records,
      MountClient targetMount,
      ServerProducts products,
      Predicate<String> trySelectToRead,
      Predicate<String> isSelected,
      FullPath oldMountPath,
      RevocationFinder revocationFinder)
      throws IOException, InterruptedException {
    this.records = records;
    this.targetMount = targetMount;
    this.trySelectToRead = trySelectToRead;
    this.revocationFinder = revocationFinder;
    this.issuers = new PkiIssuers(records, targetMount, products, isSelected, oldMountPath);
    this.roles = new PkiRoles(targetMount, products, issuers);
  }

  public static PkiItems of(MountContext context) throws IOException, InterruptedException {
    String requested = context.requestedNames().getFirst();
    if (requested.matches("(?s)(issuer|key)/.*")
        && !context.targetOf(requested).equals(requested)) {
      throw new ExplainedException(
          "--to can copy an issuer or key to another mount, but can't rename it. Keep the same issuer/NAME or key/NAME at the end of the path.");
    }
    Map<String, JsonObject> records =
        context.oldNamespace().readJsonRecords(context.oldMount.tableEntry(), RECORD_KEY_PATTERN);
    JsonObject stored =
        PkiComparer.toApiSettings(records.getOrDefault(CrlSettings.PATH, Json.of()));
    CrlSettings crlSettings = new CrlSettings(context.targetMount, stored);
    return new PkiItems(
        records,
        context.targetMount,
        context.products(),
        name -> trySelect(name, context),
        context::isSelected,
        context.oldMount.path(),
        issuers -> PkiRevocations.find(context, issuers, crlSettings));
  }

  private static boolean trySelect(String name, MountContext context) {
    boolean isRequested = context.trySelectToRead(name);
    if (name.equals(PkiRevocations.NAME)) {
      // They return with their CAs, even if the user has requested only those.
      return !context.request.selection().excludes(context.oldMount.fullPathText() + name);
    }
    return isRequested && !isImpliedDefaultIssuer(name, context);
  }

  /** In an engine that this run enables, importing the default issuer also makes it the default. */
  private static boolean isImpliedDefaultIssuer(String name, MountContext context) {
    return name.equals(PkiIssuers.ISSUERS_CONFIG_PATH)
        && !context.targetMount.existedAtPlan()
        && !context.hasExactPath(name);
  }

  /** Returns the records under a prefix, by the rest of their storage keys. */
  static Map<String, JsonObject> recordsUnder(Map<String, JsonObject> records, String prefix) {
    Map<String, JsonObject> recordsByName = new TreeMap<>();
    records.forEach((name, record) -> {
      if (name.startsWith(prefix)) {
        recordsByName.put(name.substring(prefix.length()), record);
      }
    });
    return recordsByName;
  }

  @Override
  public void forEachItem(IoConsumer<ApiItem> receiver) throws IOException, InterruptedException {
    // The issuers come first, because the roles' comparisons use the live issuers cached here.
    List<ApiItem> items = new ArrayList<>(issuers.readItems());
    if (!hasReadItems) {
      revocations = revocationFinder.find(issuers);
      hasReadItems = true;
    }
    recordsUnder(records, "role/").forEach((name, role) -> items.add(roles.item(name, role)));
    // Revocations can take minutes, during which the CA should already issue certificates.
    revocations.map(found -> found.item(progress)).ifPresent(items::add);
    for (ApiItem item : items) {
      if (trySelectToRead.test(item.name())) {
        issuers.requireImportable(item.name());
        receiver.accept(item);
      }
    }
  }

  @Override
  public List<Skip> findBlockers(Predicate<FullPath> willWrite)
      throws IOException, InterruptedException {
    FullPath path = new FullPath(targetMount.fullPath() + PkiRevocations.NAME);
    if (revocations.isEmpty() || !willWrite.test(path)) {
      return List.of();
    }
    List<Note> reasons = ItemProblem.CANNOT_REVOKE.noteIfAny(revocations.get().findMissingRules());
    return reasons.isEmpty() ? List.of() : List.of(new Skip(path, Skip.Category.BLOCKER, reasons));
  }

  @Override
  public void setProgress(StageProgress newProgress) {
    progress = newProgress;
  }

  /** A role only refers to an issuer, and nothing refers to a role. */
  @Override
  public boolean mustBeWrittenInOrder(ApiItem item) {
    return !item.name().startsWith("roles/");
  }

  @Override
  public List<ApiItem> settings() {
    List<ApiItem> items = new ArrayList<>();
    new TreeMap<>(PkiComparer.STORAGE_KEYS_BY_API_PATH)
        .forEach((path, key) -> {
          JsonObject stored = PkiComparer.toApiSettings(records.getOrDefault(key, Json.of()));
          ApiItem item = PkiComparer.settingsItem(targetMount, path, stored);
          if (path.equals(IrreversibleSettings.PKI_CLUSTER_CONFIG_PATH)) {
            String name = item.name();
            ApiItem.Comparer comparer = targetPath -> compareKeepingUrls(name, stored, targetPath);
            item = new ApiItem(name, comparer, item.differenceIfNoMount());
          } else if (path.equals(CrlSettings.PATH)) {
            item = new CrlSettings(targetMount, stored).item();
          }
          items.add(item);
        });
    return items;
  }

  /**
   * The API can't unset the URLs in {@code config/cluster}. So a URL that the snapshot doesn't have
   * keeps its current value, and is reported as needing {@code --exact}.
   */
  private DifferenceAndWrite compareKeepingUrls(String name, JsonObject stored, String targetPath)
      throws IOException, InterruptedException {
    JsonObject current = targetMount.read(targetPath).orElse(Json.of());
    JsonObject writable = stored.deepCopy();
    List<Note> problems = new ArrayList<>();
    for (String field : IrreversibleSettings.newlySetUrls(stored, current)) {
      writable.add(field, current.get(field));
      problems.add(ItemProblem.NEEDS_EXACT.note(field));
    }

    ApiItem item =
        new JsonComparer(writable, FieldRules.forApiJson()).toConfigItem(name, targetMount);
    DifferenceAndWrite comparison = item.comparer().compare(targetPath);
    return comparison.withDifference(comparison.difference().plusProblems(problems));
  }

  @Override
  public Optional<PlanNotice> noticeIfEngineIsGone() {
    return Optional.of(PlanNotice.WITHOUT_PKI_HISTORY);
  }
}
