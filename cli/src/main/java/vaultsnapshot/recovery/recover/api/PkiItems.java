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
import vaultsnapshot.recovery.compare.LiveComparison;
import vaultsnapshot.recovery.compare.OneWaySettings;
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.PlanNotice;
import vaultsnapshot.recovery.snapshot.items.FieldRules;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.tasks.Receiver;
import vaultsnapshot.recovery.write.api.ApiItem;
import vaultsnapshot.recovery.write.api.JsonItem;
import vaultsnapshot.recovery.write.api.LiveMount;
import vaultsnapshot.recovery.write.api.PkiComparer;
import vaultsnapshot.recovery.write.api.SourceAndTargetProducts;

/**
 * The items of a PKI engine in a snapshot, in the order in which they are written: issuers, keys
 * without a certificate, and roles.
 */
public final class PkiItems implements ApiItems {
  private static final Pattern RECORD_KEY_PATTERN =
      Pattern.compile("config/(issuer/.+|key/.+|issuers|ca_bundle|cluster|crl)|urls|role/.+");

  private final Map<String, JsonObject> records;
  private final LiveMount liveMount;
  private final Predicate<String> isWanted;
  private final CertificateAuthorities authorities;
  private final PkiRoles roles;

  /**
   * Creates the items from the engine's records that match {@link #RECORD_KEY_PATTERN}.
   *
   * @param isWanted records that the snapshot has an item, and tests whether to read it here
   * @param isSelected tests whether this run recovers an item, through the API or in a pause
   */
  PkiItems(
      Map<String, JsonObject> records,
      LiveMount liveMount,
      SourceAndTargetProducts products,
      Predicate<String> isWanted,
      Predicate<String> isSelected,
      FullPath oldPath)
      throws IOException, InterruptedException {
    this.records = records;
    this.liveMount = liveMount;
    this.isWanted = isWanted;
    this.authorities =
        new CertificateAuthorities(records, liveMount, products, isSelected, oldPath);
    this.roles = new PkiRoles(liveMount, products, authorities);
  }

  public static PkiItems of(ApiItemSource source) throws IOException, InterruptedException {
    String requestedName = source.requestedNames().getFirst();
    if (requestedName.matches("(?s)(issuer|key)/.*")
        && !source.targetOf(requestedName).equals(requestedName)) {
      throw new ExplainedException(
          "--to can copy an issuer or key to another mount, but can't rename it. Keep the same issuer/NAME or key/NAME at the end of the path.");
    }
    return new PkiItems(
        source.namespace().readEntries(source.mount.entry(), RECORD_KEY_PATTERN),
        source.liveMount,
        source.products(),
        name -> source.recordAndTestWanted(name) && !isImpliedDefaultIssuer(name, source),
        source::selects,
        source.mount.path());
  }

  /** In an engine that this run enables, importing the default issuer also makes it the default. */
  private static boolean isImpliedDefaultIssuer(String name, ApiItemSource source) {
    return name.equals(CertificateAuthorities.ISSUERS_CONFIG_PATH)
        && !source.liveMount.exists()
        && !source.isRequestedByExactPath(name);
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
  public void read(Receiver<ApiItem> receiver) throws IOException, InterruptedException {
    // The issuers come first, because the roles' comparisons use the live issuers cached here.
    List<ApiItem> items = new ArrayList<>(authorities.read());
    recordsUnder(records, "role/")
        .forEach((name, storedRole) -> items.add(roles.item(name, storedRole)));
    for (ApiItem item : items) {
      if (isWanted.test(item.name())) {
        authorities.requireImportable(item.name());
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
    new TreeMap<>(PkiComparer.SETTINGS_KEYS_BY_API_PATH)
        .forEach((path, key) -> {
          JsonObject wanted = PkiComparer.toApiSettings(records.getOrDefault(key, Json.of()));
          ApiItem item = PkiComparer.settingsItem(liveMount, path, wanted);
          if (path.equals(OneWaySettings.PKI_CLUSTER_CONFIG_PATH)) {
            String name = item.name();
            ApiItem.Comparer comparer = targetPath -> compareKeepingUrls(name, wanted, targetPath);
            item = new ApiItem(name, comparer, item.differenceInNewEngine());
          }
          items.add(item);
        });
    return items;
  }

  /**
   * The API can't unset the URLs in {@code config/cluster}. So a URL that the snapshot doesn't have
   * keeps its current value, and is reported as needing {@code --exact}.
   */
  private LiveComparison compareKeepingUrls(String name, JsonObject wanted, String targetPath)
      throws IOException, InterruptedException {
    JsonObject current = liveMount.read(targetPath).orElse(Json.of());
    JsonObject writable = wanted.deepCopy();
    List<Note> problems = new ArrayList<>();
    for (String field : OneWaySettings.urlFieldsToUnset(wanted, current)) {
      writable.add(field, current.get(field));
      problems.add(ItemProblem.NEEDS_EXACT.note(field));
    }

    ApiItem item = new JsonItem(writable, FieldRules.forApiFormat()).asSettings(name, liveMount);
    LiveComparison comparison = item.comparer().compare(targetPath);
    return comparison.withDifference(comparison.difference().withProblems(problems));
  }

  @Override
  public Optional<PlanNotice> noticeIfEngineIsGone() {
    return Optional.of(PlanNotice.WITHOUT_PKI_HISTORY);
  }
}
