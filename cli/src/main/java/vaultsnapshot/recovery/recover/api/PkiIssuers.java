package vaultsnapshot.recovery.recover.api;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.text.TerminalText;
import vaultsnapshot.recovery.compare.Difference;
import vaultsnapshot.recovery.compare.Difference.State;
import vaultsnapshot.recovery.compare.DifferenceAndWrite;
import vaultsnapshot.recovery.plan.FieldDiff;
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.OmissionReason;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.snapshot.items.FieldRules;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.snapshot.storage.StoredJson;
import vaultsnapshot.recovery.write.api.ApiItem;
import vaultsnapshot.recovery.write.api.JsonComparer;
import vaultsnapshot.recovery.write.api.MountClient;
import vaultsnapshot.recovery.write.api.ServerProducts;

/**
 * Compares and recovers the issuers of a PKI engine, with their private keys, through the API. The
 * API gives an imported issuer a new ID, so issuers are matched by their certificates.
 *
 * <p>Call {@link #readItems} first, because the other methods use the live issuers that it caches.
 * Each issuer is compared for the plan, and again before and after its write.
 */
final class PkiIssuers {
  static final String CA_MISSING_MESSAGE =
      "The CA that this item refers to is missing from the cluster. Recover that CA first (MOUNT/issuer/NAME).";
  static final String ISSUERS_CONFIG_PATH = "config/issuers";

  private final Map<String, JsonObject> records;
  private final MountClient targetMount;
  private final ServerProducts products;
  private final Predicate<String> isSelected;
  private final FullPath oldMountPath;
  private final PkiKeys keys;
  private final Map<String, StoredIssuer> oldIssuersById = new TreeMap<>();
  private final LiveIssuers liveIssuers;
  private final DefaultIssuer defaultIssuer;

  /** The imports that have begun but not finished, by the issuer's ID in the snapshot. */
  private final Map<String, UnfinishedImport> unfinishedImports = new HashMap<>();

  /** Lets the comparison after a failed write tell whether it left the wrong default issuer. */
  private record UnfinishedImport(Optional<String> defaultIdBefore) {}

  /**
   * Parses the issuers in the snapshot's {@code records}, whose keys are relative to the mount.
   * {@code isSelected} tests whether this run tries to recover the item with a given name.
   */
  PkiIssuers(
      Map<String, JsonObject> records,
      MountClient targetMount,
      ServerProducts products,
      Predicate<String> isSelected,
      FullPath oldMountPath)
      throws IOException, InterruptedException {
    this.records = records;
    this.targetMount = targetMount;
    this.products = products;
    this.isSelected = isSelected;
    this.oldMountPath = oldMountPath;
    this.keys = new PkiKeys(targetMount);
    for (Map.Entry<String, JsonObject> issuer :
        PkiItems.recordsUnder(records, "config/issuer/").entrySet()) {
      String path = oldMountPath.text() + "issuer/" + issuer.getKey();
      oldIssuersById.put(
          issuer.getKey(), StoredJson.read(path, issuer.getValue(), StoredIssuer.class));
    }
    if (oldIssuersById.isEmpty() && records.containsKey("config/ca_bundle")) {
      throw new ExplainedException(
          "The CA of %s uses the storage format from before Vault 1.11, so it can only be recovered together with its entire mount. Recover the mount with --whole, which needs brief downtime."
              .formatted(oldMountPath.text()));
    }
    this.liveIssuers = new LiveIssuers(targetMount, oldIssuersById);
    this.defaultIssuer =
        new DefaultIssuer(
            targetMount, liveIssuers, records.getOrDefault(ISSUERS_CONFIG_PATH, Json.of()));
  }

