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
import vaultsnapshot.recovery.compare.DifferenceAndWrite;
import vaultsnapshot.recovery.compare.IrreversibleSettings;
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.PlanNotice;
import vaultsnapshot.recovery.snapshot.items.FieldRules;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.tasks.IoConsumer;
import vaultsnapshot.recovery.write.api.ApiItem;
import vaultsnapshot.recovery.write.api.JsonComparer;
import vaultsnapshot.recovery.write.api.MountClient;
import vaultsnapshot.recovery.write.api.PkiComparer;
import vaultsnapshot.recovery.write.api.ServerProducts;

/** A snapshot's PKI items, in the order of writing: issuers, keys without a certificate, roles. */
public final class PkiItems implements EngineItems {
  private static final Pattern RECORD_KEY_PATTERN =
      Pattern.compile("config/(issuer/.+|key/.+|issuers|ca_bundle|cluster|crl)|urls|role/.+");

  private final Map<String, JsonObject> records;
  private final MountClient targetMount;
  private final Predicate<String> trySelectToRead;
  private final PkiIssuers issuers;
  private final PkiRoles roles;

  /** {@code isSelected} is true for any item that this run recovers, even in a pause. */
  PkiItems(
      Map<String, JsonObject> records,
      MountClient targetMount,
      ServerProducts products,
      Predicate<String> trySelectToRead,
      Predicate<String> isSelected,
      FullPath oldMountPath)
      throws IOException, InterruptedException {
    this.records = records;
    this.targetMount = targetMount;
    this.trySelectToRead = trySelectToRead;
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
    return new PkiItems(
        context.oldNamespace().readJsonRecords(context.oldMount.tableEntry(), RECORD_KEY_PATTERN),
        context.targetMount,
        context.products(),
        name -> context.trySelectToRead(name) && !isImpliedDefaultIssuer(name, context),
        context::isSelected,
        context.oldMount.path());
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
    recordsUnder(records, "role/").forEach((name, role) -> items.add(roles.item(name, role)));
    for (ApiItem item : items) {
      if (trySelectToRead.test(item.name())) {
        issuers.requireImportable(item.name());
        receiver.accept(item);
      }
    }
  }

  @Override
  public boolean mustBeWrittenInOrder() {
    return true;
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
