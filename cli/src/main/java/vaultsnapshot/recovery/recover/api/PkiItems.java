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
  private static final Pattern RECORDS =
      Pattern.compile("config/(issuer/.+|key/.+|issuers|ca_bundle|cluster|crl)|urls|role/.+");

  private final Map<String, JsonObject> records;
  private final LiveMount live;
  private final Predicate<String> wants;
  private final CertificateAuthorities authorities;
  private final PkiRoles roles;

  /**
   * Creates the items of one PKI engine.
   *
   * @param records the engine's storage records in the snapshot that match {@link #RECORDS}
   * @param wants tests whether to read the item with a given name, as {@link
   *     ApiItemSource#recordAndTestWanted} does
   * @param selects tests whether this run tries to recover the item with a given name, as {@link
   *     ApiItemSource#selects} does
   * @param oldPath the engine's path in the snapshot
   */
  PkiItems(
      Map<String, JsonObject> records,
      LiveMount live,
      SourceAndTargetProducts products,
      Predicate<String> wants,
      Predicate<String> selects,
      FullPath oldPath)
      throws IOException, InterruptedException {
    this.records = records;
    this.live = live;
    this.wants = wants;
    this.authorities = new CertificateAuthorities(records, live, products, selects, oldPath);
    this.roles = new PkiRoles(live, products, authorities);
  }

  public static PkiItems of(ApiItemSource source) throws IOException, InterruptedException {
    String typed = source.requestedNames().getFirst();
    if (typed.matches("(?s)(issuer|key)/.*") && !source.targetOf(typed).equals(typed)) {
      throw new ExplainedException(
          "--to can copy an issuer or key to another mount, but can't rename it. Keep the same issuer/NAME or key/NAME at the end of the path.");
    }
    return new PkiItems(
        source.namespace().readEntries(source.mount.entry(), RECORDS),
        source.live,
        source.products(),
        name -> source.recordAndTestWanted(name) && !isImplied(name, source),
        source::selects,
        source.mount.path());
  }

  /**
   * Returns whether the item is the default issuer setting and needs no write of its own. In an
   * engine that this run enables, importing the default issuer also makes it the default.
   */
  private static boolean isImplied(String name, ApiItemSource source) {
    return name.equals(CertificateAuthorities.ISSUERS_CONFIG_PATH)
        && !source.live.exists()
        && !source.isNamed(name);
  }

  /**
   * Returns the records whose storage keys start with a prefix, keyed by the rest of the storage
   * key.
   */
  static Map<String, JsonObject> underPrefix(Map<String, JsonObject> records, String prefix) {
    Map<String, JsonObject> found = new TreeMap<>();
    records.forEach((name, record) -> {
      if (name.startsWith(prefix)) {
        found.put(name.substring(prefix.length()), record);
      }
    });
    return found;
  }

  @Override
  public void read(Receiver<ApiItem> receiver) throws IOException, InterruptedException {
    List<ApiItem> items = new ArrayList<>(authorities.read());
    underPrefix(records, "role/").forEach((name, stored) -> items.add(roles.item(name, stored)));
    for (ApiItem item : items) {
      if (wants.test(item.name())) {
        authorities.requireImportable(item.name());
        receiver.accept(item);
      }
    }
  }

  @Override
  public boolean areOrdered() {
    return true;
  }

  @Override
  public List<ApiItem> settings() {
    List<ApiItem> items = new ArrayList<>();
    for (Map.Entry<String, String> names : new TreeMap<>(PkiComparer.SETTINGS).entrySet()) {
      JsonObject wanted = PkiComparer.settingsOf(records.getOrDefault(names.getValue(), Json.of()));
      ApiItem item = PkiComparer.settingsItem(live, names.getKey(), wanted);
      items.add(
          names.getKey().equals(OneWaySettings.PKI_ADDRESSES)
              ? keepingAddresses(item, wanted)
              : item);
    }
    return items;
  }

  /**
   * Wraps the item for {@code config/cluster}, whose URLs the API can't unset. A URL that the
   * snapshot doesn't have keeps its current value, and is reported as needing {@code --exact}.
   */
  private ApiItem keepingAddresses(ApiItem item, JsonObject wanted) {
    return new ApiItem(
        item.name(),
        target -> {
          JsonObject current = live.read(target).orElse(Json.of());
          JsonObject possible = wanted.deepCopy();
          List<Note> problems = new ArrayList<>();
          for (String field : OneWaySettings.urlFieldsToUnset(wanted, current)) {
            possible.add(field, current.get(field));
            problems.add(ItemProblem.NEEDS_EXACT.note(field));
          }
          LiveComparison comparison =
              new JsonItem(possible, FieldRules.ofApi())
                  .asSettings(item.name(), live)
                  .comparer()
                  .compare(target);
          return comparison.with(comparison.difference().withProblems(problems));
        },
        item.differenceInNewEngine());
  }

  @Override
  public Optional<PlanNotice> noticeIfEngineIsGone() {
    return Optional.of(PlanNotice.WITHOUT_PKI_HISTORY);
  }
}