  /**
   * Reads the issuers from the running cluster. Returns the snapshot's issuers, its default issuer
   * setting, and its keys without a certificate, in the order in which they can be written.
   */
  List<ApiItem> readItems() throws IOException, InterruptedException {
    liveIssuers.refreshAll();
    List<ApiItem> items = new ArrayList<>();
    Map<String, JsonObject> keysWithoutIssuer = PkiItems.recordsUnder(records, "config/key/");
    // A manual_chain can only refer to existing issuers, so import those with shorter chains first.
    List<StoredIssuer> ordered = new ArrayList<>(oldIssuersById.values());
    ordered.sort(Comparator.comparingInt(issuer -> issuer.manualChain().size()));
    for (StoredIssuer issuer : ordered) {
      issuer.keyId().ifPresent(keysWithoutIssuer::remove);
      items.add(
          new ApiItem(
                  nameOf(issuer),
                  _ -> compare(issuer),
                  () -> Difference.MISSING.plusFlag(Difference.WriteFlag.GETS_NEW_ID))
              .plusOmissions(
                  () -> issuer.omissionNotes(recordOf(issuer), products.isTargetOpenBao()))
              .plusOmissions(() -> PkiKeys.unknownFieldNotes(keyOf(issuer).orElse(Json.of()))));
    }
    defaultIssuer
        .idInSnapshot()
        .map(oldIssuersById::get)
        .map(this::defaultSettingItem)
        .ifPresent(items::add);
    keysWithoutIssuer.forEach((id, key) -> items.add(keys.itemForPendingKey(id, key)));
    return items;
  }

  private ApiItem defaultSettingItem(StoredIssuer oldDefault) {
    return new ApiItem(
        ISSUERS_CONFIG_PATH,
        _ ->
            new DifferenceAndWrite(
                compareDefault(oldDefault), () -> defaultIssuer.setTo(oldDefault)),
        () -> differenceOfMissingItem(oldDefault.id()));
  }

  /**
   * Stops the whole run if an item needs an external (KMS or HSM) key that the mount no longer has,
   * because the API can't import such keys. Going on with the other items could fill a new mount,
   * which would keep the original mount from being recovered as a whole.
   */
  void requireImportable(String itemName) throws IOException, InterruptedException {
    for (Map.Entry<String, JsonObject> key :
        PkiItems.recordsUnder(records, "config/key/").entrySet()) {
      if (PkiKeys.isExternal(key.getValue())
          && wouldImportKey(itemName, key.getKey(), key.getValue())
          && !keys.exists(key.getKey())) {
        throw new ExplainedException(
            "%s needs an external key that is missing from the mount, and the API can't import external keys. To recover it at its original path in the snapshot's cluster, add --exact, which needs brief downtime. Otherwise, skip it with --exclude."
                .formatted(TerminalText.escapeLine(oldMountPath.text() + itemName)));
      }
    }
  }

  private boolean wouldImportKey(String itemName, String keyId, JsonObject key) {
    for (StoredIssuer issuer : oldIssuersById.values()) {
      if (nameOf(issuer).equals(itemName) && issuer.keyId().equals(Optional.of(keyId))) {
        return !liveIssuers.hasKeyOf(issuer);
      }
    }
    return itemName.equals(PkiKeys.pathOf(keyId, key));
  }

  private static String text(JsonObject json, String field) {
    return Json.text(json, field).orElse("");
  }

  private static String nameOf(StoredIssuer issuer) {
    return "issuer/" + issuer.name().orElse(issuer.id());
  }

  private JsonObject recordOf(StoredIssuer issuer) {
    return records.getOrDefault("config/issuer/" + issuer.id(), Json.of());
  }

  private Optional<JsonObject> keyOf(StoredIssuer issuer) {
    return issuer.keyId().map(id -> records.get("config/key/" + id));
  }

  /**
   * Translates a role's {@code issuer_ref} for the running cluster. An issuer's ID in the snapshot
   * becomes its current ID, or empty if it is missing. Any other reference is returned as it is.
   */
  Optional<String> toLiveIssuerRef(String reference) {
    return oldIssuersById.containsKey(reference)
        ? liveIssuers.liveIdOf(reference)
        : Optional.of(reference);
  }

  /**
   * Returns the difference of a missing role or setting that has this issuer reference. The item is
   * refused if it refers by ID to an issuer that will still be missing after this run.
   */
  Difference differenceOfMissingItem(String reference) {
    StoredIssuer referencedIssuer = oldIssuersById.get(reference);
    if (referencedIssuer == null || !remainsMissing(referencedIssuer)) {
      return Difference.MISSING;
    }
    return Difference.wontWrite(
        ItemProblem.ISSUER_MISSING.noteAbout(oldMountPath.append(nameOf(referencedIssuer))));
  }

  /**
   * Notes if a role's issuer will remain missing, or if its name now belongs to a different issuer.
   * Vault would accept such a role without complaint. A changed default issuer needs no note while
   * the old one exists, because roles that refer to the default are meant to follow it.
   */
  List<Note> issuerNotesFor(String reference) {
    StoredIssuer referencedIssuer =
        oldIssuersById.get(
            reference.equals("default") ? defaultIssuer.idInSnapshot().orElse("") : reference);
    for (StoredIssuer candidate : oldIssuersById.values()) {
      if (candidate.name().equals(Optional.of(reference))) {
        if (liveIssuers.isNameTaken(candidate)) {
          return List.of(OmissionReason.ISSUER_REPLACED.note(reference));
        }
        referencedIssuer = candidate;
      }
    }
    if (referencedIssuer == null || !remainsMissing(referencedIssuer)) {
      return List.of();
    }
    return List.of(
        OmissionReason.ISSUER_NOT_RECOVERED.noteAbout(
            oldMountPath.append(nameOf(referencedIssuer))));
  }

  /**
   * Returns the IDs of the snapshot's issuers that this run recovers, and of those that share their
   * keys, and with that their CRLs.
   *
   * @param onlyMissing whether to ignore the issuers that the running cluster already has
   */
  Set<String> recoveredIds(boolean onlyMissing) {
    Set<String> keyIds =
        oldIssuersById.values().stream()
            .filter(issuer -> isSelected.test(nameOf(issuer)) && !remainsMissing(issuer))
            .filter(issuer -> !onlyMissing || liveIssuers.find(issuer).isEmpty())
            .map(PkiIssuers::keyIdOrOwnId)
            .collect(Collectors.toSet());
    return oldIssuersById.values().stream()
        .filter(issuer -> keyIds.contains(keyIdOrOwnId(issuer)))
        .map(StoredIssuer::id)
        .collect(Collectors.toSet());
  }

  private static String keyIdOrOwnId(StoredIssuer issuer) {
    return issuer.keyId().filter(id -> !id.isEmpty()).orElse(issuer.id());
  }

  /** Returns whether one of the snapshot's issuers has this certificate, in base64-encoded DER. */
  boolean hasCertificate(String base64) {
    return oldIssuersById.values().stream()
        .anyMatch(
            issuer -> issuer.certificate().replaceAll("-----.*?-----|\\s", "").equals(base64));
  }

  private boolean remainsMissing(StoredIssuer issuer) {
    return liveIssuers.liveIdOf(issuer.id()).isEmpty()
        && (!isSelected.test(nameOf(issuer)) || liveIssuers.isNameTaken(issuer));
  }

  private Difference compareDefault(StoredIssuer issuer) throws IOException, InterruptedException {
    JsonObject current = defaultIssuer.readConfig();
    Optional<String> currentId = DefaultIssuer.idIn(current);
    if (currentId.isEmpty()) {
      return differenceOfMissingItem(issuer.id());
    }
    if (remainsMissing(issuer)) {
      // A missing issuer can't become the default, so write nothing and only report it.
      return Difference.SAME.plusOmissions(
          List.of(
              OmissionReason.ISSUER_NOT_RECOVERED.noteAbout(oldMountPath.append(nameOf(issuer)))));
    }
    if (!liveIssuers.liveIdOf(issuer.id()).equals(currentId)) {
      // The hash stops the write if somebody chooses another default after planning.
      return Difference.of(State.DIFFERENT, List.of(SideEffect.SETS_DEFAULT_ISSUER.note()))
          .plusLiveValuesHash(currentId.get());
    }
    return new JsonComparer(defaultIssuer.configFor(issuer), FieldRules.forApiJson())
        .differenceFromLive(current, State.DIFFERENT);
  }

  private DifferenceAndWrite compare(StoredIssuer issuer) throws IOException, InterruptedException {
    // Read the issuer again, because the cached copy may come from an OpenBao standby that hadn't
    // received the last write yet.
    Optional<String> id = liveIssuers.liveIdOf(issuer.id());
    if (id.isPresent()) {
      liveIssuers.refresh(id.get());
    } else if (unfinishedImports.containsKey(issuer.id())) {
      // Read all issuers again: the import may have succeeded, although its response with the new
      // ID was lost.
      liveIssuers.refreshAll();
    }
    return new DifferenceAndWrite(differenceOf(issuer), () -> write(issuer));
  }

  /** An issuer without its private key counts as missing, because it can't issue certificates. */
  private Difference differenceOf(StoredIssuer issuer) throws IOException, InterruptedException {
    if (liveIssuers.isNameTaken(issuer)) {
      return Difference.wontWrite(ItemProblem.ISSUER_NAME_IN_USE.note());
    }
    Optional<JsonObject> liveIssuer = liveIssuers.find(issuer);
    if (liveIssuer.isEmpty()) {
      return Difference.MISSING
          .plusOmissions(newIdNotesFor(issuer))
          .plusFlag(Difference.WriteFlag.GETS_NEW_ID);
    }
    JsonObject current = liveIssuer.get();
    Optional<JsonObject> key = keyOf(issuer);
    if (key.isPresent() && !liveIssuers.hasKeyOf(issuer)) {
      return Difference.MISSING.plusFlag(Difference.WriteFlag.GETS_NEW_ID);
    }
    boolean isRevoked = Json.bool(current, "revoked").orElse(false);
    if (isRevoked && !issuer.revoked().orElse(false)) {
      return Difference.wontWrite(ItemProblem.ISSUER_REVOKED.note());
    }

    List<FieldDiff> changes = new ArrayList<>();
    if (!liveIssuers
        .translatedChainOf(issuer)
        .equals(Optional.of(Json.textList(current, "manual_chain")))) {
      // Show no values, because the IDs of issuers that are still to be imported are unknown.
      changes.add(new FieldDiff.Sensitive("manual_chain", FieldDiff.Edit.CHANGE));
    }
    Difference keyDifference =
        key.isPresent() ? keys.compareName(text(current, "key_id"), key.get()) : Difference.SAME;
    changes.addAll(keyDifference.fieldDiffs());
    if (!isRevoked && issuer.revoked().orElse(false)) {
      changes.add(new FieldDiff.Value("revoked", "false", "true"));
    }
    changes.addAll(wrongDefaultIssuerDiffs(issuer));
    return issuer
        .settingsComparer(recordOf(issuer), products.isTargetOpenBao())
        .differenceFromLive(current, State.DIFFERENT)
        .plusFieldDiffs(State.DIFFERENT, changes)
        .plusPathsToWrite(List.of(PkiKeys.livePathOf(targetMount, "issuer", current)))
        .plusPathsToWrite(
            keyDifference.fieldDiffs().isEmpty() ? List.of() : keyDifference.pathsToWrite());
  }

  /**
   * Returns a change to a made-up field {@code default} if a failed write has left the mount with
   * the wrong default issuer. Otherwise, the issuer would count as recovered.
   */
  private List<FieldDiff> wrongDefaultIssuerDiffs(StoredIssuer issuer)
      throws IOException, InterruptedException {
    UnfinishedImport unfinishedImport = unfinishedImports.get(issuer.id());
    if (unfinishedImport == null) {
      return List.of();
    }
    List<FieldDiff> changes = new ArrayList<>();
    if (defaultIssuer.shouldBecomeDefault(issuer) && compareDefault(issuer).state() != State.SAME) {
      changes.add(new FieldDiff.Value("default", "false", "true"));
    }
    if (defaultIssuer.wasChangedByImport(issuer, unfinishedImport.defaultIdBefore())) {
      changes.add(new FieldDiff.Value("default", "true", "false"));
    }
    return changes;
  }

  /** Notes the roles that can't issue certificates after the import, as they use the old ID. */
  private List<Note> newIdNotesFor(StoredIssuer issuer) {
    List<FullPath> roles =
        PkiItems.recordsUnder(records, "role/").entrySet().stream()
            .filter(role -> text(role.getValue(), "issuer").equals(issuer.id()))
            .map(role -> oldMountPath.append("roles/" + role.getKey()))
            .toList();
    return roles.isEmpty() || !targetMount.existedAtPlan()
        ? List.of()
        : List.of(OmissionReason.ISSUER_ID.noteAbout(roles));
  }

  private void write(StoredIssuer issuer) throws IOException, InterruptedException {
    JsonObject key = keyOf(issuer).orElse(Json.of());
    Optional<String> defaultIdBefore = defaultIssuer.readId();
    unfinishedImports.put(issuer.id(), new UnfinishedImport(defaultIdBefore));
    String id = importBundle(issuer, key);
    if (defaultIssuer.wasChangedByImport(issuer, defaultIdBefore)) {
      defaultIssuer.revertTo(defaultIdBefore.orElseThrow());
    }

    JsonObject written = writeSettings(issuer, id);
    if (issuer.revoked().orElse(false)) {
      targetMount.write("issuer/" + id + "/revoke", Json.of());
    }
    if (defaultIssuer.shouldBecomeDefault(issuer)) {
      defaultIssuer.setTo(issuer);
    }
    // The default is settled. The ordinary comparison notices if one of the last steps fails.
    unfinishedImports.remove(issuer.id());

    String keyId = text(written, "key_id");
    if (!key.isEmpty() && keys.compareName(keyId, key).state() != State.SAME) {
      keys.rename(keyId, PkiKeys.nameOf(key));
    }
    if (liveIssuers.translatedChainOf(issuer).isEmpty()) {
      throw new ExplainedException(
          "The issuer was recovered without its manual_chain, because a CA in that chain is missing. Recover the missing CA, then recover this issuer again with --overwrite.");
    }
  }

  /** Imports an issuer's certificate and private key, and returns its ID in the running cluster. */
  private String importBundle(StoredIssuer issuer, JsonObject key)
      throws IOException, InterruptedException {
    JsonObject bundle =
        Json.of("pem_bundle", text(key, "private_key") + "\n" + issuer.certificate());
    JsonObject response =
        targetMount
            .api()
            .writeRedacting(targetMount.path() + "issuers/import/bundle", bundle, bundle);
    // If the import only added the key to an existing issuer, Vault's response lists no issuer, so
    // use the ID that is already known.
    String id =
        Json.textList(response, "imported_issuers").stream()
            .findFirst()
            .or(() -> liveIssuers.liveIdOf(issuer.id()))
            .orElseThrow(() ->
                new ExplainedException(
                    "Vault accepted the request to import the CA certificate, but reported no new issuer. Check the mount's issuers, then run the command again."));
    liveIssuers.refresh(id);
    return id;
  }

  private JsonObject writeSettings(StoredIssuer issuer, String id)
      throws IOException, InterruptedException {
    // Send all settings, because this endpoint resets any that the request leaves out.
    JsonObject settings = issuer.settings(recordOf(issuer), products.isTargetOpenBao());
    settings.asMap().putAll(Json.of("manual_chain", liveIssuers.translatedChainOf(issuer)).asMap());
    JsonObject written = targetMount.write("issuer/" + id, settings);
    liveIssuers.cacheResponse(issuer, written);
    return written;
  }
}
